namespace OrleansPim.Client.Administration;

/// <summary>The verification results for all blobs of one kind.</summary>
/// <param name="Kind"><c>existence</c>, <c>head</c>, <c>segments</c>, <c>indexes</c>, <c>snapshots</c> or <c>content</c>.</param>
/// <param name="Blobs">The number of blobs.</param>
/// <param name="Bytes">The total size in bytes, with each blob counted once.</param>
/// <param name="Regions">The results by region.</param>
public sealed record VerifiedKind(string Kind, long Blobs, long Bytes, IReadOnlyList<VerifiedReplicas> Regions);
