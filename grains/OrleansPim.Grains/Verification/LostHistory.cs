using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Salvage;

namespace OrleansPim.Grains.Verification;

/// <summary>Gives up a history that has lost a part of itself in every region, once nobody could ask for what was before.</summary>
/// <remarks>Until then nothing of the subscriber can be called garbage: what the lost part named is not known.</remarks>
internal static class LostHistory
{
    /// <summary>Lets the history begin with the first snapshot behind the gap, if that is old enough.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="before">The beginning of the time for which every state can be restored.</param>
    /// <param name="cancellationToken">Stops it before anything has changed.</param>
    /// <returns>Whether it was done.</returns>
    /// <exception cref="ReplicationException">Its kind says whether anything was done.</exception>
    public static async Task<bool> GiveUpAsync(LedgerSettings settings, LedgerId id, DateTimeOffset before, CancellationToken cancellationToken)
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
