namespace OrleansPim.Stores.Metering;

/// <summary>How one operation on a region store ended.</summary>
internal enum ReplicaOutcome
{
    /// <summary>The operation succeeded. This includes reading an absent blob.</summary>
    Ok,

    /// <summary>A conditional write or deletion lost the race.</summary>
    Lost,

    /// <summary>The store could not do or confirm it.</summary>
    Unavailable,

    /// <summary>The store is full. An operator must add space.</summary>
    Full,

    /// <summary>The store refused the credential. An operator must replace it.</summary>
    Denied,

    /// <summary>The storage is read-only. An operator must make it writable.</summary>
    ReadOnly,

    /// <summary>The caller stopped waiting, which is how a replica timeout looks from here.</summary>
    Canceled,
}
