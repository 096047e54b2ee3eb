namespace OrleansPim.Replication.Repair;

/// <summary>Specifies the stage of a region replacement.</summary>
public enum ReplacementStage
{
    /// <summary>All stores are being compared, because nothing may be under-replicated when one of them leaves.</summary>
    Comparing,

    /// <summary>The configuration records that the region is leaving, and its marker is retired.</summary>
    Retiring,

    /// <summary>Every record in the outgoing store is being relabelled with an incarnation that no configuration lists.</summary>
    Relabelling,

    /// <summary>The new store is being filled from the others and checked against a listing.</summary>
    Filling,

    /// <summary>The new region is taking the place of the outgoing one in the configuration.</summary>
    Admitting,

    /// <summary>The replacement is complete. The settings of every process may now list the new region.</summary>
    Done,

    /// <summary>
    /// Between <see cref="Admitting"/> and <see cref="Done"/>: photos are being copied. The settings may already list the new region, but the outgoing store
    /// must be kept.
    /// </summary>
    Copying,
}
