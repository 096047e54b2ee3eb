using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Garbage;

/// <summary>A region store that runs test code around its requests. With <paramref name="onDelete"/>, a delete goes there and times out.</summary>
internal sealed class HookedRegionStore(IRegionStore store, Action<Func<Task>>? onDelete = null) : IRegionStore
{
    public Func<BlobKey, Task> BeforeWrite { get; init; } = _ => Task.CompletedTask;

    public Func<string, Task> AfterList { get; init; } = _ => Task.CompletedTask;

    /// <summary>The same regions with hooks in front of some of their stores.</summary>
    public static RegionSet Wrap(RegionSet regions, IReadOnlyList<HookedRegionStore?> hooks)
    {
        var wrapped = regions.Regions.Select((region, index) =>
        {
            if (hooks[index] is not { } hook)
                return region;
            var other = new Region(region.Name, hook, region.Seals);
            other.Judge(region.Standing);
            return other;
        });
        return regions.With(wrapped);
    }

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => store.ReadAsync(key, cancellationToken);

    public async ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        await BeforeWrite(key);
        return await store.TryWriteAsync(key, content, expected, cancellationToken);
    }

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        if (onDelete is null)
            return store.TryDeleteAsync(key, expected, cancellationToken);
        onDelete(async () => await store.TryDeleteAsync(key, expected, CancellationToken.None));
        throw new RegionUnavailableException(RegionFailure.TimedOut, "The deletion is on its way.");
    }

    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        var page = await store.ListAsync(prefix, after, limit, cancellationToken);
        await AfterList(prefix);
        return page;
    }

    public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);
}
