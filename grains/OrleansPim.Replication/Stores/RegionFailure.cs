namespace OrleansPim.Replication.Stores;

/// <summary>Specifies why a request to a region store failed.</summary>
public enum RegionFailure
{
    /// <summary>The store did not respond within the replica timeout.</summary>
    TimedOut,

    /// <summary>The store could not be reached, or had a transient failure.</summary>
    Unreachable,

    /// <summary>The store's file, folder or container does not exist. This is not the same as an empty store.</summary>
    Missing,

    /// <summary>The store is full and rejects writes.</summary>
    Full,

    /// <summary>The store rejected the credential, or the credential lacks permission.</summary>
    Denied,

    /// <summary>Another process locked the store for longer than the timeout.</summary>
    Locked,

    /// <summary>The store reports that it is damaged.</summary>
    Corrupt,

    /// <summary>The store has no vote until it is rebuilt.</summary>
    Quarantined,

    /// <summary>The store is readable but rejects all writes, because its file or disk is read-only.</summary>
    ReadOnly,

    /// <summary>The store is working, but is receiving more requests than it accepts.</summary>
    Busy,

    /// <summary>The store is working and has the requested blob, but in an offline tier. Other blobs are not affected.</summary>
    Archived,

    /// <summary>The store answers other requests and lists the requested blob, but repeatedly fails to return it.</summary>
    Unreadable,

    /// <summary>The store is working, but this process lacks the key that encrypts the blob. The blob is neither damaged nor absent.</summary>
    KeyMissing,
}
