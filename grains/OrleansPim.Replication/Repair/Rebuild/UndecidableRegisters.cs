using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Determines whether a rebuild may mark a register undecided (rule V2e), or must try it again.</summary>
/// <param name="target">The region that is being rebuilt.</param>
/// <param name="regions">All regions, including that one.</param>
/// <param name="context">The clock.</param>
/// <remarks>
/// Both results are safe. A needless mark costs availability: it rules out V2b, so a register without a quorum of records then needs an operator. A missing
/// mark costs redundancy, because the rebuild cannot finish. This type is thread-safe.
/// </remarks>
internal sealed class UndecidableRegisters(Region target, RegionSet regions, RepairContext context)
{
    /// <summary>The longest total time that one rebuild waits for regions whose responses would make a register decidable.</summary>
    public static readonly TimeSpan MaximumWait = TimeSpan.FromMinutes(5);

    private readonly Region[] _others = [.. regions.Regions.Where(region => region != target)];
    private readonly AsyncLock _pauseLock = new();
    private volatile int _pauses;

    /// <summary>Reads the other replicas of a register that could not be repaired.</summary>
    /// <param name="name">The register.</param>
    /// <param name="isRetry">Whether the repair has failed twice. Readable replicas then prove nothing, because a region may refuse writes.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Their responses if the register may be marked; <see langword="null"/> if the repair must be tried again.</returns>
    public async Task<ReplicaAnswer[]?> ConfirmAsync(RegisterName name, bool isRetry, CancellationToken cancellationToken)
    {
        if (BlobCatalog.MethodOf(name.Key) != RepairMethod.Register)
            return null;
        for (var hasPaused = false; ; hasPaused = true)
        {
            // Counted before the reads, so that a mark rests on responses from after the last pause.
            var pauses = _pauses;
            var answers = await Task.WhenAll(_others.Select(
                region => ReplicaReader.ReadAsync(region, name, regions.ConfigurationId, context.Clock, cancellationToken)));

            // Records that this process cannot read in several regions are not damaged: the process lacks a key or is too old.
            if (!IsDefective(answers) || answers.Count(answer => answer.IsForOthers) > 1)
                return null;

            // The replicas suffice now. Mark the register only if its repair failed twice despite a quorum of records, and no outage (a pause) explains that.
            if (IsDecidable(answers))
                return isRetry && !hasPaused && Decide(answers) == AcquireDecision.Promise ? answers : null;
            var expected = answers.Zip(_others, ExpectedResponse).ToArray();
            if (!IsDecidable(expected) || pauses * context.Clock.ReplicaTimeout >= MaximumWait)
                return answers;
            await PauseAsync(pauses, cancellationToken);
        }
    }

    // Concurrent registers share one pause, so that they do not use up the limit sooner.
    private async Task PauseAsync(int pausesBefore, CancellationToken cancellationToken)
    {
        await _pauseLock.TakeAsync(cancellationToken);
        try
        {
            if (_pauses != pausesBefore)
                return;
            await context.Clock.DelayAsync(context.Clock.ReplicaTimeout, cancellationToken);
            _pauses = pausesBefore + 1;
        }
        finally
        {
            _pauseLock.Release();
        }
    }

    // Whether the cause is in this register's replicas. Other causes, such as an outage, affect all registers.
    private bool IsDefective(ReplicaAnswer[] answers)
    {
        var trusted = answers.Where((_, index) => !_others[index].Standing.IsForgetful).ToList();
        return trusted.Exists(static answer => answer.Kind is AnswerKind.Damaged or AnswerKind.Foreign or AnswerKind.Undecided || answer.IsUnreadable)
            || AwaitsRehydrationOrKey(trusted);
    }

    // Only if the others will be a quorum of records once readable: with fewer, the undecided mark would need an operator to accept a loss.
    private bool AwaitsRehydrationOrKey(List<ReplicaAnswer> answers) =>
        answers.Exists(static answer => answer.IsArchived || answer.IsKeyOutsideRing)
        && answers.Count(static answer => answer.IsArchived || answer.IsKeyOutsideRing || answer.Kind == AnswerKind.Record) >= regions.Quorum.Size;

    private bool IsDecidable(ReplicaAnswer[] others) => Decide(others) is AcquireDecision.Promise or AcquireDecision.Finish or AcquireDecision.Create;

    // The target counts as one more damaged replica.
    private AcquireDecision Decide(ReplicaAnswer[] others) =>
        new Votes([.. others, new ReplicaAnswer(AnswerKind.Damaged, null, null, "is being rebuilt")], regions.Quorum).Acquire;

    // An unreachable region is expected to respond again, at worst without a record. Then the register needs all N responses (rule V2b).
    private static ReplicaAnswer ExpectedResponse(ReplicaAnswer answer, Region region) =>
        answer is { Kind: AnswerKind.Unavailable, IsArchived: false, IsUnreadable: false, IsKeyOutsideRing: false }
        && region.Standing is { IsQuarantined: false, IsOutside: false }
            ? ReplicaAnswer.Absent with { IsForgetful = region.Standing.IsForgetful }
            : answer;
}
