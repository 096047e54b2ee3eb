using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register.Leading;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>One attempt to become the leader of a register: phase 1 of Paxos.</summary>
/// <param name="context">The register.</param>
/// <param name="beforePromises">Awaited between the reads and the promises; may be <see langword="null"/>.</param>
/// <remarks>
/// <para>
/// 1. Read all replicas, and wait for every one that responds in time (rule V2d): the first quorum may consist of a rolled-back store and lagging ones.
/// <see cref="Votes"/> then decides whether to continue the register, create it, or finish its creation.
/// </para>
/// <para>2. Choose a ballot above all promises that were read, above <see cref="KnownPromise"/>, and above the floor (rule B6).</para>
/// <para>
/// 3. Write the promise to each eligible replica, conditional on the version that was read. Wait for every one that responds in time, in case another leader
/// has committed since step 1 in a store that was then rolled back. Without any sign of another leader, a distant region is not awaited (model <c>replay</c>).
/// </para>
/// <para>4. Read again each replica on which the promise lost a race. Give up if it has accepted a higher ballot, or has any value during a creation.</para>
/// <para>
/// 5. Adopt the highest accepted value among all records seen. The promising quorum intersects every earlier accepting quorum, so that value is at least as new
/// as every chosen one.
/// </para>
/// <para>Steps 2 to 5 are skipped if step 1 shows that nobody has touched the register since a ballot in <see cref="Ballots"/> wrote it (rule T1).</para>
/// </remarks>
internal sealed class Acquisition(RegisterContext context, Func<Task>? beforePromises = null)
{
    /// <summary>Whether the caller accepts that an undecided register may lose its last value (rule V2e).</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>The promise that ended the previous leadership, or zero. The new ballot must exceed it, even if its replica is too slow for step 1.</summary>
    public Ballot KnownPromise { get; init; }

    /// <summary>Whether nothing indicates another proposer. Only true for the first attempt.</summary>
    public bool IsUncontested { get; set; }

    /// <summary>A finished read that the first attempt takes as its step 1.</summary>
    public AnswerCollector? EarlierReads { get; set; }

    /// <summary>The resting ballots of this process; <see langword="null"/> if the caller needs a new ballot.</summary>
    public RestingBallots? Ballots { get; init; }

    /// <summary>The error message if the last attempt failed because too few replicas responded; <see langword="null"/> if it lost a race.</summary>
    public string? QuorumFailure { get; private set; }

    /// <summary>Runs the five steps once.</summary>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The leadership; <see langword="null"/> if the attempt lost a race, or too few promises were answered.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded to the reads.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    public async Task<AcquiredLeadership?> TryAsync(CancellationToken cancellationToken)
    {
        var quorum = context.Regions.Quorum;
        var reads = EarlierReads
            ?? RegisterReads.Start(context, answers => new Votes(answers, quorum).Acquire != AcquireDecision.Wait, leadership: null, cancellationToken);
        var (isUncontested, isReadEarlier) = (IsUncontested, EarlierReads is not null);
        (IsUncontested, EarlierReads) = (false, null);
        var answers = await RegisterReads.WaitForAllAsync(context, reads, static region => region.Figures.Reads, cancellationToken);
        var decision = new Votes(answers, quorum).Acquire;
        var isLossAccepted = AcceptsLoss && decision is AcquireDecision.Corrupt;
        if (isLossAccepted)
            decision = new Votes(answers, quorum).AcquireAfterLoss;
        if (decision is AcquireDecision.Unavailable)
            throw new QuorumUnavailableException(RegisterReads.Describe(context, answers));
        if (decision is AcquireDecision.Corrupt)
            throw new CorruptReplicasException(RegisterReads.Describe(context, answers));

        var highest = Ballot.Max(context.Floor, answers.Select(answer => answer.Record?.Promised ?? Ballot.Zero).Append(KnownPromise).Max());
        if (Ballots?.Take(context.Name) is { } resting && IsUntouched(resting, highest, answers))
            return Resume(resting.Last, reads, answers) with { SentNothing = isReadEarlier };
        var proposer = new ProposerId(context.Ids.NextId());
        var ballot = isLossAccepted ? highest.NextAfterLoss(proposer) : highest.Next(proposer);
        if (beforePromises is not null)
            await beforePromises();
        if (await PromiseAsync(ballot, answers, decision, isUncontested && decision == AcquireDecision.Promise, cancellationToken) is not { } promises)
            return null;
        var changed = await RereadChangedAsync(promises.Snapshot(), cancellationToken);
        return changed.Any(record => decision != AcquireDecision.Promise || record.Accepted.Ballot > ballot)
            ? null
            : Lead(ballot, promises, reads, answers, isLossAccepted ? [.. changed, .. Remains(answers)] : changed, decision);
    }

    /// <summary>Has the adopted value accepted under the new ballot, unless it is known to be chosen.</summary>
    /// <remarks>An acquisition may return only a chosen value, because a value that only a minority holds could vanish after a caller has seen it.</remarks>
    /// <returns><see langword="false"/> if another proposer has taken over.</returns>
    public static async Task<bool> SettleAsync(AcquiredLeadership won, bool mustAccept)
    {
        if (won.Adopted is not { } adopted || (won.IsChosen && !mustAccept))
            return true;
        var leadership = won.Leadership;
        var (outcome, description) = await leadership.WriteAsync(adopted.Accepted.Version, adopted.WriteId, adopted.Payload);
        if (outcome == WriteOutcome.Chosen)
            return true;
        return leadership.IsFenced ? false : throw new QuorumUnavailableException(description);
    }

    // Rule T1: all N replicas must show the resting ballot's last write, because a silent region may be the only honest one that knows a higher ballot.
    private bool IsUntouched(RestingBallot resting, Ballot highest, ReplicaAnswer[] answers) =>
        resting.ConfigurationId == context.Regions.ConfigurationId
        && highest == resting.Last.Ballot
        && Array.TrueForAll(answers, answer => answer.Record?.Accepted == resting.Last);

    private AcquiredLeadership Resume(AcceptedAt last, AnswerCollector reads, ReplicaAnswer[] answers)
    {
        var leadership = new Leadership(context, last.Ballot, last, isCreating: false, [.. Enumerable.Range(0, answers.Length).Select(reads.AnswerOf)]);
        return new AcquiredLeadership(leadership, answers[0].Record, IsChosen: true);
    }

    private static IEnumerable<RegisterRecord> Remains(ReplicaAnswer[] answers) =>
        RegisterRemains.FindNewest(answers.Select(answer => answer.Record)) is { } newest ? [newest] : [];

    private async Task<AnswerCollector?> PromiseAsync(
        Ballot ballot, ReplicaAnswer[] answers, AcquireDecision decision, bool isUncontested, CancellationToken cancellationToken)
    {
        var promiser = new Promises(context, ballot);

        // The number of promises needed:
        // 1. Finish: all N (rule V2b). A replica that lost its record may have promised another proposer, and only a promise on that replica fences it.
        // 2. Create: a quorum without the stores that are being rebuilt (rule V3). Their promises do not replace those that they lost. If they counted, the
        //    last write of an earlier creation could land on a replica without a promise, and two first values would be acknowledged.
        // 3. Otherwise: a quorum.
        var needed = decision switch
        {
            AcquireDecision.Finish => answers.Length,
            AcquireDecision.Create => context.Regions.Quorum.Size + Votes.CountForgetful(answers),
            _ => context.Regions.Quorum.Size,
        };
        var promises = new AnswerCollector(
            answers.Length,
            index => MayRequestPromise(answers[index], decision)
                ? promiser.AskAsync(index, answers[index], cancellationToken)
                : Task.FromResult(ReplicaAnswer.Unavailable("was not contacted")),
            received => CountGranted(received) >= needed || CountRefused(received) > answers.Length - needed);
        var distant = isUncontested ? DistantRegions.Of(context.Regions) : [];
        var responses = await WaitForPromisesAsync(promises, distant, cancellationToken);

        // A promise that lost a race shows another proposer.
        if (distant.Length > 0 && Array.Exists(responses, static answer => answer.Kind == AnswerKind.Changed))
            responses = await WaitForPromisesAsync(promises, skipped: [], cancellationToken);
        if (CountGranted(responses) >= needed)
            return promises;

        QuorumFailure = CountUnavailable(responses) > answers.Length - needed ? RegisterReads.Describe(context, responses) : null;
        return null;
    }

    private Task<ReplicaAnswer[]> WaitForPromisesAsync(AnswerCollector promises, Region[] skipped, CancellationToken cancellationToken) =>
        RegisterReads.WaitForAllAsync(context, promises, region => skipped.Contains(region) ? null : region.Figures.Promises, cancellationToken);

    // Step 4. A replica that changed since it was read may now hold a chosen value, while the rest of that value's quorum lags or was rolled back.
    private async Task<List<RegisterRecord>> RereadChangedAsync(ReplicaAnswer[] responses, CancellationToken cancellationToken)
    {
        if (!Array.Exists(responses, static answer => answer.Kind == AnswerKind.Changed))
            return [];
        var regions = context.Regions;
        var reads = new AnswerCollector(
            responses.Length,
            index => responses[index].Kind == AnswerKind.Changed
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

        // Each lane starts from its replica's response to the promise, which may still be pending. If no promise was requested, it starts from the read.
        var firstAnswers = new Task<ReplicaAnswer>[granted.Length];
        for (var index = 0; index < granted.Length; index++)
            firstAnswers[index] = MayRequestPromise(answers[index], decision) ? promises.AnswerOf(index) : reads.AnswerOf(index);
        var leadership = new Leadership(context, ballot, adopted.Accepted, isCreating: decision != AcquireDecision.Promise, firstAnswers);
        return new AcquiredLeadership(leadership, adopted.IsBlank ? null : adopted, sameAccepted >= context.Regions.Quorum.Size);
    }

    private static bool MayRequestPromise(ReplicaAnswer answer, AcquireDecision decision) => answer.Kind switch
    {
        AnswerKind.Record => true,
        AnswerKind.Absent or AnswerKind.Blank or AnswerKind.Damaged => decision is AcquireDecision.Create or AcquireDecision.Finish,

        // An undecided replica prevents both Create and Finish (rule V2e), so Finish means here that the caller has accepted the loss.
        AnswerKind.Undecided => decision is AcquireDecision.Finish,
        _ => false,
    };

    private static int CountGranted(ReplicaAnswer[] answers) => answers.Count(answer => answer.Record is not null);

    private static int CountUnavailable(ReplicaAnswer[] answers) => answers.Count(answer => answer.Kind == AnswerKind.Unavailable);

    private static int CountRefused(ReplicaAnswer[] answers) =>
        answers.Count(answer => answer.Record is null && answer.Kind != AnswerKind.Pending);
}

/// <summary>The result of a successful acquisition.</summary>
/// <param name="Leadership">The leadership.</param>
/// <param name="Adopted">The record to continue from; <see langword="null"/> if no value was accepted.</param>
/// <param name="IsChosen">Whether a quorum is known to hold that record's value under the same ballot.</param>
internal sealed record AcquiredLeadership(Leadership Leadership, RegisterRecord? Adopted, bool IsChosen)
{
    /// <summary>Whether it rests on <see cref="Acquisition.EarlierReads"/> alone, so that the value is only as fresh as that read.</summary>
    public bool SentNothing { get; init; }
}
