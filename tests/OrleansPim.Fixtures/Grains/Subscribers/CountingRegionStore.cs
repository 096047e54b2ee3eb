using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>A region store whose requests are counted.</summary>
internal sealed class CountingRegionStore(IRegionStore store) : IRegionStore
{
    private int _reads;
    private int _writes;
    private long _bytesRead;

    /// <summary>The length of all blobs that were read so far.</summary>
    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <summary>Reads and listings so far.</summary>
    public int Reads => _reads;

    /// <summary>Conditional writes so far.</summary>
    public int Writes => _writes;

    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        var blob = await store.ReadAsync(key, cancellationToken);
        Interlocked.Add(ref _bytesRead, blob?.Content.Length ?? 0);
        return blob;
    }

    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _writes);
        return store.TryWriteAsync(key, content, expected, cancellationToken);
    }

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
        store.TryDeleteAsync(key, expected, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        return store.ListAsync(prefix, after, limit, cancellationToken);
    }

    public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);
}
