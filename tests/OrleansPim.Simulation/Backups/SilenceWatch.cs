using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Simulation.Backups;

/// <summary>Notices when random failures add up to an outage: a store was unreachable for every request during <see cref="StorePace.Silence"/>.</summary>
internal sealed class SilenceWatch(IRegionStore store, TimeProvider time, Action onSilence) : IRegionStore
{
    private long? _silentSince;

    public bool KeepsVersions => store.KeepsVersions;

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => WatchAsync(() => store.ReadAsync(key, cancellationToken));

    public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
        WatchAsync(() => store.TryWriteAsync(key, content, expected, cancellationToken));

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
        WatchAsync(() => store.TryDeleteAsync(key, expected, cancellationToken));

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        WatchAsync(() => store.ListAsync(prefix, after, limit, cancellationToken));

    public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);

    private async ValueTask<T> WatchAsync<T>(Func<ValueTask<T>> request)
    {
        try
        {
            var result = await request();
            _silentSince = null;
            return result;
        }
        catch (RegionUnavailableException failure)
        {
            _silentSince = failure.Reason == RegionFailure.Busy ? null : _silentSince ?? time.GetTimestamp();
            if (_silentSince is { } since && time.GetElapsedTime(since) >= StorePace.Silence)
                onSilence();
            throw;
        }
    }
}
