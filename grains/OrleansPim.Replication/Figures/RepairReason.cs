namespace OrleansPim.Replication.Figures;

/// <summary>Specifies the mechanism that repaired a replica.</summary>
public enum RepairReason
{
    /// <summary>The rebuild of a store that lost data.</summary>
    Rebuild,

    /// <summary>A scrub, which compares all stores.</summary>
    Scrub,

    /// <summary>A leader's replication lane, after an earlier delivery failed.</summary>
    Lane,

    /// <summary>A read that found a copy missing, or not matching the hash in its name.</summary>
    Read,

    /// <summary>A write that found a damaged copy under its key.</summary>
    Write,
}
