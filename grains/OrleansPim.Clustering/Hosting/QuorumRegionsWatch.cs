using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Delays startup until a quorum of regions can vote. Then runs the region supervisor and, if repair is allowed, the scrubber.</summary>
internal sealed partial class QuorumRegionsWatch(
    QuorumRegionsOptions options,
    RegionSupervisor supervisor,
    RegionScrubber scrubber,
    TimeProvider time,
    ILogger<QuorumRegionsWatch> logger) : BackgroundService
{
    /// <summary>The delay between inspections while there is no quorum.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The stores to probe at startup.</summary>
    public Dictionary<RegionName, IProbedRegionStore> Probed { get; init; } = [];

    /// <inheritdoc/>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        // A client stores no state, and its credential may be read-only.
        if (options.MayRepair)
            await Task.WhenAll(Probed.Select(region => RegionProbe.RunAsync(region.Key, region.Value, time, logger, cancellationToken)));
        if (options.MayForm)
            await FormAsync(cancellationToken);
        await supervisor.InspectAsync(cancellationToken);
        for (var said = ""; !supervisor.HasQuorum;)
        {
            var obstacles = supervisor.SettingsFault ?? string.Join(' ', supervisor.Statuses.Where(status => !status.Region.Standing.HasVote)
                .Select(status => $"{status.Region.Name}: {(status.Reason.Length > 0 ? status.Reason : status.Region.Standing.Reason)}"));
            if (!options.MayForm && !supervisor.KnowsDeployment)
                obstacles += " If this is the very first start, set MayForm for this start only: lost regions look like new ones.";
            if (obstacles != said)
                LogWaiting(said = obstacles);
            await Task.Delay(RetryDelay, time, cancellationToken);
            await supervisor.InspectAsync(cancellationToken);
        }

        await base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => options.MayRepair
        ? Task.WhenAll(supervisor.RunAsync(stoppingToken), scrubber.RunAsync(stoppingToken))
        : supervisor.RunAsync(stoppingToken);

    private async Task FormAsync(CancellationToken cancellationToken)
    {
        try
        {
            await supervisor.FormAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
        {
            // The regions may already be initialized, with one of them unreachable. The following inspections show whether there is a quorum.
            LogNotFormed(exception.Message);
        }
    }

    [LoggerMessage(7001, LogLevel.Warning, "Waiting for a quorum of voting regions before serving requests: {Regions}")]
    private partial void LogWaiting(string regions);

    [LoggerMessage(7002, LogLevel.Warning, "The regions could not be initialized yet: {Reason}")]
    private partial void LogNotFormed(string reason);
}
