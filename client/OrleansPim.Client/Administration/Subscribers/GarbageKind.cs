namespace OrleansPim.Client.Administration;

/// <summary>The unreferenced blobs of one kind.</summary>
/// <param name="Kind"><c>segments</c>, <c>indexes</c>, <c>snapshots</c> or <c>content</c>.</param>
/// <param name="Blobs">The number of blobs, each counted once.</param>
/// <param name="Bytes">The total size in bytes, with each blob counted once.</param>
public sealed record GarbageKind(string Kind, long Blobs, long Bytes);
