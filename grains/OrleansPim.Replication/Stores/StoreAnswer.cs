namespace OrleansPim.Replication.Stores;

/// <summary>The meaning of a failed request. Regions, the vault and all retry policies share this classification.</summary>
internal enum StoreAnswer
{
    /// <summary>Busy: the store responded that it is overloaded (429 or 503). This says nothing about the blob.</summary>
    Throttled,

    /// <summary>Probably busy: the store or its proxy responded with a timeout (408, 504, or a timeout code). This says nothing about the blob.</summary>
    ServerTimeout,

    /// <summary>Busy or down: the request timed out, or its connection broke. This says nothing about the blob.</summary>
    Silent,

    /// <summary>The store responded with another error, such as 500. If that lasts for one blob while other blobs are read, the blob is unreadable.</summary>
    Failed,

    /// <summary>Another process holds a lock or a lease. Only a job that can wait for minutes repeats the request.</summary>
    Locked,

    /// <summary>This copy is damaged or offline. Waiting does not help, but another copy may.</summary>
    Unusable,

    /// <summary>An operator must act: the credential is refused, or the container is missing, full or read-only.</summary>
    Misconfigured,
}
