using Microsoft.Extensions.Options;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Cloud;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Probes the cloud regions when a silo starts, so that its first writes do not time out waiting for that, and logs the findings.</summary>
/// <remarks>No result stops the start: the other regions may be a quorum. A region that could not be probed is probed before its first write.</remarks>
internal sealed partial class RegionProbes(ConfiguredRegions regions, IOptions<NodeOptions> options, TimeProvider time, ILogger<RegionProbes> logger)
{
    /// <summary>How long the start waits for a probe, which then continues in the background.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Probes all regions concurrently. Gateways and the backup process never write, and probe nothing.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => options.Value.Role.HoldsLedgers()
        ? Task.WhenAll(regions.Clouds.Select(cloud => ProbeAsync(cloud.Key, cloud.Value, cancellationToken)))
        : Task.CompletedTask;

    private async Task ProbeAsync(RegionName region, ICloudRegionStore store, CancellationToken cancellationToken)
    {
        try
        {
            await store.ProbeAsync(cancellationToken).WaitAsync(Timeout, time, cancellationToken);
        }
        catch (RegionUnavailableException failure)
        {
            // A missing store is normal at a first start, and the next step reports it otherwise.
            if (failure.Reason != RegionFailure.Missing)
                LogNotAdmitted(region, failure.Message);
        }
        catch (TimeoutException)
        {
            LogNotAdmitted(region, "Its probe is still running.");
        }

        foreach (var warning in store.Warnings)
            LogWarning(region, warning);
    }

    [LoggerMessage(5034, LogLevel.Warning, "Region {Region} accepts no writes until it passes the probe. {Reason}")]
    private partial void LogNotAdmitted(RegionName region, string reason);

    [LoggerMessage(5035, LogLevel.Warning, "Region {Region}: {Warning}")]
    private partial void LogWarning(RegionName region, string warning);
}
