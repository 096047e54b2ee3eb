using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>The two packs that a backup or a pruning fills: one with photos, which is rarely read, and one with everything else.</summary>
/// <remarks>
/// The photos' pack is always written first, so content precedes the pieces that name it. A photo may thus overtake earlier pieces. So a caller that adds
/// an account's end must write both packs before it adds a photo of that account. Not thread-safe.
/// </remarks>
internal sealed class OpenPacks(IVaultStore store, Guid deployment, Pack? previous, KeyRing keys)
{
    private PackWriter _photos = new(store, deployment, previous, keys);

    /// <summary>The pack for all pieces but chunks.</summary>
    public PackWriter Main { get; private set; } = new(store, deployment, previous, keys);

    /// <summary>Adds a content chunk to the pack for its length.</summary>
    public void AddChunk(LedgerId subscriber, ReadOnlyMemory<byte> chunk)
    {
        var pack = chunk.Length > PackWriter.PhotoLength ? _photos : Main;
        pack.Add(subscriber, chunk);
    }

    /// <summary>The number of calls of <see cref="WriteNextAsync"/> after which neither pack exceeds a length. Length 0 empties both.</summary>
    public int CountDue(int length)
    {
        var hasMain = !Main.IsEmpty || Main.Replaces is not null;
        if (hasMain && Main.Exceeds(length))
            return _photos.IsEmpty ? 1 : 2;
        return !_photos.IsEmpty && _photos.Exceeds(length) ? 1 : 0;
    }

    /// <summary>Writes the photos' pack, or the main one if there are no photos.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="completeAt">The <see cref="BackupTime.CompleteAt"/> once that pack is written.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The pack may or may not have been written.</exception>
    public async Task<Pack> WriteNextAsync(DateTimeOffset now, DateTimeOffset completeAt, CancellationToken cancellationToken)
    {
        var hasPhotos = !_photos.IsEmpty;
        var next = hasPhotos ? _photos : Main;
        next.CompleteAt = completeAt;
        var written = await next.WriteAsync(now, cancellationToken);
        _photos = new PackWriter(store, deployment, written, keys);
        if (hasPhotos)
            Main.Previous = written;
        else
            Main = new PackWriter(store, deployment, written, keys);
        return written;
    }
}
