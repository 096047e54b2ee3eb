namespace OrleansPim.Drills.Catalog;

/// <summary>A drill's pass criteria. Every drill also requires that no data is lost, wrong or deleted, and that the replicas end up equal.</summary>
/// <param name="RecoveredWithinSeconds">The time limit from healing to the end of the last failed request.</param>
/// <param name="EqualWithinSeconds">The time limit until all replicas are equal: from healing, or from the injection if only a repair heals.</param>
/// <param name="AcknowledgesDuring">Whether writes must continue during the fault. If not, none may be acknowledged.</param>
/// <param name="MinimumAnsweredDuring">The minimum share of requests that are answered during the fault, 0 to 1.</param>
/// <param name="AddedP99Milliseconds">The maximum increase of the p99 write latency during the fault.</param>
/// <param name="NoticedWithinSeconds">The time limit from the injection until the cluster reports the region as unhealthy.</param>
/// <param name="BeginsNewLife">Whether the store has to be rebuilt under another incarnation.</param>
/// <param name="RepairsDamage">Whether every damaged blob has to be repaired before the fault ends.</param>
/// <param name="ServedAgainWithinSeconds">The time limit from the injection until 99 % of the requests are answered again, without healing.</param>
/// <param name="SaysWhenToRetry">Whether every 503 during the fault has to have a Retry-After.</param>
/// <param name="PhoneP99Factor">For the fault neighbour, the maximum ratio of the phones' p99 latency to its baseline.</param>
internal sealed record DrillCriteria(
    int RecoveredWithinSeconds,
    int EqualWithinSeconds,
    bool AcknowledgesDuring = true,
    double? MinimumAnsweredDuring = null,
    int? AddedP99Milliseconds = null,
    int? NoticedWithinSeconds = null,
    bool BeginsNewLife = false,
    bool RepairsDamage = false,
    bool SaysWhenToRetry = false,
    int? ServedAgainWithinSeconds = null,
    double? PhoneP99Factor = null);
