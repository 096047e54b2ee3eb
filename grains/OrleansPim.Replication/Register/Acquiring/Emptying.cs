using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Overwrites an undecided register with the empty value. Only for a register that may become empty at any time.</summary>
/// <remarks>
/// An acquisition after a loss has the newest remaining value chosen first, and its promises alone let others finish that. Here the promise carries the empty
/// value, under a ballot far above all others. So every later decision that counts such a replica continues from the empty value, or from a later one.
/// </remarks>
internal static class Emptying
{
    /// <summary>Sends the value to all replicas once. Only a read shows whether that was enough.</summary>
    /// <exception cref="ReplicationException">A replica is silent, or may be readable for another process. Nothing was written.</exception>
    public static async Task<ReplicaAnswer[]> RunAsync(RegisterContext context, CancellationToken cancellationToken)
    {
        var quorum = context.Regions.Quorum;
        var reads = RegisterReads.Start(context, static answers => !Array.Exists(answers, IsPending), leadership: null, cancellationToken);
        var answers = await reads.WaitAsync();
        if (new Votes(answers, quorum).AcquireAfterLoss is AcquireDecision.Unavailable or AcquireDecision.Corrupt)
            throw new QuorumUnavailableException(RegisterReads.Describe(context, answers));

        var highest = Ballot.Max(context.Floor, answers.Max(answer => answer.Record?.Promised ?? Ballot.Zero));
        var ballot = highest.NextAfterLoss(new ProposerId(context.Ids.NextId()));
        var writer = new Promises(context, ballot) { Seed = new RegisterValue(Version: 1, context.Ids.NextId(), default) };
        return await Task.WhenAll(answers.Select(WriteAsync));

        async Task<ReplicaAnswer> WriteAsync(ReplicaAnswer answer, int index)
        {
            // A must-not-exist write never carries a value (rule B4).
            if (answer.Kind == AnswerKind.Absent)
                answer = await new Promises(context, ballot).AskAsync(index, answer, cancellationToken);
            return answer.Kind is AnswerKind.Record or AnswerKind.Blank or AnswerKind.Damaged or AnswerKind.Undecided
                ? await writer.AskAsync(index, answer with { Record = null }, cancellationToken)
                : answer;
        }
    }

    private static bool IsPending(ReplicaAnswer answer) => answer.Kind == AnswerKind.Pending;
}
