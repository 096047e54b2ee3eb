using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register.Leading;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>One attempt to become the leader of a register.</summary>
/// <param name="context">The register.</param>
/// <param name="beforePromises">Waited for once all is known that promises are asked under; <see langword="null"/> for nothing.</param>
/// <remarks>
/// A quorum decides, but whoever answers is heard before (rule V2d): of the quorum one store may have been put back in time, and the others may lag.
/// </remarks>
internal sealed class Acquisition(RegisterContext context, Func<Task>? beforePromises = null)
{
    /// <summary>Whether a person has given up what cannot be told any more.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>That the last attempt failed for want of answers, described; <see langword="null"/> if it lost a race.</summary>
    public string? Unanswered { get; private set; }

    /// <summary>Reads, promises, and adopts the highest accepted value of the promising quorum.</summary>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The leadership; <see langword="null"/> if the race was lost, or promises were not answered.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas answer.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    public async Task<AcquiredLeadership?> TryAsync(CancellationToken cancellationToken)
    {
        var quorum = context.Regions.Quorum;
        var reads = RegisterReads.Start(context, answers => new Votes(answers, quorum).Acquire != AcquireDecision.Wait, cancellationToken);
        var answers = await RegisterReads.WaitForAllAsync(context, reads, static region => region.Figures.Reads, cancellationToken);
        var decision = new Votes(answers, quorum).Acquire;
        var isLossAccepted = AcceptsLoss && decision is AcquireDecision.Corrupt;
        if (isLossAccepted)
            decision = new Votes(answers, quorum).AcquireAfterLoss;
        if (decision is AcquireDecision.Unavailable)
            throw new QuorumUnavailableException(RegisterReads.Describe(context, answers));
        if (decision is AcquireDecision.Corrupt)
            throw new CorruptReplicasException(RegisterReads.Describe(context, answers));

        var highest = Ballot.Max(context.Floor, answers.Max(answer => answer.Record?.Promised ?? Ballot.Zero));
        var proposer = new ProposerId(context.Ids.NextId());
        var ballot = isLossAccepted ? highest.NextAfterLoss(proposer) : highest.Next(proposer);
        if (beforePromises is not null)
            await beforePromises();
        if (await PromiseAsync(ballot, answers, decision, cancellationToken) is not { } promises)
            return null;
        var changed = await LookAgainAsync(promises.Snapshot(), cancellationToken);
        return changed.Any(record => decision != AcquireDecision.Promise || record.Accepted.Ballot > ballot)
            ? null
            : Lead(ballot, promises, reads, answers, isLossAccepted ? [.. changed, .. Remains(answers)] : changed, decision);
    }

    private static IEnumerable<RegisterRecord> Remains(ReplicaAnswer[] answers) =>
        RegisterRemains.FindNewest(answers.Select(answer => answer.Record)) is { } left ? [left] : [];

    private async Task<AnswerCollector?> PromiseAsync(
        Ballot ballot, ReplicaAnswer[] answers, AcquireDecision decision, CancellationToken cancellationToken)
    {
        var asker = new Promises(context, ballot);

        // Rule V2b rests on replicas that remember nothing, so nothing else may happen to any of them meanwhile: a promise that
        // another proposer got from one that forgot it would not be noticed, unless that one's record is fenced here. What a store that is
        // rebuilt promises replaces nothing that it forgot (V3): a quorum has to promise without it, or the last write of a creation that
        // it took part in lands where nobody promised, and is acknowledged beside another.
        var needed = decision switch
        {
            AcquireDecision.Finish => answers.Length,
            AcquireDecision.Create => context.Regions.Quorum.Size + Votes.CountForgetful(answers),
            _ => context.Regions.Quorum.Size,
        };
        var promises = new AnswerCollector(
            answers.Length,
            index => MayAsk(answers[index], decision)
                ? asker.AskAsync(index, answers[index], cancellationToken)
                : Task.FromResult(ReplicaAnswer.Unavailable("was not contacted")),
            given => Granted(given) >= needed || Refused(given) > answers.Length - needed);
        var said = await RegisterReads.WaitForAllAsync(context, promises, static region => region.Figures.Promises, cancellationToken);
        if (Granted(said) >= needed)
            return promises;

        Unanswered = Unavailable(said) > answers.Length - needed ? RegisterReads.Describe(context, said) : null;
        return null;
    }

    // Who promised nothing because somebody wrote there since it was read may hold what a quorum took, of which the rest lags or lies.
    private async Task<List<RegisterRecord>> LookAgainAsync(ReplicaAnswer[] said, CancellationToken cancellationToken)
    {
        if (!Array.Exists(said, static answer => answer.Kind == AnswerKind.Changed))
            return [];
        var regions = context.Regions;
        var reads = new AnswerCollector(
            said.Length,
            index => said[index].Kind == AnswerKind.Changed
                ? ReplicaReader.ReadAsync(regions.Regions[index], context.Name, regions.ConfigurationId, context.Clock, cancellationToken)
                : Task.FromResult(ReplicaAnswer.Absent),
            static answers => true);
        var answers = await RegisterReads.WaitForAllAsync(context, reads, static region => region.Figures.Reads, cancellationToken);
        return [.. answers.Where(answer => answer.Kind == AnswerKind.Record).Select(answer => answer.Record!)];
    }

    private AcquiredLeadership Lead(
        Ballot ballot, AnswerCollector promises, AnswerCollector reads, ReplicaAnswer[] answers, List<RegisterRecord> changed, AcquireDecision decision)
    {
        var granted = promises.Snapshot();
        var adopted = granted.Concat(answers).Select(answer => answer.Record).Concat(changed).OfType<RegisterRecord>().MaxBy(record => record.Accepted)!;
        var sameAccepted = granted.Count(answer => answer.Record?.Accepted == adopted.Accepted);
        if (decision == AcquireDecision.Finish && adopted.Accepted.Version > 1)
            RegisterLog.RecoveredFromMinority(context.Logger, context.Name, adopted.Accepted.Version);

        // A replica that was asked is known by its promise, now or soon; one that was not, by the read that came too late.
        var firstAnswers = new Task<ReplicaAnswer>[granted.Length];
        for (var index = 0; index < granted.Length; index++)
            firstAnswers[index] = MayAsk(answers[index], decision) ? promises.AnswerOf(index) : reads.AnswerOf(index);
        var leadership = new Leadership(context, ballot, adopted.Accepted, isMaking: decision != AcquireDecision.Promise, firstAnswers);
        return new AcquiredLeadership(leadership, adopted.IsBlank ? null : adopted, sameAccepted >= context.Regions.Quorum.Size);
    }

    private static bool MayAsk(ReplicaAnswer answer, AcquireDecision decision) => answer.Kind switch
    {
        AnswerKind.Record => true,
        AnswerKind.Absent or AnswerKind.Blank or AnswerKind.Damaged => decision is AcquireDecision.Create or AcquireDecision.Finish,

        // Beside it nobody creates or finishes anything, but for a person who has given it up.
        AnswerKind.Undecided => decision is AcquireDecision.Finish,
        _ => false,
    };

    private static int Granted(ReplicaAnswer[] answers) => answers.Count(answer => answer.Record is not null);

    private static int Unavailable(ReplicaAnswer[] answers) => answers.Count(answer => answer.Kind == AnswerKind.Unavailable);

    private static int Refused(ReplicaAnswer[] answers) =>
        answers.Count(answer => answer.Record is null && answer.Kind != AnswerKind.Pending);
}

/// <summary>A leadership just won.</summary>
/// <param name="Leadership">The leadership.</param>
/// <param name="Adopted">The record to continue from; <see langword="null"/> if nothing was ever accepted.</param>
/// <param name="IsChosen">Whether a quorum is known to hold it as it is.</param>
internal sealed record AcquiredLeadership(Leadership Leadership, RegisterRecord? Adopted, bool IsChosen);
