using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Vault.Restoring;

/// <summary>Writes the segments and indexes of a history. Until a head references them, they are only garbage.</summary>
/// <param name="blobs">The ledger's blobs.</param>
/// <param name="settings">What all ledgers share.</param>
internal sealed class HistoryWriter(LedgerBlobs blobs, LedgerSettings settings)
{
    private const int SegmentLength = 1024 * 1024;

    /// <summary>How many of the newest segments the head references directly.</summary>
    private const int DirectSegments = 8;

    /// <summary>How many segments one index names: some 50 KiB.</summary>
    private const int IndexedAtOnce = 500;

    private readonly List<SegmentReference> _segments = [];
    private readonly List<Entry> _run = [];
    private int _runLength;

    /// <summary>All entries that were added, while none is in a segment; <see langword="null"/> afterwards.</summary>
    public IReadOnlyList<Entry>? Unwritten => _segments.Count == 0 ? _run : null;

    /// <summary>Appends entries that continue the history.</summary>
    public async Task AddAsync(IReadOnlyList<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries)
        {
            _run.Add(entry);
            _runLength += entry.Bytes.Length + LedgerHead.EntryOverhead;
            if (_runLength >= SegmentLength)
                await FoldAsync(cancellationToken);
        }
    }

    /// <summary>Completes a history that starts at its first entry, and returns its head.</summary>
    public async Task<LedgerHead> CompleteAsync(SubscriberState state, RestoreAttempt attempt, CancellationToken cancellationToken)
    {
        if (_segments.Count == 0 && _runLength <= settings.Options.TailSoftLimit)
            return LedgerHead.Empty(blobs.Keys.Id).With(_run, settings.WriterRelease);
        var (index, newest) = await CloseAsync(before: [], cancellationToken);
        return await WithSnapshotAsync(LedgerHead.After(blobs.Keys.Id, index, newest), state, attempt.StartedAt, cancellationToken);
    }

    /// <summary>Completes a history that starts with a state, and returns its head and the state at that head.</summary>
    /// <param name="beginning">The initial state and its last entry.</param>
    /// <param name="state">The state after all entries that were added.</param>
    /// <param name="attempt">Gives the times and ids.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<(LedgerHead Head, SubscriberState State)> CompleteAsync(
        LedgerMemory<SubscriberState> beginning, SubscriberState state, RestoreAttempt attempt, CancellationToken cancellationToken)
    {
        // A head that begins with a snapshot needs one segment, which proves that no entry is missing before its tail.
        if (_segments.Count + _run.Count == 0)
        {
            var draft = new EntryDraft(attempt.StartedAt, string.Empty, attempt.IdFor("blank", blobs.Keys.Id), default);
            _run.Add(Entry.Create(draft, beginning.Chain.Sequence + 1, beginning.Chain.Hash, settings.WriterRelease));
            state = state.Apply(_run[0]);
        }

        var (index, newest) = await CloseAsync(before: [], cancellationToken);
        var first = await SnapshotWriter.WriteAsync(blobs, beginning.State, beginning.Chain, attempt.StartedAt, cancellationToken);
        var head = LedgerHead.After(blobs.Keys.Id, index, newest).BeginningWith(first.Reference, index, newest, moments: []);
        return (await WithSnapshotAsync(head, state, attempt.StartedAt, cancellationToken), state);
    }

    /// <summary>Returns a head that continues another with later entries. The writer must have no entries yet.</summary>
    public async Task<LedgerHead> ExtendAsync(LedgerHead head, IReadOnlyList<Entry> entries, CancellationToken cancellationToken)
    {
        var length = entries.Sum(entry => (long)entry.Bytes.Length + LedgerHead.EntryOverhead);
        if (head.TailLength + length <= settings.Options.TailSoftLimit && length <= head.CalculateRoom())
            return head.With(entries, settings.WriterRelease);
        await AddAsync([.. head.Tail.Select(Entry.Read), .. entries], cancellationToken);
        SegmentReference[] segments = [.. head.Segments, .. await FlushAsync(cancellationToken)];
        var index = await IndexAsync(head.Index, segments.SkipLast(DirectSegments), cancellationToken);
        return head.EndingWith(index, [.. segments.TakeLast(DirectSegments)]);
    }

    /// <summary>Writes the remaining entries. Returns the newest segments for the head, and an index of all older ones.</summary>
    public async Task<(SegmentIndexReference? Index, SegmentReference[] Newest)> CloseAsync(SegmentReference[] before, CancellationToken cancellationToken)
    {
        SegmentReference[] segments = [.. before, .. await FlushAsync(cancellationToken)];
        return (await IndexAsync(null, segments.SkipLast(DirectSegments), cancellationToken), [.. segments.TakeLast(DirectSegments)]);
    }

    /// <summary>Writes the rest, and returns all segments.</summary>
    public async Task<IReadOnlyList<SegmentReference>> FlushAsync(CancellationToken cancellationToken)
    {
        if (_run.Count > 0)
            await FoldAsync(cancellationToken);
        return _segments;
    }

    /// <summary>Writes an index of segments that continues another.</summary>
    public async Task<SegmentIndexReference?> IndexAsync(SegmentIndexReference? index, IEnumerable<SegmentReference> segments, CancellationToken cancellationToken)
    {
        foreach (var older in segments.Chunk(IndexedAtOnce))
            index = await blobs.WriteIndexAsync(index, older, cancellationToken);
        return index;
    }

    // With a snapshot, opening the ledger needs neither an index nor a long replay.
    private async Task<LedgerHead> WithSnapshotAsync(LedgerHead head, SubscriberState state, DateTimeOffset time, CancellationToken cancellationToken) =>
        head.Index is null && head.ReplayLength <= settings.Options.MinimumReplayLength
            ? head
            : head.With((await SnapshotWriter.WriteAsync(blobs, state, head.Chain, time, cancellationToken)).Reference);

    private async Task FoldAsync(CancellationToken cancellationToken)
    {
        _segments.Add(await blobs.WriteSegmentAsync([], [.. _run.Select(entry => entry.Bytes)], _run[^1].Chain, cancellationToken));
        _run.Clear();
        _runLength = 0;
    }
}
