using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Goes through a part of the history with the state before and after each entry.</summary>
internal static class EntryWalk
{
    /// <summary>The entry after which the history can be told: older ones were given up.</summary>
    public static long StartOf(Ledger<SubscriberState> ledger) => ledger.Head.Beginning?.Sequence ?? 0;

    /// <summary>Goes through the entries above one, up to another.</summary>
    /// <inheritdoc cref="RunAsync(Ledger{SubscriberState}, SubscriberState, long, Action{EntryChanges}, CancellationToken)"/>
    public static async Task RunAsync(Ledger<SubscriberState> ledger, long after, long last, Action<EntryChanges> follow, CancellationToken cancellationToken)
    {
        if (after >= last)
            return;
        var start = await HistoryGap.ExplainAsync(ledger, () => ledger.ReplayAsync(after, cancellationToken), cancellationToken);
        await RunAsync(ledger, start, last, follow, cancellationToken);
    }

    /// <summary>Wraps a follower, so that it gets only the entries that a budget admits.</summary>
    public static Action<EntryChanges> Within(ReplayBudget budget, Action<EntryChanges> follow) => entry =>
    {
        if (budget.TrySpend(entry))
            follow(entry);
    };

    /// <summary>Goes on from a state, up to an entry.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: entries are lost in every region.</exception>
    /// <exception cref="UnavailableException">Entries were given up meanwhile.</exception>
    public static async Task RunAsync(Ledger<SubscriberState> ledger, SubscriberState start, long last, Action<EntryChanges> follow, CancellationToken cancellationToken)
    {
        if (start.Sequence < last)
            await HistoryGap.ExplainAsync(ledger, () => ledger.AggregateAsync(start.Sequence, DateTimeOffset.MinValue, start, Next, cancellationToken), cancellationToken);

        SubscriberState Next(SubscriberState before, Entry entry)
        {
            if (entry.Sequence > last)
                return before;
            if (entry.Sequence != before.Sequence + 1)
                throw new UnavailableException("The oldest part of the history was pruned while it was being read. Try again.");
            var changes = new EntryChanges(before, entry);
            follow(changes);
            return changes.After;
        }
    }
}
