namespace OrleansPim.Replication.Repair;

/// <summary>Represents the result of comparing the contents of all regions.</summary>
/// <param name="Blobs">The number of blobs compared, each across all regions.</param>
/// <param name="Different">The number of blobs that differ.</param>
/// <param name="Differences">The first differences, at most <see cref="ReplicaAudit.MaximumShown"/>.</param>
public sealed record ReplicaAuditResult(long Blobs, long Different, IReadOnlyList<ReplicaDifference> Differences);
