namespace OrleansPim.Replication.Regions;

/// <summary>Describes whether a region store has a vote.</summary>
/// <param name="HasVote">Whether the store has a vote, which requires that its marker matches the configuration (protocol rule V3).</param>
/// <param name="IsQuarantined">Whether the store responded but cannot be trusted until it is rebuilt.</param>
/// <param name="Incarnation">The incarnation in the configuration. Records of any other incarnation are foreign.</param>
/// <param name="Reason">The reason why the store has no vote, for operators. Empty if it has a vote.</param>
public sealed record RegionStanding(bool HasVote, bool IsQuarantined, StoreIncarnation Incarnation, string Reason)
{
    /// <summary>Gets the standing before the configuration has been read, which has no vote.</summary>
    public static RegionStanding Unknown { get; } = new(false, false, default, "The configuration has not been read yet.");

    /// <summary>Gets a value indicating whether the store lost no data, and has no vote because an operator suspended it.</summary>
    public bool IsWithheld { get; init; }

    /// <summary>
    /// Whether records of the store's other incarnations are holes to fill. This is true only for a caller that uses the incarnation in the store's own marker.
    /// For other callers, such a record may be a valid vote under an incarnation that they do not know yet.
    /// </summary>
    internal bool IsRenewed { get; init; }

    /// <summary>
    /// Whether the store is being rebuilt, so that its holes prove nothing (rule V3). Only its rebuild asks such a store: its records
    /// count there, since they were accepted in this incarnation.
    /// </summary>
    internal bool IsForgetful { get; init; }

    /// <summary>Whether the region is neither in the deployment nor part of a running replacement, so that waiting for it is useless.</summary>
    internal bool IsOutside { get; init; }

    /// <summary>Returns the standing of a store whose marker matches the configuration.</summary>
    public static RegionStanding Voting(StoreIncarnation incarnation) => new(true, false, incarnation, string.Empty);

    /// <summary>Returns the standing of a store whose vote an operator has suspended.</summary>
    public static RegionStanding Withheld(StoreIncarnation incarnation) =>
        new(false, true, incarnation, "An operator suspended its vote.") { IsWithheld = true };

    /// <summary>Whether a request sent under this standing counts under <paramref name="now"/>: the same incarnation votes in both.</summary>
    internal bool IsSameVote(RegionStanding now) => HasVote && now.HasVote && Incarnation == now.Incarnation;
}
