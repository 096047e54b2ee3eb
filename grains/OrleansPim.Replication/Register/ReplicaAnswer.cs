using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>What one replica said of one register.</summary>
/// <param name="Kind">What kind of answer it is; the other parts are there only where the kind has them.</param>
/// <param name="Record">The record, for <see cref="AnswerKind.Record"/>, <see cref="AnswerKind.Blank"/> and <see cref="AnswerKind.Undecided"/>.</param>
/// <param name="Version">The token to write under; <see langword="null"/> when nothing lies there.</param>
/// <param name="Failure">What is wrong, for people.</param>
internal sealed record ReplicaAnswer(AnswerKind Kind, RegisterRecord? Record, BlobVersion? Version, string Failure)
{
    /// <summary>Whether the store is being rebuilt: that it holds nothing is no news.</summary>
    public bool IsForgetful { get; init; }

    /// <summary>Whether others may read what is no vote here: a process of a newer release, or one that has another record key.</summary>
    public bool IsForOthers { get; init; }

    /// <summary>Whether the store is working, and is unavailable only because this record is in an offline tier.</summary>
    public bool IsArchived { get; init; }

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

/// <summary>What one replica said of one register.</summary>
internal enum AnswerKind
{
    /// <summary>It has not answered yet.</summary>
    Pending,

    /// <summary>A good record that has accepted a value: a vote (rule V1).</summary>
    Record,

    /// <summary>
    /// A good record that only promises. It is what a must-not-exist write leaves behind, and such a write may land at any time:
    /// so it is a hole that knows a promise, and no vote.
    /// </summary>
    Blank,

    /// <summary>The store works, is the right one, and holds nothing under this key. Never outvotes a record (rule V2).</summary>
    Absent,

    /// <summary>Bytes that nobody can take for a vote: a fault to repair, once it is known what belongs there.</summary>
    Damaged,

    /// <summary>
    /// A whole record of another configuration, incarnation or newer release. No vote for us, but perhaps one for somebody
    /// who knows more: never overwritten.
    /// </summary>
    Foreign,

    /// <summary>
    /// The store held a record once, lost it, and nobody could tell what it was (rule V2e). Neither a vote nor an absence: only a quorum of records decides beside
    /// it, or a person. Filled as any hole then.
    /// </summary>
    Undecided,

    /// <summary>No answer, or a store without a vote.</summary>
    Unavailable,

    /// <summary>It was written by somebody else between our reading and our writing: read again.</summary>
    Changed,
}
