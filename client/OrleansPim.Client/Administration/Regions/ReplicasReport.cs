namespace OrleansPim.Client.Administration;

/// <summary>The result of comparing the contents of all regions.</summary>
/// <param name="Blobs">The number of blobs compared.</param>
/// <param name="Different">The number of blobs that differ or are missing from a region.</param>
/// <param name="Differences">Descriptions of the first differences, without blob contents.</param>
public sealed record ReplicasReport(long Blobs, long Different, IReadOnlyList<string> Differences);
