using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger.Salvage;

/// <summary>The remaining snapshots and segments of a ledger without a head, and the histories that they form.</summary>
/// <remarks>
/// Entries are chained by hash, so each segment identifies its predecessor. But these blobs have no MAC, so an attacker who can write one region can forge a
/// history or extend the true one. Without an operator's decision, only a history that is identical in a quorum is trusted.
/// </remarks>
internal sealed class LeftBlobs
{
    private readonly List<SnapshotReference> _snapshots = [];
    private readonly List<Run> _runs = [];
    private readonly Dictionary<BlobKey, HashSet<RegionName>> _holders = [];
    private readonly LedgerKeys _keys;
    private readonly RegionSet _regions;

    private LeftBlobs(LedgerKeys keys, RegionSet regions) => (_keys, _regions) = (keys, regions);

    /// <summary>Reads all snapshots and segments that any region lists.</summary>
    /// <exception cref="QuorumUnavailableException">A region cannot be listed now, or has no vote: the head may be there.</exception>
    public static async Task<LeftBlobs> ReadAsync(LedgerSettings settings, LedgerBlobs blobs, CancellationToken cancellationToken) =>
        await ReadAsync(settings, blobs, await LedgerListing.ReadAsync(settings, blobs.Keys.Id, cancellationToken), cancellationToken);

    /// <summary>Reads all snapshots and segments of a listing.</summary>
    public static async Task<LeftBlobs> ReadAsync(LedgerSettings settings, LedgerBlobs blobs, LedgerListing listing, CancellationToken cancellationToken)
    {
        var left = new LeftBlobs(blobs.Keys, settings.Regions);
        foreach (var (region, listed) in listing.Regions)
        {
            foreach (var key in listed.Keys)
                (left._holders.TryGetValue(key, out var holders) ? holders : left._holders[key] = []).Add(region.Name);
        }

        foreach (var key in left._holders.Keys.Order())
        {
            if (key.Value.StartsWith(LedgerKeys.SnapshotPrefix, StringComparison.Ordinal))
                await left.AddSnapshotAsync(blobs, key, cancellationToken);
            else if (key.Value.StartsWith(LedgerKeys.SegmentPrefix, StringComparison.Ordinal))
                await left.AddRunAsync(blobs, key, cancellationToken);
        }

        return left;
    }

    /// <summary>Finds the histories that no segment continues, longest first.</summary>
    public IReadOnlyList<LeftHistory> FindHistories()
    {
        var shared = Walk(key => _holders[key].Count >= _regions.Quorum.Size);
        var all = Walk(static _ => true);
        var single = _regions.Regions.Select(region => (region.Name, Places: Walk(key => _holders[key].Contains(region.Name)))).ToList();
        return
        [
            .. EndsOf(shared).Concat(EndsOf(all)).Distinct().OrderByDescending(end => end.Sequence).ThenBy(end => end.Hash.ToString(), StringComparer.Ordinal)
                .Select(end => Trace(shared.ContainsKey(end) ? shared : all, end) with
                {
                    IsShared = shared.ContainsKey(end),
                    Regions = [.. single.Where(region => region.Places.ContainsKey(end)).Select(region => region.Name)],
                }),
        ];
    }

    /// <summary>Excludes a snapshot that has lost a chunk.</summary>
    public void Remove(SnapshotReference snapshot) => _snapshots.Remove(snapshot);

    /// <summary>Reads the entries of one segment.</summary>
    /// <returns>No entries if the blob is lost or is not a segment.</returns>
    public static async Task<IReadOnlyList<Entry>> ReadEntriesAsync(LedgerBlobs blobs, BlobKey key, CancellationToken cancellationToken) =>
        await TryReadAsync(blobs, key, BlobKind.Segment, SegmentRecord.Parser, cancellationToken) is { } record ? [.. record.Entries.Select(Entry.Read)] : [];

    // Chunks have the same prefix as snapshots, and are skipped.
    private async Task AddSnapshotAsync(LedgerBlobs blobs, BlobKey key, CancellationToken cancellationToken)
    {
        if (await TryReadAsync(blobs, key, BlobKind.Snapshot, SnapshotRecord.Parser, cancellationToken) is { Sequence: > 0, LastHash.Length: BlobHash.Length } record)
            _snapshots.Add(new SnapshotReference { Sha256 = BlobHash.In(key).ToByteString(), Sequence = record.Sequence, LastHash = record.LastHash });
    }

    private async Task AddRunAsync(LedgerBlobs blobs, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            if (await ReadEntriesAsync(blobs, key, cancellationToken) is not { Count: > 0 } entries)
                return;
            var end = entries.Aggregate(new EntryChain(entries[0].Sequence - 1, entries[0].PreviousHash), static (chain, entry) => chain.Next(entry));
            _runs.Add(new Run(key, [entries[0].PreviousHash, .. entries.Select(entry => entry.Hash)], end));
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            // A segment with a broken hash chain belongs to no history.
        }
    }

    // Finds each reachable chain position and the step to it. The newest snapshots go first, so that few entries need replaying.
    private Dictionary<EntryChain, Step> Walk(Func<BlobKey, bool> isThere)
    {
        var reached = new Dictionary<EntryChain, Step>();
        var open = new Stack<EntryChain>();
        var runs = _runs.Where(run => isThere(run.Key)).ToList();
        foreach (var snapshot in _snapshots.Where(snapshot => isThere(KeyOf(snapshot))).OrderByDescending(snapshot => snapshot.Sequence))
            Reach(new EntryChain(snapshot.Sequence, BlobHash.Of(snapshot.LastHash)), new Step(snapshot, null, default));
        Reach(EntryChain.Start(_keys.Id), new Step(null, null, default));
        return reached;

        void Reach(EntryChain start, Step first)
        {
            if (reached.TryAdd(start, first))
                open.Push(start);
            while (open.TryPop(out var place))
            {
                foreach (var run in runs.Where(run => run.LeadsOnFrom(place)))
                {
                    if (reached.TryAdd(run.End, new Step(null, run.Key, place)))
                        open.Push(run.End);
                }
            }
        }
    }

    private IEnumerable<EntryChain> EndsOf(Dictionary<EntryChain, Step> reached) =>
        reached.Keys.Where(place => place.Sequence > 0 && !_runs.Exists(run => reached.ContainsKey(run.End) && run.LeadsOnFrom(place)));

    private static LeftHistory Trace(Dictionary<EntryChain, Step> reached, EntryChain end)
    {
        var segments = new List<BlobKey>();
        var step = reached[end];
        for (; step.By is { } segment; step = reached[step.From])
            segments.Insert(0, segment);
        return new LeftHistory(end, step.Start, segments);
    }

    private BlobKey KeyOf(SnapshotReference snapshot) => _keys.Snapshot(BlobHash.Of(snapshot.Sha256));

    private static async Task<T?> TryReadAsync<T>(
        LedgerBlobs blobs, BlobKey key, BlobKind kind, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : class, IMessage<T>
    {
        try
        {
            return await blobs.Blobs.TryReadAsync(key, BlobHash.In(key), cancellationToken) is { } blob ? BlobFrame.Read(kind, parser, blob) : null;
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return null;
        }
    }

    /// <summary>How a position was reached: by a snapshot, by a segment from another position, or as the start of the ledger.</summary>
    private readonly record struct Step(SnapshotReference? Start, BlobKey? By, EntryChain From);

    /// <summary>The entries of one segment.</summary>
    /// <param name="Key">The segment's key.</param>
    /// <param name="Hashes">The hash of the preceding entry, followed by the hash of each entry.</param>
    /// <param name="End">The last of them.</param>
    private sealed record Run(BlobKey Key, BlobHash[] Hashes, EntryChain End)
    {
        public bool LeadsOnFrom(EntryChain place)
        {
            var index = place.Sequence - (End.Sequence - Hashes.Length + 1);
            return index >= 0 && index < Hashes.Length - 1 && Hashes[index] == place.Hash;
        }
    }
}

/// <summary>A candidate history of a ledger without a head, assembled from its remaining snapshots and segments.</summary>
/// <param name="End">The last entry.</param>
/// <param name="Start">The newest snapshot in this history; <see langword="null"/> if the history is replayed from the first entry.</param>
/// <param name="Segments">The segments after the start, oldest first.</param>
internal sealed record LeftHistory(EntryChain End, SnapshotReference? Start, IReadOnlyList<BlobKey> Segments)
{
    private const int NameLength = 12;

    /// <summary>The name by which an operator chooses the history. It is the same in every region and every search.</summary>
    public string Name => End.Hash.ToString()[..NameLength];

    /// <summary>Whether a quorum of regions has each snapshot and segment of this history.</summary>
    public bool IsShared { get; init; }

    /// <summary>The regions that have the whole history; empty if it needs blobs from several regions.</summary>
    public IReadOnlyList<RegionName> Regions { get; init; } = [];
}
