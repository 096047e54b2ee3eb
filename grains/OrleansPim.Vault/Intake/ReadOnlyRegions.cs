using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Vault.Intake;

/// <summary>Lets ledgers be read through stores that refuse writes.</summary>
internal static class ReadOnlyRegions
{
    /// <summary>Returns settings with read-only views of the regions, which have the current standings and their own statistics.</summary>
    /// <remarks>
    /// Where replicas differ, a read would settle it by a write. That is refused, so the read waits for the writer, and fails if none finishes.
    /// </remarks>
    public static LedgerSettings Of(LedgerSettings settings)
    {
        var regions = settings.Regions.With(settings.Regions.Regions.Select(NewView));
        var recoveries = settings.Regions.Recoveries;
        regions.Learn(recoveries.Latest, recoveries.Displaced);
        var register = new RegisterOptions { ReplicaTimeout = settings.RegisterOptions.ReplicaTimeout, MaximumAcquireAttempts = 1, WriterWait = new() };
        return settings with { Regions = regions, RegisterOptions = register, Logger = NullLogger.Instance };
    }

    private static Region NewView(Region region)
    {
        var view = region.NewDetachedView(new ReadOnlyRegionStore(region.Store));
        view.Judge(region.Standing);
        return view;
    }
}

/// <summary>A wrapper that refuses all writes to a region store, because a backup must not change or repair the regions.</summary>
internal sealed class ReadOnlyRegionStore(IRegionStore store) : IRegionStore
{
    public bool KeepsVersions => store.KeepsVersions;

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => store.ReadAsync(key, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cursor, cancellationToken);

    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) => throw Refused();

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) => throw Refused();

    public ValueTask CreateAsync(CancellationToken cancellationToken) => throw Refused();

    private static RegionUnavailableException Refused() => new(RegionFailure.ReadOnly, "The backup process has read-only access to the regions.");
}
