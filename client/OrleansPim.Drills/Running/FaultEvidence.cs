using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Alerts;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running;

/// <summary>Decides whether a fault with <see cref="DrillInjection.EnoughWrites"/> may end before its planned duration.</summary>
/// <remarks>Pure.</remarks>
internal static class FaultEvidence
{
    /// <summary>Whether the drill has seen everything that it expects during its fault.</summary>
    /// <param name="drill">The drill.</param>
    /// <param name="requests">Every request that has ended so far.</param>
    /// <param name="fault">The fault's period so far, in milliseconds since the workload began.</param>
    /// <param name="isNoticed">Whether the cluster has reported the fault.</param>
    /// <param name="alerts">What Prometheus has listed; <see langword="null"/> if the drill runs without one.</param>
    public static bool IsComplete(
        DrillDefinition drill, IReadOnlyList<RequestRecord> requests, (double From, double To) fault, bool isNoticed, ObservedAlerts? alerts)
    {
        // Each device counts separately, because a request that still hangs is not in the history.
        var hasWrites = requests.GroupBy(request => (request.Subscriber, request.Door))
            .All(device => device.Count(request => request.IsAcknowledged && request.At >= fault.From) >= drill.Injection.EnoughWrites);
        var isDetected = isNoticed || drill.Criteria.NoticedWithinSeconds is null;
        var isServed = drill.Criteria.ServedAgainWithinSeconds is null || IsServedAgain(requests, fault);
        var lacksAlert = MonitoringJudge.Judge(drill, alerts, outageSeconds: 0).Checks.Any(check => check is { Passed: false, Kind: FailureKind.MissingAlert });
        return hasWrites && isDetected && isServed && !lacksAlert;
    }

    // The newest requests may still turn out to be slow, so they prove nothing yet.
    private static bool IsServedAgain(IReadOnlyList<RequestRecord> requests, (double From, double To) fault)
    {
        var settled = fault.To - Timeline.SlowMilliseconds;
        return settled > fault.From && Timeline.ServedAgain(requests, fault.From, settled) is not null;
    }
}
