using OrleansPim.Silo.Processes;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Applies <see cref="RolloutPlan.MaximumLoad"/> to gateways, so that neither a stop nor one operator puts a large cluster on one. Pure.</summary>
internal static class GatewayLoad
{
    /// <summary>Whether too few old gateways run to take the requests of the new ones.</summary>
    public static bool NeedsNewGateways(Rollout rollout, IEnumerable<ProcessSighting> processes)
    {
        var running = processes
            .Where(seen => seen is { Process.Role: "gateway", HasEnded: false } && seen.Silence <= 3 * ProcessListGrain.HeartbeatInterval).ToList();
        return running.Count(seen => !rollout.IsNew(seen.Process.Release)) * RolloutPlan.MaximumLoad < running.Count;
    }
}
