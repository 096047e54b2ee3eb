namespace OrleansPim.Replication.Regions;

/// <summary>Represents the replacement of one region by another. Only one replacement runs at a time.</summary>
/// <param name="Old">The outgoing region. The configuration still lists its incarnation, but it has no vote.</param>
/// <param name="New">The region that replaces it once all its data is verified.</param>
public sealed record RegionChange(RegionName Old, RegionName New);
