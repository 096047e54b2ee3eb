using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Client.Testing;

/// <summary>A region store in memory that never fails.</summary>
/// <remarks>Thread-safe; every call completes before it returns.</remarks>
internal sealed class MemoryRegionStore : IRegionStore
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<BlobKey, Blob> _blobs = [];
    private long _writes;

    /// <summary>Creates a store that holds only the marker, the blob that identifies a region store.</summary>
    public MemoryRegionStore(StoreMarker marker) => Write(StoreMarker.Key, marker.ToBytes());

    /// <inheritdoc/>
    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
            return ValueTask.FromResult(_blobs.TryGetValue(key, out var blob) ? blob with { Content = blob.Content.ToArray() } : (Blob?)null);
    }

    /// <inheritdoc/>
    public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            BlobVersion? current = _blobs.TryGetValue(key, out var blob) ? blob.Version : null;
            return ValueTask.FromResult(current == expected ? Write(key, content) : (BlobVersion?)null);
        }
    }

    /// <inheritdoc/>
    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
            return ValueTask.FromResult(_blobs.TryGetValue(key, out var blob) && blob.Version == expected && _blobs.Remove(key));
    }

    /// <inheritdoc/>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            var lines = _blobs.Where(line => line.Key.Value.StartsWith(prefix, StringComparison.Ordinal) && (after is not { } last || line.Key.CompareTo(last) > 0))
                .Take(limit + 1).Select(line => new BlobInfo(line.Key, line.Value.Version, line.Value.Content.Length)).ToList();
            return ValueTask.FromResult(lines.Count <= limit ? new BlobPage(lines, null) : new BlobPage(lines[..limit], lines[limit - 1].Key));
        }
    }

    /// <inheritdoc/>
    public ValueTask CreateAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    private BlobVersion Write(BlobKey key, ReadOnlyMemory<byte> content)
    {
        var version = new BlobVersion($"w{++_writes}");
        _blobs[key] = new Blob(content.ToArray(), version);
        return version;
    }
}
