using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Blobs;

/// <summary>Which region a process asks first for a blob: the nearest one that has a vote and has not been slow or failed lately.</summary>
/// <remarks>Every read of a register asks all regions, so their latencies are known without extra requests. Thread-safe.</remarks>
internal static class ReadOrder
{
    /// <summary>How long a region is asked last after it was slow or failed.</summary>
    public static readonly TimeSpan Avoidance = TimeSpan.FromSeconds(10);

    /// <summary>Regions that are no further than this behind the nearest one keep the order of the settings.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(10);

    /// <summary>The regions in this order.</summary>
    public static IEnumerable<Region> Of(RegionSet regions, TimeProvider time)
    {
        var now = time.GetTimestamp();
        var nearest = regions.Regions.Min(region => region.Figures.Latency.Estimate);
        return regions.Regions
            .OrderByDescending(region => region.Standing.HasVote)
            .ThenBy(region => Math.Max(region.Figures.Latency.AvoidedUntil, now))
            .ThenBy(region => (region.Figures.Latency.Estimate - nearest).Ticks / Tolerance.Ticks);
    }

    /// <summary>A region did not answer soon, or not at all. It keeps its vote, and would otherwise delay every chunk of a photo.</summary>
    public static void MoveBack(Region region, TimeProvider time) =>
        region.Figures.Latency.AvoidedUntil = time.GetTimestamp() + (long)(Avoidance.TotalSeconds * time.TimestampFrequency);
}
