using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Garbage;

/// <summary>Derives a ledger's references a second time, and stops one run of the collector if it would remove a referenced blob (rule G5).</summary>
/// <remarks>
/// It must share no code with the collector's own derivation, and compares hashes instead of keys. It judges only heads that the collector has read or
/// committed, and whose references the collector therefore knows. So no race makes it fail. It reads each blob once. One call at a time.
/// </remarks>
/// <param name="settings">The settings of all ledgers.</param>
/// <param name="blobs">The ledger's blobs.</param>
/// <param name="findContentAsync">Finds the content that a head references; <see langword="null"/> if the ledger's entries name none.</param>
internal sealed class DeletionCheck(
    LedgerSettings settings, LedgerBlobs blobs, Func<LedgerBlobs, LedgerHead, CancellationToken, Task<IReadOnlySet<BlobHash>>>? findContentAsync)
{
    private readonly HashSet<BlobHash> _history = [];

    // The uncondemned blobs that were on a quorum before the last deletes, and so must still exist.
    private List<BlobKey> _bystanders = [];

    /// <summary>Describes what is wrong with a head that a collector derived from another one; <see langword="null"/> if nothing is.</summary>
    public static string? FindFault(LedgerHead head, LedgerHead next) =>
        next.Chain != head.Chain ? $"would have replaced the head at entry {head.Sequence} by one at entry {next.Sequence}"
        : next.DirectNames().Any(next.Condemned.Contains) ? "would have condemned a blob that the head references"
        : next.Condemnations != head.Condemnations && !(next.DirectNames().SequenceEqual(head.DirectNames()) && next.Tail.SequenceEqual(head.Tail))
            ? "would have changed the history in a condemnation"
            : null;

    /// <summary>Checks blobs before they are condemned. A referenced blob would stay on the list, and block later collections.</summary>
    /// <exception cref="WrongDeletionException">The head references one of them.</exception>
    /// <exception cref="ReplicationException">The references cannot be read.</exception>
    public async Task RequireUnreferencedAsync(LedgerHead head, IEnumerable<BlobKey> keys, CancellationToken cancellationToken)
    {
        var byKind = keys.ToLookup(key => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal), BlobHash.In);
        try
        {
            if (byKind.Contains(false))
                Refuse(byKind[false], await FindHistoryAsync(head, cancellationToken), "segments, indexes or snapshots");
            if (byKind.Contains(true) && findContentAsync is not null)
                Refuse(byKind[true], await findContentAsync(blobs, head, cancellationToken), "content chunks");
        }
        catch (CorruptReplicasException exception)
        {
            await CollectedMeanwhile.ThrowAsync(settings, blobs.Keys, head, exception, cancellationToken);
            throw;
        }
    }

    /// <summary>Checks the very blobs whose copies are deleted next.</summary>
    /// <param name="condemnation">The head that the collector has committed.</param>
    /// <param name="listing">The listing that has the copies.</param>
    /// <param name="keys">The blobs.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="RequireUnreferencedAsync"/>
    public async Task BeforeDeleteAsync(LedgerHead condemnation, LedgerListing listing, IReadOnlySet<BlobKey> keys, CancellationToken cancellationToken)
    {
        if (!keys.IsSubsetOf(condemnation.Condemned))
            throw WrongDeletionException.Report(settings, blobs.Keys.Id, "would have deleted a blob that the head does not condemn");
        await RequireUnreferencedAsync(condemnation, keys, cancellationToken);
        var copies = listing.Regions.Values.SelectMany(region => region.Keys).Where(key => !condemnation.Condemned.Contains(key));
        _bystanders = [.. copies.CountBy(key => key).Where(blob => blob.Value >= settings.Regions.Quorum.Size).Select(blob => blob.Key)];
    }

    /// <summary>Checks once that the last deletes removed no other blob.</summary>
    /// <param name="listing">A listing that began after them; <see langword="null"/> if another collector may have deleted more since.</param>
    /// <exception cref="WrongDeletionException">A blob that was on a quorum and not condemned is in no region.</exception>
    public void AfterDelete(LedgerListing? listing)
    {
        var gone = listing is { Unlisted.Count: 0 } ? _bystanders.Count(key => !listing.Regions.Values.Any(region => region.ContainsKey(key))) : 0;
        _bystanders = [];
        if (gone > 0)
        {
            throw WrongDeletionException.Report(
                settings, blobs.Keys.Id, $"has deleted {gone} uncondemned blobs, which 'pim vault repair' brings back", hasDeleted: true);
        }
    }

    private void Refuse(IEnumerable<BlobHash> candidates, IReadOnlySet<BlobHash> referenced, string kind)
    {
        if (candidates.Where(referenced.Contains).ToList() is [var first, ..] live)
            throw WrongDeletionException.Report(settings, blobs.Keys.Id, $"took {live.Count} referenced {kind} for garbage, such as {first}");
    }

    private async Task<HashSet<BlobHash>> FindHistoryAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var found = head.Segments.Select(segment => segment.Sha256).ToList();
        var roots = head.Snapshots.Concat(head.Moments).Select(snapshot => snapshot.Sha256).Where(root => !_history.Contains(BlobHash.Of(root))).ToList();
        foreach (var root in await Task.WhenAll(roots.Select(BlobHash.Of).Select(hash => ReadAsync(blobs.Keys.Snapshot(hash)))))
            found.AddRange(BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, root).Chunks);
        for (var index = head.Index; index is { IsPending: false } && !_history.Contains(BlobHash.Of(index.Sha256));)
        {
            var record = BlobFrame.Read(BlobKind.SegmentIndex, SegmentIndexRecord.Parser, await ReadAsync(blobs.Keys.Index(BlobHash.Of(index.Sha256))));
            found.AddRange(record.Segments.Select(segment => segment.Sha256).Append(index.Sha256));
            index = record.Previous;
        }

        _history.UnionWith(found.Concat(roots).Select(BlobHash.Of));
        return _history;

        Task<ReadOnlyMemory<byte>> ReadAsync(BlobKey key) => blobs.Blobs.ReadAsync(key, BlobHash.In(key), cancellationToken);
    }
}
