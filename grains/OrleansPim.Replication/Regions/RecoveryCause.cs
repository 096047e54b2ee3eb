namespace OrleansPim.Replication.Regions;

/// <summary>Specifies the cause of a recovery.</summary>
public enum RecoveryCause
{
    /// <summary>An operator declared the recovery, because evidence outside the regions showed that changes are missing.</summary>
    Declared = 1,

    /// <summary>All regions were rolled back: they were behind a state that a process had observed earlier.</summary>
    WentBack = 2,

    /// <summary>Too few regions remained for a quorum, and an operator forced a recovery from them.</summary>
    GoneOn = 3,

    /// <summary>
    /// All regions were lost, and a full restore from the backup vault is in progress. Silos and gateways wait until all subscribers are known to exist.
    /// </summary>
    Restored = 4,

    /// <summary>The second phase of a full restore: all subscribers are known to exist, and each is served once restored.</summary>
    Returning = 5,
}
