using Microsoft.Extensions.Options;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring.Health;

/// <summary>Whether requests should be sent to this node.</summary>
/// <remarks>
/// Thread-safe. It uses the last inspection's results and accesses no store. A gateway serves as long as silos respond,
/// whether it reaches the regions or not.
/// </remarks>
internal sealed class Readiness(
    IHostApplicationLifetime lifetime, IOptions<NodeOptions> options, RegionSet? regions = null, RegionReporter? reporter = null,
    RequestObserver? rollout = null)
{
    /// <summary>Whether the silo and the gateway run: all of the host has started, and none of it has begun to stop.</summary>
    public bool IsStarted => lifetime.ApplicationStarted.IsCancellationRequested && !lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>The reasons why the node is not ready; empty if it is.</summary>
    public IReadOnlyList<string> Obstacles()
    {
        var obstacles = new List<string>();
        if (!IsStarted)
            obstacles.Add("The node is starting or stopping.");
        if (rollout is { IsRefusing: true })
            obstacles.Add("The rollout of this gateway's version was stopped or aborted. See pim rollout status.");
        if (options.Value.Role == NodeRole.Gateway || regions is null || reporter is null)
            return obstacles;
        var voting = reporter.Voting();
        if (voting < regions.Quorum.Size)
            obstacles.Add($"{voting} of {regions.Quorum.Replicas} regions are available and voting; {regions.Quorum.Size} are needed.");
        return obstacles;
    }
}
