namespace OrleansPim.Replication.Repair;

/// <summary>Represents the progress of a region store's rebuild.</summary>
/// <param name="Total">The number of blobs listed so far in the other stores.</param>
/// <param name="Done">The number of those blobs that are in the store and verified.</param>
/// <param name="StartedAt">The time when the rebuild started.</param>
public sealed record RebuildProgress(long Total, long Done, DateTimeOffset StartedAt);
