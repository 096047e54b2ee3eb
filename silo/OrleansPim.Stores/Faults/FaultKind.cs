namespace OrleansPim.Stores.Faults;

/// <summary>Specifies a fault that can be injected into a region store.</summary>
public enum FaultKind
{
    /// <summary>Every request takes longer.</summary>
    Latency,

    /// <summary>No request reaches the store or gets a response.</summary>
    Blackhole,

    /// <summary>Every second request fails. Half of the failed requests have taken effect.</summary>
    Errors,

    /// <summary>The store is full: it serves reads and refuses writes.</summary>
    Full,

    /// <summary>The store refuses the credential.</summary>
    Denied,

    /// <summary>Some blobs have a flipped bit, but keep their version.</summary>
    Corruption,

    /// <summary>All data is deleted, including the marker.</summary>
    Wipe,

    /// <summary>The store is rolled back to an earlier copy, including its marker and versions.</summary>
    Rollback,

    /// <summary>Like <see cref="Wipe"/>, but the only fault that several regions may have at once, so that more data is lost than a quorum survives.</summary>
    Loss,

    /// <summary>The store's disk does not persist writes: every fsync fails.</summary>
    Fsync,

    /// <summary>
    /// An attacker who controls the store replaces some records with forged ones, which are newer than all others and authenticated with an unknown key.
    /// </summary>
    Forgery,
}
