namespace OrleansPim.Replication.Errors;

/// <summary>The exception that is thrown when enough replicas responded, but too few of them have a trustworthy record. Stop and alert an operator.</summary>
/// <param name="message">A description of what was required, what succeeded, and how each region failed.</param>
/// <param name="innerException">The exception that caused this one.</param>
public sealed class CorruptReplicasException(string message, Exception? innerException = null) : ReplicationException(message, innerException)
{
    /// <summary>Gets a value indicating whether the data was written by a newer software version, in which case nothing is lost.</summary>
    public bool IsTooNew { get; init; }

    /// <summary>Whether a region has a copy that it cannot return now, and that may be intact.</summary>
    internal bool MayBeIntact { get; init; }

    /// <summary>Whether intact blobs gave a state that differs from the one that was written. Only a bug causes that.</summary>
    internal bool IsContradiction { get; init; }
}
