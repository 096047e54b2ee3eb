using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>What one leadership knows about one replica. The default value describes a replica that has not been read.</summary>
/// <param name="Content">What the replica held when it was last seen. It determines the meaning of the other fields.</param>
/// <param name="IsKnown">
/// Whether the next write may use <paramref name="Token"/>. It is false before the first read, and after a lost race or a missing response; the replica is then
/// read first, and the other fields keep their last values.
/// </param>
/// <param name="Token">
/// The version for the next conditional write. For a record, it is from the last read or accepted write; for a blank, from the promise. For a hole, it is that
/// of the blank or damaged blob, or <see langword="null"/> if no blob exists and a blank must be written first.
/// </param>
/// <param name="Promised">
/// The highest promise seen in the replica's record, or zero if none was seen since the last hole. A record with a lower promise was rolled back.
/// </param>
/// <param name="Accepted">The highest accepted value seen, used like <paramref name="Promised"/>.</param>
/// <param name="HoleObservedAt">For a hole: <see cref="Leadership.StartedIndex"/> when it was seen, or when its blank was written (rule B4).</param>
/// <param name="ReportedHole">For a hole: the target that could not be delivered. The lane is idle until there is another, or the hole may be filled.</param>
/// <param name="UnsureIndex">
/// The index of the last write that was sent and may have landed. If a retry of that write loses a race, the replica may still have stored it (rule B2).
/// </param>
internal readonly record struct ReplicaView(
    ReplicaContent Content, bool IsKnown, BlobVersion? Token, Ballot Promised, AcceptedAt Accepted,
    int HoleObservedAt, LaneTarget? ReportedHole, int UnsureIndex)
{
    /// <summary>The view after a record was read or written.</summary>
    public ReplicaView OfRecord(BlobVersion token, Ballot promised, AcceptedAt accepted) =>
        this with { Content = ReplicaContent.Record, IsKnown = true, Token = token, Promised = promised, Accepted = accepted };

    /// <summary>The view after this leadership's creation wrote a blank as its promise.</summary>
    public ReplicaView OfBlank(BlobVersion? token) => this with { Content = ReplicaContent.Blank, IsKnown = true, Token = token };

    /// <summary>The view after a hole was found. It discards the promise and value that were seen before.</summary>
    public ReplicaView OfHole(BlobVersion? token, int observedAt) =>
        this with
        {
            Content = ReplicaContent.Hole,
            IsKnown = true,
            Token = token,
            Promised = Ballot.Zero,
            Accepted = AcceptedAt.Nothing,
            HoleObservedAt = observedAt
        };
}

/// <summary>What a replica held when it was last seen.</summary>
internal enum ReplicaContent
{
    /// <summary>The replica has not been read yet.</summary>
    Unseen,

    /// <summary>A record.</summary>
    Record,

    /// <summary>The blank that this leadership wrote while creating the register. It may be overwritten at once.</summary>
    Blank,

    /// <summary>No usable record, although the replica may have had one (rule B4).</summary>
    Hole,
}
