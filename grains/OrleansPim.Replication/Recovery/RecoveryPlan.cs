using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Recovery;

/// <summary>Describes what starting a recovery would do.</summary>
/// <param name="Refusal">The reason why the recovery cannot start, or <see langword="null"/> if it can.</param>
/// <param name="Left">
/// The regions from which a forced recovery would continue if no quorum can vote. Empty if a quorum can vote; the recovery then only puts every subscriber on
/// hold.
/// </param>
/// <param name="Empty">The regions that contain no data and would be filled from the remaining regions.</param>
public sealed record RecoveryPlan(string? Refusal, IReadOnlyList<RegionName> Left, IReadOnlyList<RegionName> Empty);
