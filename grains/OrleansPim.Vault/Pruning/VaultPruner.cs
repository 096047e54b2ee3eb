using OrleansPim.Replication.Errors;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes the packs, key files and caches that no restore within the retention needs. It is the only code that deletes backups.</summary>
/// <remarks>
/// <para><b>Invariant.</b> At every instant, the packs and keys restore each moment since the horizon that they restored before the pruning.</para>
/// <para>
/// <b>Steps.</b> The rules P1 to P8 are in ARCHITECTURE.md. <see cref="PackSurvey"/> finds the old packs (P1). <see cref="SheetExpiry"/> chooses the key
/// files (P6). <see cref="PackPlan"/> chooses the <i>going</i> packs and their order (P4). For one range of subscribers at a time,
/// <see cref="RangePlanner"/> computes what replaces those packs (P2), and <see cref="PlanCheck"/> checks it. <see cref="PackReplacement"/> writes it, reads
/// it back, and finally names the packs (P3). Only then does this class delete, through a <see cref="DeletionGuard"/> that checks the result (P8). A dry run
/// computes the same plans, and checks nothing. After the first plan, the set of going packs only shrinks.
/// </para>
/// <para>
/// <b>Assumptions.</b> A1. Files never change, and a file that was read back is durable. A2. A listing ascends by name, and omits no file that exists
/// throughout. A3. A pack is dated after its entries, and the clocks agree within the limits of <see cref="PruningClock"/>.
/// </para>
/// <para><b>Proof.</b> Let x be a piece of subscriber s in a deleted pack, and m a moment since the horizon.</para>
/// <list type="bullet">
/// <item>
/// Case 1: x has entries or a state of the history that is valid at the horizon. By P2 a pack that stays has a state S that includes x, and by P1 and A3
/// S is not later than m. A restore of m begins with S or a later state, and never reads x.
/// </item>
/// <item>
/// Case 2: x is a chunk. The state at m follows from S by later entries, so S or one of those entries names each chunk of it. By P2 each such chunk has
/// a copy that stays.
/// </item>
/// <item>Case 3: an end, or an acceptance from before the horizon, overrules x. No restore of m reads x.</item>
/// <item>
/// Case 4: x is that end or acceptance. By P4 the pieces that x overrules are gone. An end is written again, and an acceptance is a state, so case 1
/// covers it.
/// </item>
/// <item>Case 5: x is a fork that is not accepted, or the history of s has a gap, damage or an ignored end. By P2 its pack is not deleted.</item>
/// <item>
/// Case 6: a backup adds a pack meanwhile. Its entries continue the history, so case 1 holds. If it ends s or accepts a fork, it must sort after S, which
/// would undo it otherwise: <see cref="PackReplacement"/> dates S before the listing, and stops if such a pack sorts earlier. If it names a chunk that
/// this pruning gives up, the regions have that chunk, and the vault process copies it again (P5).
/// </item>
/// <item>
/// Case 7: a second pruner deletes the pack with S or with a chunk's copy. That pruner keeps P2 too, and each pruner relies only on packs that are
/// later than those it deletes, so the two never rely on each other. If its listing missed a pack that this pruning deleted, it has listed the
/// replacement (A2), and it stops if an overruled pack of its listing is gone (<see cref="PackSurvey.ConfirmAsync"/>).
/// </item>
/// <item>Case 8: the pruning is interrupted. The cases above hold after each deletion, and the next pruning trusts nothing of this one (P3).</item>
/// </list>
/// <para>
/// <b>Limits.</b> A pruning knows only the forks that a backup has found. In case 6, the regions have the only copy of the chunk until a later backup,
/// and an end or acceptance that is still being uploaded when S is written goes unseen; the vault process then ends the account or reports the fork again.
/// </para>
/// </remarks>
/// <param name="vault">The vault, with the right to delete.</param>
/// <param name="time">The clock.</param>
/// <param name="retention">How far back every moment is kept.</param>
internal sealed class VaultPruner(IPrunableVault vault, TimeProvider time, TimeSpan retention)
{
    /// <summary>Packs are deleted once the oldest is this far beyond the horizon, since each pruning writes the state of every subscriber in them.</summary>
    public static readonly TimeSpan Batch = TimeSpan.FromDays(30);

    private const int DeleteConcurrency = 16;

    private IReadOnlyList<string> _keptKeys = [];
    private DeletionGuard _guard = null!;
    private int _subscribers;

    // The packs that this step has written, until the guard approves the deletion of those that they replace.
    private List<Pack> _unapproved = [];

    /// <summary>Temporary storage for the names of the packs, the milestones, and the pieces of the packs that have no sorted run.</summary>
    public ScratchSpace Scratch { get; init; } = ScratchSpace.In();

    /// <summary>Bounds the memory and the scratch space.</summary>
    public PruningLimits Limits { get; init; } = new();

    /// <summary>What <see cref="RunAsync"/> has done so far. After a failure, it tells what was deleted before.</summary>
    public PruningResult Progress { get; private set; } = new(default);

    /// <summary>The running part of <see cref="RunAsync"/>, for operators.</summary>
    public WorkProgress Activity { get; } = new(time);

    /// <summary>The record of this pruning, which the caller stores once <see cref="RunAsync"/> has succeeded.</summary>
    public PruningNote Note => new(PruningNote.CurrentFormat, Progress.Horizon + retention, _keptKeys)
    {
        MissingRecoveryKeys = Progress.MissingRecoveryKeys.Count > 0 ? Progress.MissingRecoveryKeys : null,
    };

    /// <summary>Prunes the oldest packs, and repeats that if they are more than one step takes.</summary>
    /// <param name="isDryRun">Whether the plan is only computed. Nothing is written or deleted then.</param>
    /// <param name="cancellationToken">Stops it; it may be begun again.</param>
    /// <exception cref="VaultRefusedException">A pack is damaged, and others may be needed in its place; the clock is wrong; or a check failed.</exception>
    /// <exception cref="VaultUnavailableException">The storage or the scratch space failed, or another process changed the packs; begin it again.</exception>
    public async Task<PruningResult> RunAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        Progress = new PruningResult(time.GetUtcNow() - retention);
        _guard = new DeletionGuard(vault, time.GetUtcNow() - retention, Limits.SortLength);
        try
        {
            return await RunStepsAsync(isDryRun, cancellationToken);
        }
        catch (VaultRefusedException failure) when (failure.IsFailedCheck)
        {
            throw await RecordAsync(failure, cancellationToken);
        }
        catch (CorruptReplicasException failure) when (failure.IsContradiction)
        {
            throw await RecordAsync(DeletionGuard.Fail($"written a wrong state. {failure.Message.TrimEnd('.')}"), cancellationToken);
        }
    }

    // Stores a note from which the vault process reports the failure, because the pruner's own process exits with its job.
    private async Task<VaultRefusedException> RecordAsync(VaultRefusedException failure, CancellationToken cancellationToken)
    {
        var message = _unapproved.Count == 0
            ? failure.Message
            : $"{failure.Message} These new packs may be wrong: {string.Join(", ", _unapproved.Select(pack => pack.Name.Path))}.";
        try
        {
            await new PruningNote(PruningNote.FailedCheckFormat, time.GetUtcNow(), []).WriteAsync(vault, cancellationToken);
        }
        catch (VaultUnavailableException exception)
        {
            message += $" No alert reports this failure: {exception.Message}";
        }

        return new VaultRefusedException(message) { IsFailedCheck = true };
    }

    private async Task<PruningResult> RunStepsAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        Activity.Begin("Reading the keys", total: 0);

        // These fail if a recovery key is missing.
        var keys = new KeyRing(vault);
        var seals = await VaultSeals.ReadAsync(vault, cancellationToken);
        await SheetExpiry.OpenFormerFilesAsync(vault, seals, cancellationToken);
        _subscribers = (await keys.ListAsync(cancellationToken)).Count;
        PruningKey.Check(vault, seals);
        var stepPacks = Limits.StepPacks + (Limits.StepPacksPerSubscriber * _subscribers);
        var (from, erasedKeys) = (DateTimeOffset.MinValue, (List<string>?)null);
        while (true)
        {
            // Case 6: the new packs are dated before the listing.
            var now = time.GetUtcNow();
            var view = await VaultView.ReadAsync(vault, vault, Scratch, based: null, cancellationToken);
            await using var survey = new PackSurvey(VaultReader.Of(view, keys, Scratch)) { Progress = Activity };
            await survey.ReadAsync(Progress.Horizon, from, stepPacks, cancellationToken);
            if (survey.Newest is { } newest)
                await PruningClock.CheckAsync(vault, keys.Seals, newest, now, cancellationToken);
            await survey.RefuseDamageAsync(cancellationToken);
            if (Progress.Missing is null && await survey.FindMissingAsync(cancellationToken) is [var first, ..] missing)
                Progress = Progress with { Missing = (missing.Count, first) };

            // New packs must be authenticated, even if no version that seals has written this vault yet.
            if (!isDryRun)
                await keys.SealAsync(now, VaultSealing.ListTrusted(Scratch), cancellationToken);

            // Keys go first, so that erasure depends on nothing that follows. The key of an end that arrives after the first step is not erased.
            erasedKeys ??= [.. survey.EndedKeys.Except(await DeleteKeysAsync(survey, keys.Seals, now, isDryRun, cancellationToken))];
            var liveKeys = survey.EndedKeys.Except(erasedKeys, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
            from = survey.Horizon;
            if (await PruneStepAsync(survey, keys, liveKeys, now, isDryRun, cancellationToken) && survey.Remaining > 0)
                continue;
            if (!isDryRun)
                await CacheExpiry.RunAsync(_guard, keys.Seals, survey.IsUsable, hasPruned: Progress.Packs > 0, time.GetUtcNow(), cancellationToken);
            return Progress;
        }
    }

    // Returns the ended keys that still exist.
    private async Task<IReadOnlySet<string>> DeleteKeysAsync(
        PackSurvey survey, VaultSeals seals, DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        Activity.Begin("Checking the keys of deleted accounts", _subscribers);
        var plan = await SheetExpiry.PlanAsync(vault, seals, survey.EndedKeys, now, cancellationToken);
        if (!isDryRun)
            await _guard.ApproveKeysAsync(survey, plan.KeyFiles, cancellationToken);
        var (gone, before) = (new HashSet<string>(StringComparer.Ordinal), plan.EndedKeysWithout([]).Count);
        var isUnfinished = plan.MissingRecoveryKeys.Count > 0 && survey.EndedKeys.Count > 0;
        _keptKeys = [.. (isUnfinished ? survey.EndedKeys : plan.EndedKeysWithout(plan.KeyFiles)).Order(StringComparer.Ordinal)];
        Progress = Progress with { MissingRecoveryKeys = isUnfinished ? plan.MissingRecoveryKeys : [] };
        try
        {
            foreach (var name in plan.KeyFiles)
                await DeleteAsync([name], isDryRun, _ => gone.Add(name), cancellationToken);
        }
        finally
        {
            Progress = Progress with { Sheets = gone.Count, ErasedKeys = isUnfinished ? 0 : before - plan.EndedKeysWithout(gone).Count };
        }

        if (!isDryRun)
            await _guard.ApproveSecretsAsync(seals, plan.SecretFiles, cancellationToken);
        foreach (var name in plan.SecretFiles)
            await DeleteAsync([name], isDryRun, _ => Progress = Progress with { Secrets = Progress.Secrets + 1 }, cancellationToken);
        return plan.EndedKeysWithout(gone);
    }

    // Returns whether only packs that must stay are left of the step, so that the next step can begin.
    private async Task<bool> PruneStepAsync(
        PackSurvey survey, KeyRing keys, IReadOnlySet<string> liveKeys, DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        if (!IsDue(survey.Old) && !survey.Old.Any(survey.IsReplaced))
            return false;
        await survey.ConfirmAsync(cancellationToken);
        PackPlan possible, due, final;
        PackReplacement replacement;

        // The source frees its scratch space before the check takes as much.
        await using (var source = new PruningSource(survey, liveKeys, Limits.SortLength))
        {
            Activity.Begin("Pass 1 of 3 over the subscribers, which chooses the packs", _subscribers);
            possible = await PackPlan.ComputeAsync(survey, source, cancellationToken);
            due = IsDue(possible.Going.Where(IsFresh)) ? possible : possible.Without(IsFresh);
            (replacement, var needed) = (new PackReplacement(survey, source.Packs, keys, now, isDryRun), new HashSet<PackName>());
            _unapproved = replacement.Written;
            Activity.Begin("Pass 2 of 3 over the subscribers, which replaces the packs", _subscribers);
            await foreach (var range in new RangePlanner(survey, source, keys, due).PlanAsync(cancellationToken))
            {
                if (!isDryRun)
                    await PlanCheck.RunAsync(range, source.Packs, cancellationToken);
                needed.UnionWith(await replacement.WriteAsync(range, cancellationToken));
            }

            final = due.Without(pack => needed.Contains(pack.Name));
        }

        await replacement.CompleteAsync(final.Going, Limits.FooterNames, cancellationToken);
        Progress = Progress with
        {
            Written = Progress.Written + replacement.Length,
            Kept = survey.Old.Count(pack => pack.Name != survey.Newest!.Name) - possible.Going.Count + due.Going.Count - final.Going.Count,
            Unplanned = isDryRun && final.Going.Count > 0 ? survey.Remaining : 0,
        };

        Activity.Begin("Pass 3 of 3 over the subscribers, which checks the result", _subscribers);
        if (!isDryRun)
            await _guard.ApprovePacksAsync(survey, replacement.Written, final.Going, cancellationToken);
        _unapproved = [];
        var deleted = await DeletePacksAsync(final, isDryRun, cancellationToken);
        if (deleted > 0 && !isDryRun)
            await PruningMarks.WriteAsync(_guard, keys.Seals, time.GetUtcNow(), deleted, cancellationToken);
        return due.Going.Count == possible.Going.Count && final.Going.Count == (isDryRun ? 0 : deleted);

        bool IsFresh(Pack pack) => !survey.IsReplaced(pack);
    }

    private bool IsDue(IEnumerable<Pack> packs) => packs.Any(pack => pack.Name.Time <= Progress.Horizon - Batch);

    // P4: a pack waits for the packs that it overrules, which are earlier.
    private async Task<int> DeletePacksAsync(PackPlan plan, bool isDryRun, CancellationToken cancellationToken)
    {
        var (gone, waits) = (new HashSet<PackName>(), plan.Going.ToLookup(pack => plan.OverruledBy(pack).Count > 0));
        Activity.Begin("Deleting packs", plan.Going.Count);
        foreach (var group in waits[false].Chunk(DeleteConcurrency).Concat(waits[true].Chunk(1)))
        {
            List<Pack> due = [.. group.Where(pack => plan.OverruledBy(pack).All(gone.Contains))];
            await DeleteAsync(due.ConvertAll(pack => pack.Name.Path), isDryRun, index => Count(due[index]), cancellationToken);
            Activity.Add(group.Length);
        }

        Progress = Progress with { Protected = plan.Going.Count - gone.Count };
        return gone.Count;

        void Count(Pack pack)
        {
            gone.Add(pack.Name);
            Progress = Progress with { Packs = Progress.Packs + 1, Bytes = Progress.Bytes + pack.Length };
        }
    }

    // Counts each file that is gone, even if the deletion of another fails.
    private async Task DeleteAsync(List<string> names, bool isDryRun, Action<int> count, CancellationToken cancellationToken)
    {
        var deletions = names.ConvertAll(async name => isDryRun || await _guard.TryDeleteAsync(name, cancellationToken));
        try
        {
            await Task.WhenAll(deletions);
        }
        finally
        {
            foreach (var (index, deletion) in deletions.Index())
            {
                if (!deletion.IsCompletedSuccessfully)
                    Progress = Progress with { Unconfirmed = [.. Progress.Unconfirmed, names[index]] };
                else if (await deletion)
                    count(index);
            }
        }
    }
}
