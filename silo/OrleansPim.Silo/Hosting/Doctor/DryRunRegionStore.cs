using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>A view of a region store that passes no write on.</summary>
/// <remarks>
/// Where the replicas of the configuration differ, as after a crash, a read settles them by a write. If that failed, intact regions would seem to have no
/// quorum. So this one blob is written to memory. Thread-safe.
/// </remarks>
internal sealed class DryRunRegionStore(IRegionStore store) : IRegionStore
{
    private readonly Lock _gate = new();
    private Blob? _configuration;
    private long _writes;

    public bool KeepsVersions => store.KeepsVersions;

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (key == StoreBlobs.Configuration && _configuration is not null)
                return new(_configuration);
        }

        return store.ReadAsync(key, cancellationToken);
    }

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cancellationToken);

    public async ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var stored = key == StoreBlobs.Configuration ? await store.ReadAsync(key, cancellationToken) : throw Refused();
        lock (_gate)
        {
            if ((_configuration ?? stored)?.Version != expected)
                return null;
            var version = new BlobVersion(FormattableString.Invariant($"dry-run-{++_writes}"));
            _configuration = new Blob(content.ToArray(), version);
            return version;
        }
    }

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) => throw Refused();

    public ValueTask CreateAsync(CancellationToken cancellationToken) => throw Refused();

    private static RegionUnavailableException Refused() => new(RegionFailure.ReadOnly, "A diagnosis changes no region.");
}
