namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Decides from the replicas' responses what a read or an acquisition may do (rules V2 to V2e and V3). Pure.</summary>
/// <param name="answers">One response for each configured replica, including those that are pending.</param>
/// <param name="quorum">The quorum of the N configured replicas.</param>
internal readonly struct Votes(ReadOnlySpan<ReplicaAnswer> answers, Quorum quorum)
{
    private readonly int _records = Count(answers, AnswerKind.Record);
    private readonly int _holes = Count(answers, AnswerKind.Absent) + Count(answers, AnswerKind.Blank);
    private readonly int _holesInRebuild = CountForgetful(answers);
    private readonly int _damaged = Count(answers, AnswerKind.Damaged);
    private readonly int _undecided = Count(answers, AnswerKind.Undecided);
    private readonly int _readableByOthers = CountReadableByOthers(answers);
    private readonly int _pending = Count(answers, AnswerKind.Pending);
    private readonly int _unavailable = Count(answers, AnswerKind.Unavailable);
    private readonly bool _agreed = HasAgreedQuorum(answers, quorum);

    /// <summary>The result of a read. Without an agreeing quorum, it follows from <see cref="Acquire"/>.</summary>
    public ReadDecision Read
    {
        get
        {
            if (_agreed)
                return ReadDecision.Chosen;
            if (_pending > 0)
                return ReadDecision.Wait;
            return Acquire switch
            {
                AcquireDecision.Promise or AcquireDecision.Finish => ReadDecision.Settle,
                AcquireDecision.Create => ReadDecision.Nothing,
                AcquireDecision.Unavailable => ReadDecision.Unavailable,
                _ => ReadDecision.Corrupt,
            };
        }
    }

    /// <summary>The way to acquire the register. The first case that applies decides:</summary>
    /// <remarks>
    /// <para>1. A quorum has records: Promise.</para>
    /// <para>2. A response is pending: Wait. It might be a record, which absence never outvotes (rule V2).</para>
    /// <para>3. All reachable replicas are holes, and at least a quorum of them are in stores that are not being rebuilt: Create (rules V2a and V3).</para>
    /// <para>
    /// 4. All N replicas are records, holes or damaged, and <c>damaged + holes in a rebuild</c> is at most <c>N - quorum</c>: Finish, or Create if there is no
    /// record (rule V2b). The quorum of any chosen value then includes a replica that is neither damaged nor being rebuilt.
    /// </para>
    /// <para>
    /// 5. Otherwise a chosen value might be missed: Unavailable if a replica is unreachable, or else Corrupt. An undecided or foreign replica excludes cases 3
    /// and 4 (rule V2e).
    /// </para>
    /// </remarks>
    public AcquireDecision Acquire
    {
        get
        {
            if (_records >= quorum.Size)
                return AcquireDecision.Promise;
            if (_pending > 0)
                return AcquireDecision.Wait;

            // Case 3.
            if (_records == 0 && _holes - _holesInRebuild >= quorum.Size && _holes + _unavailable == quorum.Replicas)
                return AcquireDecision.Create;

            // Case 4.
            if (_damaged + _holesInRebuild <= quorum.Tolerated && _records + _holes + _damaged == quorum.Replicas)
                return _records > 0 ? AcquireDecision.Finish : AcquireDecision.Create;
            return _unavailable > 0 ? AcquireDecision.Unavailable : AcquireDecision.Corrupt;
        }
    }

    /// <summary>
    /// Like <see cref="Acquire"/>, for a caller that accepts data loss: if all N replicas responded and none is foreign, the remaining records decide.
    /// </summary>
    /// <remarks>
    /// Records that this process cannot read in several regions are not lost: the process lacks a key or is too old. The result then stays Corrupt.
    /// </remarks>
    public AcquireDecision AcquireAfterLoss =>
        Acquire == AcquireDecision.Corrupt && _readableByOthers <= 1 && _records + _holes + _damaged + _undecided == quorum.Replicas
            ? AcquireDecision.Finish
            : Acquire;

    /// <summary>Whether a quorum of records has accepted the same ballot and version.</summary>
    private static bool HasAgreedQuorum(ReadOnlySpan<ReplicaAnswer> answers, Quorum quorum)
    {
        foreach (var candidate in answers)
        {
            if (candidate.Kind != AnswerKind.Record)
                continue;
            var same = 0;
            foreach (var answer in answers)
                same += answer.Kind == AnswerKind.Record && answer.Record!.Accepted == candidate.Record!.Accepted ? 1 : 0;
            if (same >= quorum.Size)
                return true;
        }

        return false;
    }

    /// <summary>Counts the holes in stores that are being rebuilt.</summary>
    public static int CountForgetful(ReadOnlySpan<ReplicaAnswer> answers)
    {
        var count = 0;
        foreach (var answer in answers)
            count += answer is { IsForgetful: true, Kind: AnswerKind.Absent or AnswerKind.Blank } ? 1 : 0;
        return count;
    }

    private static int CountReadableByOthers(ReadOnlySpan<ReplicaAnswer> answers)
    {
        var count = 0;
        foreach (var answer in answers)
            count += answer.IsForOthers ? 1 : 0;
        return count;
    }

    private static int Count(ReadOnlySpan<ReplicaAnswer> answers, AnswerKind kind)
    {
        var count = 0;
        foreach (var answer in answers)
            count += answer.Kind == kind ? 1 : 0;
        return count;
    }
}

/// <summary>What a read may conclude from the responses.</summary>
internal enum ReadDecision
{
    /// <summary>A pending response may change the decision.</summary>
    Wait,

    /// <summary>A quorum has accepted the same value, so that value is chosen.</summary>
    Chosen,

    /// <summary>No value was ever chosen.</summary>
    Nothing,

    /// <summary>Values exist, but no quorum agrees on one. The reader must acquire the register and have a value accepted before it returns.</summary>
    Settle,

    /// <summary>Too few replicas responded.</summary>
    Unavailable,

    /// <summary>Enough replicas responded, but too few can be trusted.</summary>
    Corrupt,
}

/// <summary>How leadership can be acquired, given the responses.</summary>
internal enum AcquireDecision
{
    /// <summary>A pending response may change the decision.</summary>
    Wait,

    /// <summary>A quorum has records: request promises from those replicas.</summary>
    Promise,

    /// <summary>No replica has a value: promise by writing blanks (rule V2a).</summary>
    Create,

    /// <summary>All N replicas responded, and fewer than a quorum have a record: request promises from all N (rule V2b).</summary>
    Finish,

    /// <summary>Too few replicas responded.</summary>
    Unavailable,

    /// <summary>Enough replicas responded, but too few can be trusted.</summary>
    Corrupt,
}
