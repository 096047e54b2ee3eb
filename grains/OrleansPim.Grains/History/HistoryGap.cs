using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Salvage;

namespace OrleansPim.Grains.History;

/// <summary>Handles gaps in the history (entries that are lost in every region), and explains which states can still be restored.</summary>
internal static class HistoryGap
{
    /// <summary>Runs a read of the history, and translates a failure caused by a gap into an explanation.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: entries are lost; the message lists the restorable ranges.</exception>
    public static async Task<T> ExplainAsync<T>(Ledger<SubscriberState> ledger, Func<Task<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            return await read();
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            var lost = (await ReadAsync(ledger, 0L, static (last, _) => last, cancellationToken)).Lost;
            if (lost.Count == 0)
                throw;
            throw new InvalidException(InvalidReason.HistoryLost, Describe(lost, ledger.Head));
        }
    }

    /// <summary>The newest entry that was made at or before a time, in a history with gaps.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: that entry may be among the lost ones.</exception>
    public static async Task<long> FindAsync(Ledger<SubscriberState> ledger, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (found, lost) = await ReadAsync(ledger, ledger.Head.Beginning?.Sequence ?? 0, EntryAtTime.Follow(time), cancellationToken);
        return lost.Any(run => run.First == found + 1) ? throw new InvalidException(InvalidReason.HistoryLost, Describe(lost, ledger.Head)) : found;
    }

    private static async Task<(T Result, IReadOnlyList<LostEntries> Lost)> ReadAsync<T>(
        Ledger<SubscriberState> ledger, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken)
    {
        var remains = new LedgerRemains(ledger.Blobs, ledger.Head);
        var start = ledger.Head.Beginning is { } beginning
            ? new EntryChain(beginning.Sequence, BlobHash.Of(beginning.LastHash))
            : EntryChain.Start(ledger.Blobs.Keys.Id);
        return (await remains.AggregateAsync(start, seed, next, cancellationToken), remains.Lost);
    }

    private static string Describe(IReadOnlyList<LostEntries> lost, LedgerHead head)
    {
        var after = head.Snapshots.FirstOrDefault(snapshot => snapshot.Sequence >= lost[^1].Last)?.Sequence;
        var possible = new[] { lost[0].First > 1 ? $"up to {lost[0].First - 1}" : null, after is null ? null : $"from {after} on" }.OfType<string>();
        return $"Entries {string.Join(", ", lost)} are lost in every region, so the subscriber's state at that time is unknown. "
            + $"You can restore to an entry {string.Join(", or ", possible)}.";
    }
}
