using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Salvage;

namespace OrleansPim.Grains.Verification;

/// <summary>Truncates a history that has a gap in all regions, once the gap is older than the retention window.</summary>
/// <remarks>Until then the subscriber's garbage cannot be collected, because the references in the lost entries are unknown.</remarks>
internal static class LostHistory
{
    /// <summary>Makes the history begin with the first snapshot after the last gap, if that snapshot is older than the window.</summary>
    /// <param name="settings">The settings that all ledgers share.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="before">The start of the retention window.</param>
    /// <param name="cancellationToken">Stops the call before anything has changed.</param>
    /// <returns>Whether the history was truncated.</returns>
    /// <exception cref="ReplicationException">The type of the exception says whether the head may have changed.</exception>
    public static async Task<bool> TruncateAsync(LedgerSettings settings, LedgerId id, DateTimeOffset before, CancellationToken cancellationToken)
    {
        var blobs = settings.NewBlobs(id);
        await using var register = settings.NewRegister(blobs.Keys.Head);
        if (await register.ReadAsync(cancellationToken) is not { } value)
            return false;
        var head = LedgerHead.Read(id, value.Payload);
        var remains = new LedgerRemains(blobs, head);
        var start = head.Beginning is { } beginning ? new EntryChain(beginning.Sequence, BlobHash.Of(beginning.LastHash)) : EntryChain.Start(id);
        await remains.AggregateAsync(start, 0, static (count, _) => count, cancellationToken);
        var old = head.Snapshots.Where(snapshot => snapshot.TimeUnixMs < before.ToUnixTimeMilliseconds());
        if (remains.Lost.Count == 0 || old.FirstOrDefault(snapshot => snapshot.Sequence >= remains.Lost[^1].Last) is not { } first)
            return false;
        var mark = new HistoryMark(new EntryChain(first.Sequence, BlobHash.Of(first.LastHash)), DateTimeOffset.FromUnixTimeMilliseconds(first.TimeUnixMs));
        return await HistoryThinning.RunAsync<SubscriberState>(settings, id, mark, [], cancellationToken);
    }
}
