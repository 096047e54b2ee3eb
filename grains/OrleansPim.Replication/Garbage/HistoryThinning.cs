using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Garbage;

/// <summary>Gives up the oldest part of a ledger's history: what it adds up to stays, as a snapshot with which the rest begins, and so do single moments of it.</summary>
/// <remarks>
/// The present is told by newer blobs, which the next head names as before. What is given up becomes garbage, and is condemned like any other. Before that the
/// snapshot is read back from the regions and compared with what the history adds up to, since nobody can replay it any more. Two at once, or
/// another writer, fence each other as ever: only a head that follows the one that was read is chosen.
/// </remarks>
internal static class HistoryThinning
{
    /// <summary>How many segments one index names: some 50 KiB.</summary>
    private const int IndexedAtOnce = 500;

    /// <summary>Lets the history begin after an entry.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="beginning">The newest entry that is given up.</param>
    /// <param name="moments">Earlier ones after which the state is kept, oldest first; those of which nothing is left any more are passed over. <see langword="null"/>: nothing of the past is kept, earlier moments included.</param>
    /// <param name="cancellationToken">Stops it before anything has changed.</param>
    /// <returns>Whether it was done; not while blobs are condemned, since the new snapshot may consist of them.</returns>
    /// <exception cref="ReplicationException">Its kind says whether anything was done.</exception>
    public static async Task<bool> RunAsync<TState>(
        LedgerSettings settings, LedgerId id, HistoryMark beginning, IEnumerable<HistoryMark>? moments, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = settings.NewBlobs(id);
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings.Ids, settings.Logger);
        if (await heads.OpenAsync(forWriting: true, cancellationToken) is not { Condemned.Count: 0 } head
            || beginning.Entry.Sequence <= (head.Beginning?.Sequence ?? 0))
            return false;
        if (beginning.Entry.Sequence >= head.TailStart)
            head = head.With(await SegmentFolding.FoldAsync(blobs, head, cancellationToken));

        // Each from the one before, so that the history is read once.
        var replay = new LedgerReplay<TState>(blobs, head, settings.Logger);
        List<SnapshotReference> kept = moments is not null && head.Beginning is { } older ? [.. head.Moments, older] : [];
        LedgerMemory<TState>? known = null;
        foreach (var mark in (moments ?? []).Where(mark => mark.Entry.Sequence > (head.Beginning?.Sequence ?? 0) && mark.Entry.Sequence < beginning.Entry.Sequence).Append(beginning))
        {
            var state = known is null
                ? await replay.RunAsync(mark.Entry.Sequence, cancellationToken)
                : await replay.ContinueAsync(known, mark.Entry.Sequence, cancellationToken);
            known = new LedgerMemory<TState>(state, mark.Entry);
            kept.Add(await WriteAsync(blobs, state, mark, cancellationToken));
        }

        return await heads.WriteAsync(await CutAsync(blobs, head, kept, cancellationToken))
            ? true
            : throw new FencedException($"Trimming the oldest history of ledger {id} was fenced by another leader.");
    }

    private static async Task<SnapshotReference> WriteAsync<TState>(LedgerBlobs blobs, TState state, HistoryMark mark, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var written = await SnapshotWriter.WriteAsync(blobs, state, mark.Entry, mark.Time, cancellationToken);
        var read = await SnapshotReader.ReadAsync<TState>(blobs, written.Reference, cancellationToken);
        return state.ToRecords().SequenceEqual(read.ToRecords(), RecordComparer.Instance)
            ? written.Reference
            : throw new CorruptReplicasException(
                $"The snapshot at entry {mark.Entry.Sequence} of ledger {blobs.Keys.Id} does not match its replayed history, so no history is trimmed.");
    }

    private static async Task<LedgerHead> CutAsync(LedgerBlobs blobs, LedgerHead head, List<SnapshotReference> kept, CancellationToken cancellationToken)
    {
        var beginning = kept[^1];

        // One entry stays in any case: by it the tail is known to have no gap before it.
        var first = Math.Min(beginning.Sequence + 1, head.TailStart - 1);
        var segments = (await blobs.FindSegmentsAsync(head, first - 1, cancellationToken)).ToArray();
        if (segments[0].FirstSequence < first)
        {
            var entries = await blobs.ReadSegmentAsync(segments[0], cancellationToken);
            var end = new EntryChain(segments[0].LastSequence, BlobHash.Of(segments[0].LastHash));
            segments[0] = await blobs.WriteSegmentAsync([], [.. entries.Skip((int)(first - segments[0].FirstSequence))], end, cancellationToken);
        }

        var indexed = segments.TakeWhile(segment => segment.LastSequence < head.Segments[0].FirstSequence).ToArray();
        SegmentIndexReference? index = null;
        foreach (var run in indexed.Chunk(IndexedAtOnce))
            index = await blobs.WriteIndexAsync(index, run, cancellationToken);
        return head.BeginningWith(beginning, index, segments[indexed.Length..], kept.SkipLast(1));
    }

    private sealed class RecordComparer : IEqualityComparer<ReadOnlyMemory<byte>>
    {
        public static RecordComparer Instance { get; } = new();

        public bool Equals(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceEqual(y.Span);

        public int GetHashCode(ReadOnlyMemory<byte> obj) => obj.Length;
    }
}

/// <summary>A place in a history where it may be cut.</summary>
/// <param name="Entry">The last entry before it.</param>
/// <param name="Time">That entry's time: a label, by which people find the place.</param>
internal readonly record struct HistoryMark(EntryChain Entry, DateTimeOffset Time);
