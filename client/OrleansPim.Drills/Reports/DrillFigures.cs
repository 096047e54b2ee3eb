namespace OrleansPim.Drills.Reports;

/// <summary>The statistics of a drill.</summary>
/// <param name="Requests">Requests that were sent.</param>
/// <param name="Acknowledged">Writes that were acknowledged.</param>
/// <param name="Unknown">Writes with an unknown outcome.</param>
/// <param name="Lost">Acknowledged writes that are missing.</param>
/// <param name="Violations">Consistency violations, such as histories that are not linearizable.</param>
/// <param name="Deleted">Items that disappeared although no client deleted them.</param>
/// <param name="SteadyP99">The p99 write latency before the fault, in milliseconds.</param>
/// <param name="FaultP99">The p99 write latency during the fault, in milliseconds; <see langword="null"/> if nothing was acknowledged.</param>
/// <param name="RecoverySeconds">From healing to the end of the last failed request.</param>
/// <param name="ServedAgainSeconds">From the injection until 99 % of the requests were answered again, where a drill asks for that.</param>
/// <param name="RepairSeconds">Until all replicas were equal; <see langword="null"/> if they never were.</param>
/// <param name="NoticedSeconds">From the injection until the cluster reported the fault; <see langword="null"/> if it never did.</param>
/// <param name="DamagedBlobs">Blobs that were damaged.</param>
/// <param name="RepairedBlobs">How many of them were repaired before the fault ended.</param>
/// <param name="Replayed">Acknowledged writes that were sent once more under their request ids in the end.</param>
/// <param name="AcknowledgedByDoor">Acknowledged writes by protocol (door).</param>
/// <param name="AlertsFired">Alerts that began to fire during the drill.</param>
/// <param name="Monitoring">The outage and the alerts' delays; <see langword="null"/> if the drill ran without Prometheus.</param>
internal sealed record DrillFigures(
    int Requests,
    int Acknowledged,
    int Unknown,
    int Lost,
    int Violations,
    int Deleted,
    double? SteadyP99,
    double? FaultP99,
    double? RecoverySeconds,
    double? ServedAgainSeconds,
    double? RepairSeconds,
    double? NoticedSeconds,
    long DamagedBlobs,
    long RepairedBlobs,
    int Replayed,
    IReadOnlyDictionary<string, int> AcknowledgedByDoor,
    IReadOnlyList<string> AlertsFired,
    MonitoringFigures? Monitoring = null)
{
    /// <summary>The duration of the slowest request that ended after the injection, in seconds.</summary>
    public double? LongestWaitSeconds { get; init; }

    /// <summary>The requests that ended after the injection with a 5xx or without a response.</summary>
    public int? Failed { get; init; }
}
