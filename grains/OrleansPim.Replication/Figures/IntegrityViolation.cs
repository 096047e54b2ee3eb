namespace OrleansPim.Replication.Figures;

/// <summary>Specifies the kind of inconsistency found in stored data. Such data is never served.</summary>
public enum IntegrityViolation
{
    /// <summary>A register record does not match its checksum.</summary>
    Record,

    /// <summary>An immutable blob does not match the hash in its name.</summary>
    Blob,

    /// <summary>A store was rolled back.</summary>
    Rollback,

    /// <summary>A ledger is unreadable although a quorum responded, because a blob that it references has no intact copy, or contradicts it.</summary>
    Ledger,

    /// <summary>An independent check disagreed with a response or an entry, which was withheld. The cause is a bug in the running version.</summary>
    Response,
}
