using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register;

/// <summary>One replica's state of one register: the promise and the accepted value of a Paxos acceptor.</summary>
/// <param name="Name">The register; a record found under another register's key is damaged.</param>
/// <param name="ConfigurationId">The id of the voters under which its value, or its blank, was written (rule V4).</param>
/// <param name="Incarnation">The store's incarnation in which it was written.</param>
/// <param name="Promised">The replica accepts no proposal below this ballot.</param>
/// <param name="Accepted">The ballot and version of the last accepted value.</param>
/// <param name="WriteId">The id of the attempt that proposed the accepted value.</param>
/// <param name="Payload">The accepted value. In a blank it is empty, or the copy that an undecided blank keeps (<see cref="RegisterRemains"/>).</param>
internal sealed record RegisterRecord(
    RegisterName Name,
    long ConfigurationId,
    StoreIncarnation Incarnation,
    Ballot Promised,
    AcceptedAt Accepted,
    Guid WriteId,
    ReadOnlyMemory<byte> Payload)
{
    /// <summary>The longest payload, in bytes: the ledger's head is at most 64 KiB, other registers may use up to 1 MiB.</summary>
    public const int MaximumPayloadLength = 1024 * 1024;

    /// <summary>Whether this blank replaces a lost record that could not be determined. It does not prove absence (rule V2e).</summary>
    public bool IsUndecided { get; init; }

    /// <summary>Whether the record has only a promise, and no accepted value.</summary>
    public bool IsBlank => Accepted == AcceptedAt.Nothing;

    /// <summary>The accepted value; <see langword="null"/> for a blank.</summary>
    public RegisterValue? Value => IsBlank ? null : new RegisterValue(Accepted.Version, WriteId, Payload);
}

/// <summary>The defect of the bytes under a register's key, which prevents them from being a vote (rules V1 and V1a).</summary>
internal enum RecordDamage
{
    /// <summary>The record is intact.</summary>
    None,

    /// <summary>The bytes are too short, another kind of blob, or inconsistent.</summary>
    NotARecord,

    /// <summary>The checksum does not match the bytes.</summary>
    Checksum,

    /// <summary>An intact record of another register.</summary>
    WrongName,

    /// <summary>A required seal (MAC) is missing, or the seal is wrong: the writer lacked the integrity key.</summary>
    Seal,

    /// <summary>It is sealed with a key that this process does not have.</summary>
    UnknownKey,

    /// <summary>A newer software version wrote the record, and marked it as unreadable for older ones.</summary>
    TooNew,
}
