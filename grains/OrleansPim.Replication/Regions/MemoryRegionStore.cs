using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>A region store in memory that never fails.</summary>
/// <remarks>Thread-safe; every call completes before it returns.</remarks>
internal sealed class MemoryRegionStore : IRegionStore
{
    private const int RegionCount = 3;

    private static readonly Guid Deployment = new("6d656d6f-7279-4000-8000-000000000000");

    private readonly Lock _lock = new();
    private readonly SortedDictionary<BlobKey, Blob> _blobs = [];
    private long _writes;

    private MemoryRegionStore(StoreMarker marker) => Write(StoreMarker.Key, marker.ToBytes());

    /// <summary>Creates three empty regions that always vote.</summary>
    /// <param name="format">The formats that may be written.</param>
    /// <param name="ids">The source of their incarnations.</param>
    /// <param name="wrap">Puts a layer around each store.</param>
    public static RegionSet NewRegions(FormatLevel format, IIdSource ids, Func<IRegionStore, IRegionStore>? wrap = null)
    {
        var regions = new List<Region>();
        for (var index = 0; index < RegionCount; index++)
        {
            var incarnation = new StoreIncarnation(ids.NextId());
            var name = new RegionName($"memory-{index}");
            var store = new MemoryRegionStore(new StoreMarker(Deployment, name, incarnation));
            var region = new Region(name, wrap?.Invoke(store) ?? store, new RecordSeals([]));
            region.Judge(RegionStanding.Voting(incarnation));
            regions.Add(region);
        }

        return new RegionSet(regions) { Format = format };
    }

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
            var lines = _blobs.Where(line => line.Key.Value.StartsWith(prefix, StringComparison.Ordinal))
                .Where(line => after is not { } last || line.Key.CompareTo(last) > 0)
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
