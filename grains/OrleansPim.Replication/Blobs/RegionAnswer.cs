using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Blobs;

/// <summary>The outcome of a request in one region.</summary>
/// <param name="Region">Which region.</param>
/// <param name="Failure">Why it failed, for an operator; <see langword="null"/> if it succeeded.</param>
internal readonly record struct RegionAnswer(RegionName Region, string? Failure);
