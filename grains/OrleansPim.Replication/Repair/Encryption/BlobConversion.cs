using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Rewrites one store's blobs that are in plaintext or under an earlier key.</summary>
/// <remarks>
/// The write has the content that was read, and is conditional on its version. So no reader sees a change, and a deleted blob never returns. The new version
/// makes one conditional write or delete of another process fail: a leader reads the replica again (rule B2), and the next garbage collection finds the blob.
/// </remarks>
internal sealed class BlobConversion(Region region, IRegionStore store, RepairContext context)
{
    private int _refusals;

    /// <summary>Whether the deployment has an active key.</summary>
    public bool IsEncrypting => region.Seals.DataKeys.Ring?.Active is not null;

    /// <summary>Converts a register's record, but leaves a stray and a damaged envelope alone.</summary>
    /// <inheritdoc cref="TryConvertAsync"/>
    public async Task<bool> TryConvertRecordAsync(BlobKey key, Blob blob, CancellationToken cancellationToken)
    {
        var isOurs = blob.EncryptedWith is not null || (BlobEnvelope.KeyOf(blob.Content.Span) is null
            && (BlobCatalog.IsKnown(key) || RegisterRecordCodec.TryRead(blob.Content, new RegisterName(key), region.Seals, out _) == RecordDamage.None));
        return !isOurs || await TryConvertAsync(key, blob, cancellationToken);
    }

    /// <summary>Converts a blob that was just read, if it needs that.</summary>
    /// <returns><see langword="false"/> if the store refused the write.</returns>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task<bool> TryConvertAsync(BlobKey key, Blob blob, CancellationToken cancellationToken)
    {
        if (region.Seals.DataKeys.Ring?.Active is not { } active || blob.EncryptedWith == active.Value
            || blob.Content.Length > EncryptedRegionStore.MaximumContentLength)
            return true;
        try
        {
            // If another writer comes first, it has encrypted or deleted the blob.
            await store.TryWriteAsync(key, blob.Content, blob.Version, cancellationToken);
            return true;
        }
        catch (RegionUnavailableException exception) when (exception.Answer is not (StoreAnswer.Silent or StoreAnswer.Throttled))
        {
            // A store that cannot be written must still be verified.
            if (Interlocked.Increment(ref _refusals) == 1)
                EncryptionLog.NotConverted(context.Logger, key, region.Name, exception.Message);
            return false;
        }
    }
}
