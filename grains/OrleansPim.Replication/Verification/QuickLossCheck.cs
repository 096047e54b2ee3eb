using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Verification;

/// <summary>Checks in one region that ledgers still have their head, every blob that the head names, and the chunks of their newest snapshot.</summary>
/// <remarks>
/// A ledger costs at most two reads, and neighbouring ledgers share their listings. Content, and history that only an index or an older snapshot names, are
/// not checked. The result only selects work: one region proves no loss, so <see cref="LedgerSearch{TState}"/> decides. Changes nothing. Thread-safe.
/// </remarks>
internal sealed class QuickLossCheck(LedgerSettings settings)
{
    /// <summary>How many ledgers are read together.</summary>
    private const int Lanes = 8;

    /// <summary>How many listing entries are requested for each blob that is sought, because older history and garbage are listed between them.</summary>
    private const int LinesPerBlob = 4;

    private readonly ReplicaClock _clock = new(settings.Time, settings.RegisterOptions.ReplicaTimeout);

    /// <summary>Whether a snapshot's blob is a list of chunks. A short snapshot that is not packed has none.</summary>
    public static bool HasChunks(SnapshotReference snapshot) => snapshot.IsPacked || snapshot.Length > SnapshotWriter.ChunkLength;

    /// <summary>Returns the keys of the chunks that a snapshot's blob lists.</summary>
    public static IEnumerable<BlobKey> ChunksOf(LedgerKeys keys, ReadOnlyMemory<byte> snapshot) =>
        BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, snapshot).Chunks.Select(chunk => keys.Snapshot(BlobHash.Of(chunk)));

    /// <summary>Returns the ledgers for which the region lacks any of these blobs, or cannot read one.</summary>
    /// <exception cref="RegionUnavailableException">The region does not respond.</exception>
    public async Task<HashSet<LedgerId>> FindSuspectsAsync(Region region, IEnumerable<LedgerId> ids, CancellationToken cancellationToken)
    {
        var (suspects, owners) = (new HashSet<LedgerId>(), new Dictionary<BlobKey, LedgerId>());
        foreach (var together in ids.Chunk(Lanes))
        {
            var found = await Task.WhenAll(together.Select(id => TryReadNamesAsync(region, new LedgerKeys(id), cancellationToken)));
            foreach (var (id, names) in together.Zip(found))
            {
                if (names is null)
                    suspects.Add(id);
                names?.ForEach(name => owners[name] = id);
            }
        }

        suspects.UnionWith((await FindAbsentAsync(region, [.. owners.Keys.Order()], cancellationToken)).Select(key => owners[key]));
        return suspects;
    }

    // Returns the keys of the blobs that the ledger needs, or null if its head or newest snapshot is missing or unreadable.
    private async Task<List<BlobKey>?> TryReadNamesAsync(Region region, LedgerKeys keys, CancellationToken cancellationToken)
    {
        var answer = await ReplicaReader.ReadAsync(region, keys.Head, settings.Regions.ConfigurationId, _clock, cancellationToken);
        if (answer is { Kind: AnswerKind.Unavailable, IsArchived: false, IsUnreadable: false })
            throw new RegionUnavailableException(RegionFailure.Unreachable, $"{region.Name}: {answer.Failure}");
        if (answer is not { Kind: AnswerKind.Record, Record: { Accepted.Version: > 0 } record })
            return null;
        try
        {
            var head = LedgerHead.Read(keys.Id, record.Payload);
            if (head.Snapshots is not [.., var newest] || !HasChunks(newest))
                return [.. head.DirectNames()];
            var hash = BlobHash.Of(newest.Sha256);
            return await settings.NewStore(region).ReadAsync(keys.Snapshot(hash), cancellationToken) is { } blob && BlobHash.Of(blob.Content.Span) == hash
                ? [.. head.DirectNames(), .. ChunksOf(keys, blob.Content)]
                : null;
        }
        catch (Exception exception) when (
            exception is ReplicationException or RegionUnavailableException { Reason: RegionFailure.Archived or RegionFailure.Unreadable })
        {
            // The full search meets the same cause, and reports it.
            return null;
        }
    }

    // Each page starts just before the next blob that is sought, so the listing skips other kinds of blobs and other ledgers.
    private async Task<List<BlobKey>> FindAbsentAsync(Region region, List<BlobKey> sought, CancellationToken cancellationToken)
    {
        var (store, absent, cursor) = (settings.NewStore(region), new List<BlobKey>(), default(BlobKey?));
        for (var next = 0; next < sought.Count;)
        {
            var first = sought[next].Value;
            var (prefix, before) = (first[..(first.IndexOf('/', StringComparison.Ordinal) + 1)], new BlobKey(first[..^1]));
            var left = sought.Skip(next).TakeWhile(key => key.Value.StartsWith(prefix, StringComparison.Ordinal)).ToList();
            var after = cursor is { } last && last.CompareTo(before) > 0 ? last : before;
            var page = await store.ListAsync(prefix, after, Math.Min(IRegionStore.MaximumPageSize, LinesPerBlob * left.Count), cancellationToken);
            var covered = left.FindAll(key => page.After is not { } end || key.CompareTo(end) <= 0);
            absent.AddRange(covered.Except(page.Blobs.Select(blob => blob.Key)));
            (next, cursor) = (next + covered.Count, page.After);
        }

        return absent;
    }
}
