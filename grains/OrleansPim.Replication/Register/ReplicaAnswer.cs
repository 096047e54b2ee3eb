using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>The response of one replica of a register.</summary>
/// <param name="Kind">The kind of response, which determines the fields that are set.</param>
/// <param name="Record">The record, for <see cref="AnswerKind.Record"/>, <see cref="AnswerKind.Blank"/> and <see cref="AnswerKind.Undecided"/>.</param>
/// <param name="Version">The version token for the next conditional write; <see langword="null"/> if no blob exists.</param>
/// <param name="Failure">The reason why the response is not a vote, for error messages.</param>
internal sealed record ReplicaAnswer(AnswerKind Kind, RegisterRecord? Record, BlobVersion? Version, string Failure)
{
    /// <summary>Whether the store is being rebuilt, so that a hole in it proves nothing (rule V3).</summary>
    public bool IsForgetful { get; init; }

    /// <summary>Whether another process might be able to read the record, because it has a newer software version or another integrity key.</summary>
    public bool IsForOthers { get; init; }

    /// <summary>Whether the store is working, and is unavailable only because this record is in an offline tier.</summary>
    public bool IsArchived { get; init; }

    /// <summary>Whether the store is working, and is unavailable only because a recreated key ring lacks the key of this record.</summary>
    public bool IsKeyOutsideRing { get; init; }

    /// <summary>Whether the store is working, and is unavailable only because it cannot return this record, which has <see cref="Version"/>.</summary>
    /// <remarks>
    /// The record may be intact, so decisions treat the replica as silent. A lane treats it as a hole: overwriting it under rule B4 is the same as if it had
    /// been damaged just before that write.
    /// </remarks>
    public bool IsUnreadable => Kind == AnswerKind.Unavailable && Version is not null;

    /// <summary>The configuration id in the record or the marker, if it is above the reader's (rule V4); otherwise 0.</summary>
    public long LaterConfigurationId { get; init; }

    public static ReplicaAnswer Pending { get; } = new(AnswerKind.Pending, null, null, "has not responded");

    public static ReplicaAnswer Absent { get; } = new(AnswerKind.Absent, null, null, "has no record");

    public static ReplicaAnswer Changed { get; } = new(AnswerKind.Changed, null, null, "was written by another proposer");

    public static ReplicaAnswer Of(RegisterRecord record, BlobVersion version) => record switch
    {
        { IsUndecided: true } => new(AnswerKind.Undecided, record, version, "was rebuilt while the register's value could not be determined"),
        { IsBlank: true } => new(AnswerKind.Blank, record, version, "has a blank record"),
        _ => new(AnswerKind.Record, record, version, string.Empty),
    };

    public static ReplicaAnswer Unavailable(string failure) => new(AnswerKind.Unavailable, null, null, failure);
}

/// <summary>The kinds of <see cref="ReplicaAnswer"/>.</summary>
internal enum AnswerKind
{
    /// <summary>The replica has not responded yet.</summary>
    Pending,

    /// <summary>A valid record with an accepted value: a vote (rule V1).</summary>
    Record,

    /// <summary>
    /// A valid record with only a promise. A must-not-exist write creates it and may arrive at any time, so it is a hole and not a vote (rule V2a).
    /// </summary>
    Blank,

    /// <summary>The store works, has the right marker, and has no blob under the key. This never outvotes a record (rule V2).</summary>
    Absent,

    /// <summary>A blob that no process can count as a vote. It is overwritten once the chosen value is known.</summary>
    Damaged,

    /// <summary>
    /// An intact record of a later configuration, another incarnation or a newer version. It is not a vote here, but may be one for a better informed process,
    /// so it is never overwritten.
    /// </summary>
    Foreign,

    /// <summary>
    /// A rebuild could not determine the record that the store had lost (rule V2e). This is neither a vote nor an absence. Only a quorum of records, or an
    /// operator, decides the register; the replica is then filled like any hole.
    /// </summary>
    Undecided,

    /// <summary>The store did not respond, or has no vote.</summary>
    Unavailable,

    /// <summary>Another proposer wrote the replica between this proposer's read and its write. It must be read again.</summary>
    Changed,
}
