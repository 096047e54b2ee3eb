using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Probes a region when a silo starts, so that its first writes do not time out waiting for that, and logs the findings.</summary>
/// <remarks>No result stops the start: the other regions may be a quorum. A region that could not be probed is probed before its first write.</remarks>
internal static partial class RegionProbe
{
    /// <summary>How long the start waits for a probe, which then continues in the background.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Probes one region.</summary>
    public static async Task RunAsync(RegionName region, IProbedRegionStore store, TimeProvider time, ILogger logger, CancellationToken cancellationToken)
    {
        try
        {
            await store.ProbeAsync(cancellationToken).WaitAsync(Timeout, time, cancellationToken);
        }
        catch (RegionUnavailableException failure)
        {
            // A missing store is normal at a first start, and the first inspection reports it otherwise.
            if (failure.Reason != RegionFailure.Missing)
                LogNotAdmitted(logger, region, failure.Message);
        }
        catch (TimeoutException)
        {
            LogNotAdmitted(logger, region, "Its probe is still running.");
        }

        foreach (var warning in store.Warnings)
            LogWarning(logger, region, warning);
    }

    [LoggerMessage(7005, LogLevel.Warning, "Region {Region} accepts no writes until it passes the probe. {Reason}")]
    private static partial void LogNotAdmitted(ILogger logger, RegionName region, string reason);

    [LoggerMessage(7006, LogLevel.Warning, "Region {Region}: {Warning}")]
    private static partial void LogWarning(ILogger logger, RegionName region, string warning);
}
