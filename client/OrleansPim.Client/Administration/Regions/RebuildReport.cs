namespace OrleansPim.Client.Administration;

/// <summary>The progress of a region store's rebuild.</summary>
/// <param name="Done">The number of records rebuilt so far.</param>
/// <param name="Total">The number of records to rebuild, or <see langword="null"/> while they are being counted.</param>
/// <param name="StartedAt">The time the rebuild started.</param>
public sealed record RebuildReport(long Done, long? Total, DateTimeOffset StartedAt);
