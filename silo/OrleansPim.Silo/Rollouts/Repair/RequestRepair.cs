using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Repair;

/// <summary>Stores acknowledged changes again from their requests, as entries of this silo's version. A revert of the new version leaves those alone.</summary>
/// <remarks>
/// It opens the ledger itself, because the subscriber's activation may still be on a new silo. That is safe like any second activation (rule B5). It may run
/// any number of times for one receipt. Thread-safe; each call stays on its caller's scheduler.
/// </remarks>
internal sealed class RequestRepair(LedgerSettings ledgers, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos)
{
    /// <summary>How long a refused change is tried again. Its precondition may be an earlier lost change, whose receipt another gateway has.</summary>
    public static readonly TimeSpan RefusalPatience = TimeSpan.FromSeconds(30);

    /// <summary>Repairs one subscriber.</summary>
    /// <param name="faulty">The receipts whose entries are wrong or missing.</param>
    /// <param name="endangered">Receipts whose entries a revert would undo. With <paramref name="faulty"/>, there is at least one.</param>
    /// <param name="known">All receipts of the subscriber that are at hand.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The ledger cannot be read or written now.</exception>
    /// <exception cref="UnavailableException">The subscriber is on hold.</exception>
    public async Task<RepairResult> RunAsync(
        IReadOnlyList<ChangeReceipt> faulty, IReadOnlyList<ChangeReceipt> endangered, IReadOnlyList<ChangeReceipt> known, CancellationToken cancellationToken)
    {
        var receipts = faulty.Union(endangered).OrderBy(receipt => receipt.SentAt).ToList();
        await using var subscriber = new SubscriberLedger(SubscriberId.Parse(receipts[0].Subscriber), ledgers, instruments, witness, silos);
        var chunks = new ContentChunks(subscriber.Blobs);
        var items = new ItemChanges(subscriber, new SubscriberChanges(subscriber), chunks, new InlineBodies(chunks));
        var (edits, isFinished, isLossy) = (new RecentEdits(known), true, false);
        foreach (var receipt in receipts)
        {
            var result = await StoreAsync(subscriber, items, edits, receipt, cancellationToken);
            (isFinished, isLossy) = (isFinished && result.IsFinished, isLossy || (result.IsLossy && faulty.Contains(receipt)));
        }

        await subscriber.FinishAsync(SubscriberGrain.FlushTimeout);
        return new RepairResult(isFinished, isLossy);
    }

    // What the plan for these changes depends on: the newest entry of each item, or for other kinds of changes the whole ledger.
    private static IEnumerable<long> VersionsIn(SubscriberState state, IEnumerable<Change> changes) => changes.Select(change =>
        RecentEdits.ItemOf(change) is not { } name ? state.Sequence
        : state.FindCollection(change.Collection)?.Items is not { } items ? -1
        : items.Find(name)?.Sequence ?? -items.Tombstones.GetValueOrDefault(name));

    private async Task<RepairResult> StoreAsync(
        SubscriberLedger subscriber, ItemChanges items, RecentEdits edits, ChangeReceipt receipt, CancellationToken cancellationToken)
    {
        if (receipt.Sent is not { } sent)
            return new RepairResult(IsFinished: true, IsLossy: true);
        try
        {
            var ledger = await subscriber.OpenFreshAsync(ReadConsistency.Linearizable, cancellationToken);
            var (planned, id, isOutdated) = (ledger.Committed, RepairId.Of(receipt), false);
            var after = edits.Last ?? Math.Max(0, planned.Sequence - RequestId.Remembered);
            await ledger.AggregateAsync(after, DateTimeOffset.MinValue, edits, static (all, entry) => all.Add(entry), cancellationToken);
            var (changes, isComplete) = edits.Plan(receipt, sent, planned);
            if (changes.Count == 0 || planned.Requests.Find(id) is not null)
                return new RepairResult(IsFinished: true, IsLossy: !isComplete);

            // The request names no gateway's version, or a revert of that version would undo the entry.
            var result = await items.RunAsync(new ChangeRequest { RequestId = id, Device = sent.Device, Changes = changes }, Guard, cancellationToken);
            return result.IsCommitted ? new RepairResult(IsFinished: true, IsLossy: !isComplete)
                : isOutdated || ledgers.Time.GetUtcNow() - receipt.SentAt < RefusalPatience ? default
                : new RepairResult(IsFinished: true, IsLossy: true);

            // It sees the state that the entry is appended to, so no edit can come between the plan and the commit.
            RefusalReason? Guard(SubscriberState state) =>
                (isOutdated = !VersionsIn(state, changes).SequenceEqual(VersionsIn(planned, changes))) ? RefusalReason.PreconditionFailed : null;
        }
        catch (InvalidException)
        {
            // The account is deleted or unknown, or the content of a long body is missing.
            return new RepairResult(IsFinished: true, IsLossy: true);
        }
    }
}

/// <summary>The result of a repair. The default means that it must be tried again.</summary>
/// <param name="IsFinished">Whether the receipts are no longer needed.</param>
/// <param name="IsLossy">Whether a change cannot be stored again.</param>
internal readonly record struct RepairResult(bool IsFinished, bool IsLossy);
