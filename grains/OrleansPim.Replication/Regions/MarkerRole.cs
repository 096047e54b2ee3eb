namespace OrleansPim.Replication.Regions;

/// <summary>Specifies the role of a store in a region replacement or a recovery.</summary>
public enum MarkerRole : byte
{
    /// <summary>An ordinary store of its region.</summary>
    Member = 0,

    /// <summary>The store is to replace another region. Until the configuration lists it, it has no vote on anything, including the configuration.</summary>
    Newcomer = 1,

    /// <summary>
    /// The store is being replaced, and has no vote in any process. Its records carry the marker's own incarnation, which no configuration ever lists. No
    /// rebuild starts another incarnation in it while the replacement is in progress.
    /// </summary>
    Retired = 2,

    /// <summary>
    /// The store takes part in a recovery: its records are merged with those of the other stores under its new incarnation. Until the configuration lists it,
    /// it votes only on the configuration. A software version that does not support recoveries gives it no vote at all.
    /// </summary>
    Survivor = 3,
}
