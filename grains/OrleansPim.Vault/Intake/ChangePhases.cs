using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Reporting;

namespace OrleansPim.Vault.Intake;

/// <summary>The first two phases of one backup run: all urgent ledgers, and then a <i>catch-up</i> with as many others as its time allows.</summary>
/// <param name="target">The regions, and the vault.</param>
/// <param name="heads">Learns which ledgers are done.</param>
/// <param name="postponed">The run's unreadable ledgers, with the reasons.</param>
/// <param name="progress">Receives the counts of both phases.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ChangePhases(BackupTarget target, HeadWatch heads, SortedDictionary<string, string> postponed, BackupProgress progress)
{
    /// <summary>The ledgers that the catch-up examines between two checks of its time.</summary>
    private const int BatchLength = 256;

    private const string CatchUpLabel = "Subscribers compared with the vault";

    /// <summary>Backs up one ledger, or postpones it.</summary>
    public required Func<LedgerId, CancellationToken, Task> TakeAsync { get; init; }

    /// <summary>Called for a ledger whose head shows that the vault has its whole history.</summary>
    public required Action<LedgerId> OnBackedUp { get; init; }

    /// <summary>The time up to which the pieces so far make the vault complete, given whether every changed ledger was read.</summary>
    public required Func<bool, DateTimeOffset?> FindCompleteAt { get; init; }

    /// <summary>Whether the catch-up ended because most reads of a batch failed.</summary>
    public bool HasMetOutage { get; private set; }

    /// <summary>Runs both phases.</summary>
    /// <param name="changes">The changed ledgers.</param>
    /// <param name="limits">The time of the catch-up.</param>
    /// <param name="cancellationToken">Stops it; what was written stays.</param>
    /// <returns>The ledgers that were not reached.</returns>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be written.</exception>
    public async Task<List<LedgerId>> RunAsync(IReadOnlyList<HeadChange> changes, RunLimits limits, CancellationToken cancellationToken)
    {
        // Until it is examined, a ledger with a fork in the vault would be reported as having abandoned that fork.
        var byUrgency = changes.ToLookup(change => change.IsUrgent || HasFork(change.Ledger), change => change.Ledger);
        List<LedgerId> urgent = [.. byUrgency[true]];
        progress.Run.Continue("Changed subscribers backed up", urgent.Count);
        await TakeAllAsync(urgent, progress.Run, cancellationToken);
        await FinishAsync(urgent, areAllExamined: urgent.Count == changes.Count, cancellationToken);
        progress.Run.End();
        var unexamined = await CatchUpAsync([.. byUrgency[false]], limits.StartCatchUp(), cancellationToken);
        if (target.Tips.IsExact || HasMetOutage)
            return unexamined;

        // Closing the gaps of a lost pack can make the tips inexact. The next run then rebuilds the index and starts over, so this run closes all gaps.
        return await CatchUpAsync(unexamined, isTimeUp: () => limits.Pause.IsCancellationRequested, cancellationToken);
    }

    private bool HasFork(LedgerId ledger) => target.Tips.Subscribers.GetValueOrDefault(ledger.Value)?.ForkTip is not null;

    // Returns the ledgers that it did not reach. It always takes the first, so that every run makes progress.
    private async Task<List<LedgerId>> CatchUpAsync(List<LedgerId> ledgers, Func<bool> isTimeUp, CancellationToken cancellationToken)
    {
        progress.CatchUp.Continue(CatchUpLabel, ledgers.Count);
        var examined = 0;
        foreach (var batch in ledgers.TakeWhile((_, index) => index == 0 || !isTimeUp()).Chunk(BatchLength))
        {
            var earlierFailures = postponed.Count;
            var changed = await FindChangedAsync(batch, cancellationToken);
            progress.CatchUp.Add(batch.Length - changed.Count);
            await TakeAllAsync(changed, progress.CatchUp, cancellationToken);
            examined += batch.Length;

            // Postponed ledgers become urgent, so a short outage must not postpone all of them.
            HasMetOutage = postponed.Count - earlierFailures > BatchLength / 2;
            if (HasMetOutage)
                break;
        }

        await FinishAsync(ledgers.Take(examined), areAllExamined: examined == ledgers.Count, cancellationToken);
        progress.CatchUp.Continue(CatchUpLabel, ledgers.Count - examined);
        return ledgers[examined..];
    }

    private async Task<List<LedgerId>> FindChangedAsync(LedgerId[] ledgers, CancellationToken cancellationToken)
    {
        var backedUp = new HashSet<LedgerId>();
        await LedgerLoop.CompareEachAsync(ledgers, CompareAsync, cancellationToken);
        foreach (var ledger in backedUp)
            OnBackedUp(ledger);
        return [.. ledgers.Where(ledger => !backedUp.Contains(ledger) && !postponed.ContainsKey(ledger.Value))];

        async ValueTask CompareAsync(LedgerId ledger, CancellationToken stop)
        {
            var intake = new LedgerIntake(target.Regions, target.Tips.Of(ledger), target.Sink);
            try
            {
                if (await intake.IsBackedUpAsync(stop))
                    backedUp.Add(ledger);
            }
            catch (ReplicationException exception)
            {
                postponed.Add(ledger.Value, exception.Message);
            }
        }
    }

    private Task TakeAllAsync(List<LedgerId> ledgers, WorkProgress phase, CancellationToken cancellationToken)
    {
        return LedgerLoop.BackUpEachAsync(ledgers, TakeOneAsync, cancellationToken);

        async ValueTask TakeOneAsync(LedgerId ledger, CancellationToken stop)
        {
            await TakeAsync(ledger, stop);
            phase.Add(1);
        }
    }

    // The changes count as backed up, or as part of the photo backlog, only when their packs are written.
    // Every run retries the postponed ledgers first, so that they cannot use up the time of the catch-up.
    private async Task FinishAsync(IEnumerable<LedgerId> ledgers, bool areAllExamined, CancellationToken cancellationToken)
    {
        var completeAt = FindCompleteAt(areAllExamined && postponed.Count == 0);
        await target.Sink.FlushAsync(completeAt, cancellationToken);
        foreach (var ledger in ledgers)
        {
            if (postponed.ContainsKey(ledger.Value))
                heads.Expedite(ledger);
            else
                heads.Take(ledger);
        }
    }
}
