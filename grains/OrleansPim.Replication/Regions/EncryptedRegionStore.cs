using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>Encrypts what is written to a region's store, and decrypts what is read. Every <see cref="Region"/> has one.</summary>
/// <remarks>
/// Plaintext is returned as it is (rule K1), and so is a damaged envelope (encrypted blob). Readers then detect the damage by checksum, seal or hash, so
/// integrity does not depend on this layer. The blobs that are needed to obtain the keys (StoreBlobs) are never encrypted.
/// </remarks>
internal sealed class EncryptedRegionStore(IRegionStore store, Region region) : IRegionStore
{
    /// <summary>The longest content that fits into an envelope. No version writes a longer blob, so one can only be junk that a repair preserves.</summary>
    public const int MaximumContentLength = IRegionStore.MaximumContentLength - BlobEnvelope.Overhead;

    public bool KeepsVersions => store.KeepsVersions;

    private DataKeys Keys => region.Seals.DataKeys;

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) =>
        StoreBlobs.Contains(key) ? store.ReadAsync(key, cancellationToken) : ReadDecryptedAsync(key, cancellationToken);

    public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
        !Keys.MayEncrypt || StoreBlobs.Contains(key) || content.Length > MaximumContentLength
            ? store.TryWriteAsync(key, content, expected, cancellationToken)
            : WriteEncryptedAsync(key, content, expected, cancellationToken);

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
        store.TryDeleteAsync(key, expected, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cursor, cancellationToken);

    public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);

    private async ValueTask<Blob?> ReadDecryptedAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        if (read is not { } stored || BlobEnvelope.KeyOf(stored.Content.Span) is not { } id)
            return read;
        if ((Keys.Find(id) ?? await ObtainAsync(key, id, stored, cancellationToken)) is not { } dataKey)
            return stored;
        if (BlobEnvelope.TryOpen(dataKey, key.Value, stored.Content.Span) is not { } content)
            return stored;
        Keys.NoteDecrypted(dataKey);
        return new Blob(content, stored.Version) { EncryptedWith = id.Value };
    }

    // A plaintext photo may happen to begin like an envelope. If the stored bytes match the hash in the blob's name, they are plaintext and need no key.
    private async Task<DataKey?> ObtainAsync(BlobKey key, RecordKeyId id, Blob stored, CancellationToken cancellationToken) =>
        key.IsHashOf(stored.Content.Span) ? null : await Keys.ObtainAsync(id, stored, cancellationToken);

    private async ValueTask<BlobVersion?> WriteEncryptedAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        if (Keys.Writing is not { } dataKey)
            return await store.TryWriteAsync(key, content, expected, cancellationToken);
        if (key.EndsInHash)
            return await store.TryWriteAsync(key, BlobEnvelope.Share(dataKey, key, content), expected, cancellationToken);
        var length = content.Length + BlobEnvelope.Overhead;
        var buffer = RecordBuffers.Take(length);
        BlobEnvelope.Write(dataKey, key.Value, content.Span, buffer.AsSpan(0, length));
        var version = await store.TryWriteAsync(key, buffer.AsMemory(0, length), expected, cancellationToken);

        // Not in a finally block: after a failure or cancellation, the store may still be reading the buffer.
        RecordBuffers.Return(buffer);
        return version;
    }
}
