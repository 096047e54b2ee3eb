using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Finds the regions that answer this process much more slowly than a quorum does.</summary>
/// <remarks>
/// A cold change reads all regions, waits for promises, and commits. If the slowest region takes at most three times as long as the quorum, waiting for it
/// twice stays within one round trip to it plus four to the quorum. No region can make another one look slow, and it can speed up the quorum only to the pace
/// of an honest region.
/// </remarks>
internal static class DistantRegions
{
    private const int Factor = 3;

    /// <summary>A smaller difference is noise, as between folders on one disk.</summary>
    private static readonly TimeSpan MinimumDifference = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the distant regions, by the latency of their recent reads.</summary>
    public static Region[] Of(RegionSet regions)
    {
        var byLatency = regions.Regions.Select(region => (Region: region, Latency: region.Figures.Latency.Estimate)).OrderBy(one => one.Latency).ToArray();
        var quorum = byLatency[regions.Quorum.Size - 1].Latency;
        return [.. byLatency.Where(one => one.Latency.Ticks / Factor > quorum.Ticks && one.Latency - quorum > MinimumDifference).Select(one => one.Region)];
    }
}
