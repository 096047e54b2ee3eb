using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>The value of the head register: where the ledger stands, what it consists of, and its newest entries. Immutable.</summary>
/// <remarks>Wraps the stored message itself, so that fields of a newer release survive a rewrite by this one.</remarks>
internal sealed class LedgerHead
{
    /// <summary>The longest head, in bytes: a commit is one conditional write of at most so much per region.</summary>
    public const int MaximumLength = 64 * 1024;

    /// <summary>How many snapshots the head names; the newest opens the ledger, the others are its spares and reach into the past.</summary>
    public const int MaximumSnapshots = 8;

    /// <summary>How many single moments before the <see cref="Beginning"/> the head names.</summary>
    public const int MaximumMoments = 14;

    /// <summary>Room that the fields beside the tail may grow by in one commit, in bytes.</summary>
    public const int Reserve = 256;

    /// <summary>What one entry in the tail costs beyond its own bytes.</summary>
    public const int EntryOverhead = 6;

    /// <summary>The longest summary, in bytes.</summary>
    public const int MaximumSummaryLength = 8 * 1024;

    /// <summary>The same until the upgrade is finalized: version 0.2 never removes a summary, and must still find room for the longest entry.</summary>
    public const int MaximumSummaryLengthBeforeFinalizing = 3 * 1024;

    /// <summary>What a summary costs beyond its content, in bytes at most.</summary>
    public const int SummaryOverhead = 64;

    /// <summary>No snapshot is longer, in bytes with its chunks: 1 TiB.</summary>
    private const long MaximumSnapshotLength = 1L << 40;

    private static readonly HashSet<BlobKey> Nothing = [];

    private readonly HeadRecord _record;

    private LedgerHead(HeadRecord record)
    {
        _record = record;
        Chain = new EntryChain(record.Sequence, BlobHash.Of(record.LastHash));
        Condemned = ReadCondemned(record);
        TailLength = record.Tail.Sum(entry => entry.Length + EntryOverhead);
    }

    /// <summary>The newest entry.</summary>
    public EntryChain Chain { get; }

    /// <summary>The newest entry's sequence.</summary>
    public long Sequence => Chain.Sequence;

    public string WriterRelease => _record.WriterRelease;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<SnapshotReference> Snapshots => _record.Snapshots;

    /// <summary>Oldest first; together with <see cref="Tail"/> without a gap.</summary>
    public IReadOnlyList<SegmentReference> Segments => _record.Segments;

    /// <summary>What the history begins with once its oldest part was given up; <see langword="null"/> if it is whole.</summary>
    /// <remarks>A release that does not know of it may have dropped the snapshot that was the first; then the history begins with the next.</remarks>
    public SnapshotReference? Beginning => _record.BeginsWithSnapshot ? Snapshots[0] : null;

    /// <summary>States before the <see cref="Beginning"/> that are left of the history which was given up, oldest first.</summary>
    public IReadOnlyList<SnapshotReference> Moments => _record.Moments;

    /// <summary>Names segments older than <see cref="Segments"/>; <see langword="null"/> if there are none.</summary>
    public SegmentIndexReference? Index => _record.Index;

    /// <summary>The newest entries, oldest first.</summary>
    public IReadOnlyList<ByteString> Tail => _record.Tail;

    /// <summary>
    /// Blobs that nothing names and that may be deleted at any moment, late deletions included: whoever names one of them writes it
    /// anew first, on a quorum, and takes it off this list with the same commit.
    /// </summary>
    public IReadOnlySet<BlobKey> Condemned { get; }

    /// <summary>How often blobs were condemned: what was seen to be there before the last time may be gone.</summary>
    public long Condemnations => _record.Condemnations;

    /// <summary>A label: when those that are condemned were condemned first.</summary>
    public DateTimeOffset CondemnedAt => DateTimeOffset.FromUnixTimeMilliseconds(_record.CondemnedUnixMs);

    /// <summary>What the tail adds to the head, in bytes.</summary>
    public int TailLength { get; }

    /// <summary>The sequence of the tail's first entry; one above <see cref="Sequence"/> when the tail is empty.</summary>
    public long TailStart => Sequence - _record.Tail.Count + 1;

    /// <summary>How many bytes of entries an opening would replay on top of the newest snapshot.</summary>
    public long ReplayLength
    {
        get
        {
            var snapshot = Snapshots.Count > 0 ? Snapshots[^1].Sequence : 0;
            return TailLength + Segments.Where(segment => segment.LastSequence > snapshot).Sum(segment => segment.Length);
        }
    }

    /// <summary>How many bytes an opening reads, uncompressed: the newest snapshot and the entries after it.</summary>
    public long LoadLength => (Snapshots.Count > 0 ? Snapshots[^1].Length : 0) + ReplayLength;

    /// <summary>The same for an opening that leaves the deferred records out.</summary>
    public long PartialLoadLength => LoadLength - (Snapshots is [.., var newest] ? Math.Clamp(newest.DeferredLength, 0, newest.Length) : 0);

    /// <summary>The summary of the state at this head; <see langword="null"/> if there is none, or if it belongs to another entry (rule S1).</summary>
    public ByteString? Summary =>
        _record.Summary is { } summary && summary.Sequence == _record.Sequence && summary.LastHash == _record.LastHash ? summary.Content : null;

    /// <summary>Before the first entry.</summary>
    public static LedgerHead Empty(LedgerId ledger) => new(new HeadRecord
    {
        LedgerId = ledger.Value,
        LastHash = Entry.Origin(ledger).ToByteString(),
    });

    /// <summary>After entries that lie in segments already.</summary>
    /// <param name="ledger">Which ledger.</param>
    /// <param name="index">Names the older segments; <see langword="null"/> if there are none.</param>
    /// <param name="segments">The newest ones, oldest first; at least one.</param>
    public static LedgerHead After(LedgerId ledger, SegmentIndexReference? index, IReadOnlyList<SegmentReference> segments) => new(new HeadRecord
    {
        LedgerId = ledger.Value,
        Sequence = segments[^1].LastSequence,
        LastHash = segments[^1].LastHash,
        Index = index,
        Segments = { segments },
    });

    /// <exception cref="CorruptReplicasException">Not a head of this ledger, or one that contradicts itself.</exception>
    public static LedgerHead Read(LedgerId ledger, ReadOnlyMemory<byte> payload)
    {
        var record = BlobFrame.Read(BlobKind.Head, HeadRecord.Parser, payload);
        if (record.LedgerId != ledger.Value)
            throw new CorruptReplicasException($"The head of ledger {ledger} has the id of another ledger.");
        EnsureReferences(ledger, record);
        var head = new LedgerHead(record);
        var before = record.Segments.Count > 0 ? record.Segments[^1].LastSequence : 0;
        if (head.Condemned.Count > 0 && head.DirectNames().Any(head.Condemned.Contains))
            throw new CorruptReplicasException($"The head of ledger {ledger} references a blob that it also condemns.");
        return head.TailStart == before + 1
            ? head
            : throw new CorruptReplicasException($"The tail of ledger {ledger} starts at entry {head.TailStart}, but its segments end at entry {before}.");
    }

    // What is computed from these numbers must not overflow, and a gap between segments is known before they are read.
    private static void EnsureReferences(LedgerId ledger, HeadRecord record)
    {
        var isRight = record.Sequence >= record.Tail.Count
            && (record.Index is null || record.Index.LastSequence >= 0)
            && (record.Snapshots.Count > 0 || !record.BeginsWithSnapshot)
            && record is { Condemnations: >= 0, Condemned.Count: <= CondemnedBlobs.Maximum, CondemnedUnixMs: >= Entry.EarliestTime and <= Entry.LatestTime }
            && record.Snapshots.Concat(record.Moments).All(snapshot => snapshot.Sequence > 0 && snapshot.Length is >= 0 and <= MaximumSnapshotLength);
        for (var index = 0; isRight && index < record.Segments.Count; index++)
        {
            var segment = record.Segments[index];
            isRight = segment.FirstSequence > 0
                && segment.LastSequence >= segment.FirstSequence
                && segment.Length is > 0 and <= IRegionStore.MaximumContentLength
                && (index == 0 || segment.FirstSequence == record.Segments[index - 1].LastSequence + 1);
        }

        if (!isRight)
            throw new CorruptReplicasException($"The head of ledger {ledger} has invalid segment or snapshot references.");
    }

    /// <exception cref="InvalidOperationException">It names what it condemns.</exception>
    public byte[] Write()
    {
        if (Condemned.Count > 0 && DirectNames().FirstOrDefault(Condemned.Contains) is { Value.Length: > 0 } named)
            throw new InvalidOperationException($"A head must not reference {named}, because it condemns that blob.");
        return BlobFrame.Write(
            BlobKind.Head, _record, _record.Condemnations > 0 ? BlobFrame.MinimumReaderOfCondemned : BlobFrame.MinimumReader);
    }

    /// <summary>The length that <see cref="Write"/> would have.</summary>
    public int CalculateLength() => BlobFrame.Length + _record.CalculateSize();

    /// <summary>How many bytes of entries and summary the next head has room for.</summary>
    public int CalculateRoom() => MaximumLength - Reserve - CalculateLength() + (_record.Summary?.Content.Length ?? 0);

    /// <summary>How long a summary may be, given the room that a head has left.</summary>
    public static int SummaryRoomOf(int room, RegionSet regions) =>
        Math.Min(room - SummaryOverhead, regions.IsUpgradeFinalized ? MaximumSummaryLength : MaximumSummaryLengthBeforeFinalizing);

    /// <summary>This head with newer entries, written by <paramref name="writerRelease"/>, and with the summary of the state after them.</summary>
    public LedgerHead With(IReadOnlyList<Entry> entries, string writerRelease, ByteString? summary = null)
    {
        var next = _record.Share();
        next.WriterRelease = writerRelease;
        foreach (var entry in entries)
        {
            next.Tail.Add(entry.Bytes);
            next.Sequence = entry.Sequence;
            next.LastHash = entry.Hash.ToByteString();
        }

        next.Summary = summary is null ? null : new HeadSummary { Sequence = next.Sequence, LastHash = next.LastHash, Content = summary };
        return new LedgerHead(next);
    }

    /// <summary>The part of this head that immutable blobs hold: it ends at the newest segment or snapshot. For reading only, never written.</summary>
    /// <returns><see langword="null"/> if all entries are in the tail.</returns>
    public LedgerHead? WithoutTail()
    {
        var (segment, snapshot) = (Segments.Count > 0 ? Segments[^1] : null, Snapshots.Count > 0 ? Snapshots[^1] : null);
        if (segment is null && snapshot is null)
            return null;
        var part = _record.Share();
        part.Tail.Clear();
        part.Tail.Capacity = 0;
        part.Summary = null;
        (part.Sequence, part.LastHash) = snapshot is not null && snapshot.Sequence >= (segment?.LastSequence ?? 0)
            ? (snapshot.Sequence, snapshot.LastHash)
            : (segment!.LastSequence, segment.LastHash);
        return new LedgerHead(part);
    }

    /// <summary>This head with entries moved out of the tail.</summary>
    public LedgerHead With(Fold fold)
    {
        var next = _record.Share();
        var left = next.Tail.Skip((int)(fold.Segment.LastSequence - TailStart + 1)).ToArray();
        next.Tail.Clear();
        next.Tail.AddRange(left);
        var kept = next.Segments.Skip(fold.IndexedSegments).SkipLast(fold.MergedSegments).ToArray();
        next.Segments.Clear();
        next.Segments.AddRange(kept);
        next.Segments.Add(fold.Segment);
        if (fold.Index is not null)
            next.Index = fold.Index;
        return new LedgerHead(next);
    }

    /// <summary>This head with another list of condemned blobs in place of the one before.</summary>
    /// <param name="blobs">At most <see cref="CondemnedBlobs.Maximum"/>.</param>
    /// <param name="since">A label: when they were condemned first.</param>
    public LedgerHead Condemning(IEnumerable<BlobKey> blobs, DateTimeOffset since)
    {
        var next = _record.Share();
        next.Condemned.Clear();
        next.Condemned.AddRange(blobs.Select(CondemnedBlobs.ToStored));
        next.Condemnations++;
        next.CondemnedUnixMs = since.ToUnixTimeMilliseconds();
        return new LedgerHead(next);
    }

    /// <summary>This head without condemned blobs that were written anew.</summary>
    public LedgerHead Sparing(IReadOnlySet<BlobKey> blobs)
    {
        var next = _record.Share();
        var keys = new LedgerKeys(new LedgerId(next.LedgerId));
        var left = next.Condemned.Where(blob => !blobs.Contains(CondemnedBlobs.ToKey(keys, blob))).ToArray();
        next.Condemned.Clear();
        next.Condemned.AddRange(left);
        return new LedgerHead(next);
    }

    /// <summary>This head with a newer snapshot.</summary>
    public LedgerHead With(SnapshotReference snapshot)
    {
        var next = _record.Share();
        next.Snapshots.Add(snapshot);
        while (next.Snapshots.Count > MaximumSnapshots)
            next.Snapshots.RemoveAt(SnapshotSchedule.ChooseDropped(next.Snapshots, next.BeginsWithSnapshot));
        return new LedgerHead(next);
    }

    /// <summary>This head without the history before a snapshot.</summary>
    /// <param name="beginning">Of an entry that has left the tail.</param>
    /// <param name="index">Names the segments after it that are not in the next list.</param>
    /// <param name="segments">The newest segments, up to the tail; at least one.</param>
    /// <param name="moments">What is left of the history before it, oldest first; only the newest are taken.</param>
    public LedgerHead BeginningWith(
        SnapshotReference beginning, SegmentIndexReference? index, IEnumerable<SegmentReference> segments, IEnumerable<SnapshotReference> moments)
    {
        var next = _record.Share();
        next.BeginsWithSnapshot = true;
        next.Index = index;
        next.Segments.Clear();
        next.Segments.AddRange(segments);
        var snapshots = next.Snapshots.Where(snapshot => snapshot.Sequence > beginning.Sequence).TakeLast(MaximumSnapshots - 1).Prepend(beginning).ToArray();
        next.Snapshots.Clear();
        next.Snapshots.AddRange(snapshots);
        next.Moments.Clear();
        next.Moments.AddRange(moments.TakeLast(MaximumMoments));
        return new LedgerHead(next);
    }

    /// <summary>This head with another index of its older segments.</summary>
    public LedgerHead WithIndex(SegmentIndexReference? index)
    {
        var next = _record.Share();
        next.Index = index;
        return new LedgerHead(next);
    }

    /// <summary>The blobs that the head names itself: without what its index or a snapshot's chunks name.</summary>
    public IEnumerable<BlobKey> DirectNames()
    {
        var keys = new LedgerKeys(new LedgerId(_record.LedgerId));
        return Segments.Select(segment => keys.Segment(BlobHash.Of(segment.Sha256)))
            .Concat(Snapshots.Concat(Moments).Select(snapshot => keys.Snapshot(BlobHash.Of(snapshot.Sha256))))
            .Concat(Index is null ? [] : [keys.Index(BlobHash.Of(Index.Sha256))]);
    }

    private static HashSet<BlobKey> ReadCondemned(HeadRecord record)
    {
        if (record.Condemned.Count == 0)
            return Nothing;
        var keys = new LedgerKeys(new LedgerId(record.LedgerId));
        return [.. record.Condemned.Select(blob => CondemnedBlobs.ToKey(keys, blob))];
    }
}
