using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Encrypts one store's plaintext and old-key blobs with the active key. If the key ring sets KeepsPhotos, encrypted photos are skipped.</summary>
/// <remarks>
/// The write has the content that was read, and is conditional on its version. So no reader sees a change, and a deleted blob never returns. The new version
/// makes one conditional write or delete of another process fail: a leader reads the replica again (rule B2), and the next garbage collection finds the blob.
/// </remarks>
internal sealed class BlobConversion(Region region, IRegionStore store, RepairContext context)
{
    /// <summary>Content above this many bytes counts as a photo. Nearly all contacts and events are shorter, and so are always rewritten.</summary>
    public const int PhotoLength = 64 * 1024;

    private int _refusals;

    /// <summary>Whether an encrypted blob of a listing counts as a photo.</summary>
    public static bool IsPhoto(BlobInfo listed) => IsPhoto(listed.Key, listed.Length - BlobEnvelope.Overhead);

    /// <summary>Whether a blob that was read must be rewritten.</summary>
    public static bool IsDue(KeyRing? ring, BlobKey key, Blob blob) => ring is { Active: { } active } && blob.EncryptedWith != active.Value
        && !(ring.KeepsPhotos && blob.EncryptedWith is not null && IsPhoto(key, blob.Content.Length));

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
        if (!IsDue(region.Seals.DataKeys.Ring, key, blob) || blob.Content.Length > EncryptedRegionStore.MaximumContentLength)
            return true;
        try
        {
            // If another writer comes first, it has encrypted or deleted the blob.
            await store.TryWriteAsync(key, blob.Content, blob.Version, cancellationToken);
            return true;
        }
        catch (RegionUnavailableException exception) when (exception.Answer is not (StoreAnswer.Silent or StoreAnswer.Throttled or StoreAnswer.ServerTimeout))
        {
            // The refusal is not thrown, because the caller must still verify a store that cannot be written.
            if (Interlocked.Increment(ref _refusals) == 1)
                EncryptionLog.NotConverted(context.Logger, key, region.Name, exception.Message);
            return false;
        }
    }

    private static bool IsPhoto(BlobKey key, long length) =>
        length > PhotoLength && key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);
}
