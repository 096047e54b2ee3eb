using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Replays a range of the history, and passes each entry to a callback with the states before and after it.</summary>
internal static class EntryWalk
{
    /// <summary>The sequence after which the history is available. Older entries were pruned.</summary>
    public static long StartOf(Ledger<SubscriberState> ledger) => ledger.Head.Beginning?.Sequence ?? 0;

    /// <summary>Replays the entries after one sequence, up to and including another.</summary>
    /// <inheritdoc cref="RunAsync(Ledger{SubscriberState}, SubscriberState, long, Action{EntryChanges}, CancellationToken)"/>
    public static async Task RunAsync(Ledger<SubscriberState> ledger, long after, long last, Action<EntryChanges> follow, CancellationToken cancellationToken)
    {
        if (after >= last)
            return;
        var start = await HistoryGap.ExplainAsync(ledger, () => ledger.ReplayAsync(after, cancellationToken), cancellationToken);
        await RunAsync(ledger, start, last, follow, cancellationToken);
    }

    /// <summary>Wraps a callback, so that it gets only the entries that a budget admits.</summary>
    public static Action<EntryChanges> Within(ReplayBudget budget, Action<EntryChanges> follow) => entry =>
    {
        if (budget.TrySpend(entry))
            follow(entry);
    };

    /// <summary>Replays the entries that follow a state, up to and including a sequence.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: entries are lost in every region.</exception>
    /// <exception cref="UnavailableException">Entries were pruned during the replay.</exception>
    public static async Task RunAsync(Ledger<SubscriberState> ledger, SubscriberState start, long last, Action<EntryChanges> follow, CancellationToken cancellationToken)
    {
        if (start.Sequence < last)
            await HistoryGap.ExplainAsync(ledger, ReadAsync, cancellationToken);

        Task<SubscriberState> ReadAsync() => ledger.AggregateAsync(start.Sequence, last, DateTimeOffset.MinValue, start, Next, cancellationToken);

        SubscriberState Next(SubscriberState before, Entry entry)
        {
            if (entry.Sequence != before.Sequence + 1)
                throw new UnavailableException("The oldest part of the history was pruned while it was being read. Try again.");
            var changes = new EntryChanges(before, entry);
            follow(changes);
            return changes.After;
        }
    }
}
