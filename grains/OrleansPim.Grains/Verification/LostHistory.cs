using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Salvage;

namespace OrleansPim.Grains.Verification;

/// <summary>Truncates a history that has a gap in all regions, once the gap is older than the retention window.</summary>
/// <remarks>
/// Until then the subscriber's garbage cannot be collected, because the references in the lost entries are unknown. A <see cref="PendingHistory"/> is no
/// such gap, because a vault may still have it. It is dropped only for an account that is due to be erased, or by an operator.
/// </remarks>
internal static class LostHistory
{
    /// <summary>Makes the history begin with the first snapshot after the last gap, if that snapshot is older than the window.</summary>
    /// <param name="settings">The settings that all ledgers share.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="before">The start of the retention window.</param>
    /// <param name="check">Checks the truncation.</param>
    /// <param name="cancellationToken">Stops the call before anything has changed.</param>
    /// <returns>Whether the history was truncated.</returns>
    /// <exception cref="ReplicationException">The type of the exception says whether the head may have changed.</exception>
    public static async Task<bool> TruncateAsync(
        LedgerSettings settings, LedgerId id, DateTimeOffset before, GarbageCheck check, CancellationToken cancellationToken)
    {
        var blobs = settings.NewBlobs(id);
        if (await settings.ReadHeadAsync(id, cancellationToken) is not { } head)
            return false;
        if (await PendingHistory.IsInAsync(blobs, head, cancellationToken))
        {
            return IsErasable(await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(cancellationToken), before)
                ? await DropPendingAsync(settings, id, check.RequireDueAsync, cancellationToken)
                : throw new QuorumUnavailableException(
                    $"The history of {id} is not restored from the vault yet, so its garbage waits. See pim vault missing.");
        }

        var remains = new LedgerRemains(blobs, head);
        var start = head.Beginning is { } beginning ? new EntryChain(beginning.Sequence, BlobHash.Of(beginning.LastHash)) : EntryChain.Start(id);
        await remains.AggregateAsync(start, 0, static (count, _) => count, cancellationToken);
        var old = head.Snapshots.Where(snapshot => snapshot.TimeUnixMs < before.ToUnixTimeMilliseconds());
        if (remains.Lost.Count == 0 || old.FirstOrDefault(snapshot => snapshot.Sequence >= remains.Lost[^1].Last) is not { } first)
            return false;
        return await HistoryThinning.RunAsync<SubscriberState>(settings, id, MarkOf(first), [], check.RequireDueAsync, cancellationToken);
    }

    /// <summary>Whether an account was deleted before a time and has no item left, so that none of its past is needed.</summary>
    public static bool IsErasable(SubscriberState state, DateTimeOffset before) =>
        state is { Stored.Deletion: { } deletion, ItemCount: 0 } && StateViews.ToTime(deletion.AtUnixMs) < before;

    /// <summary>Gives up a pending history: the history then begins with the oldest snapshot after it.</summary>
    /// <returns>Whether a history was pending.</returns>
    /// <exception cref="ReplicationException">The type of the exception says whether the head may have changed.</exception>
    public static Task<bool> DropPendingAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken) =>
        DropPendingAsync(settings, id, new GarbageCheck(settings).RequireSameDataAsync, cancellationToken);

    private static async Task<bool> DropPendingAsync(
        LedgerSettings settings, LedgerId id, Func<LedgerBlobs, LedgerHead, LedgerHead, CancellationToken, Task> checkAsync,
        CancellationToken cancellationToken)
    {
        var blobs = settings.NewBlobs(id);
        return await settings.ReadHeadAsync(id, cancellationToken) is { } head && await PendingHistory.FindAsync(blobs, head, cancellationToken) is { } pending
            && await HistoryThinning.RunAsync<SubscriberState>(settings, id, MarkOf(pending.FirstSnapshotOf(head)), [], checkAsync, cancellationToken);
    }

    private static HistoryMark MarkOf(SnapshotReference snapshot) =>
        new(new EntryChain(snapshot.Sequence, BlobHash.Of(snapshot.LastHash)), DateTimeOffset.FromUnixTimeMilliseconds(snapshot.TimeUnixMs));
}
