using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger.Salvage;

/// <summary>Reads what is left of a history that has lost some of its blobs in every region.</summary>
/// <remarks>
/// A blob counts as lost only if it is absent or damaged in every region, so nothing is given up while a region does not answer. The remaining entries are as
/// trustworthy as those of a complete history, since the head names each segment by its hash.
/// </remarks>
internal sealed class LedgerRemains(LedgerBlobs blobs, LedgerHead head)
{
    private readonly List<LostEntries> _lost = [];

    /// <summary>The gaps found so far, oldest first.</summary>
    public IReadOnlyList<LostEntries> Lost => _lost;

    /// <summary>Aggregates the remaining entries after a sequence, oldest first.</summary>
    /// <param name="after">Where to begin: entries up to it (inclusive) are left out.</param>
    /// <param name="seed">The initial value.</param>
    /// <param name="next">Adds one entry.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="CorruptReplicasException">What is left contradicts itself, or is too new for this release.</exception>
    /// <exception cref="QuorumUnavailableException">A region that may have a missing blob does not answer.</exception>
    public async Task<T> AggregateAsync<T>(EntryChain after, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken)
    {
        var (sum, chain) = (seed, after);
        foreach (var segment in await FindSegmentsAsync(after.Sequence, cancellationToken))
            Add(await ReadAsync(segment, cancellationToken));
        Add(head.Tail);
        Lose(head.Sequence + 1);
        return chain.Sequence < head.Sequence || chain == head.Chain
            ? sum
            : throw new CorruptReplicasException($"The remaining history of ledger {blobs.Keys.Id} does not lead to its head.");

        void Add(IEnumerable<ByteString> entries)
        {
            foreach (var entry in entries.Select(Entry.Read).SkipWhile(entry => entry.Sequence <= chain.Sequence))
            {
                // After a gap, the chain restarts from the entry's own previous hash.
                var follows = entry.Sequence == chain.Sequence + 1;
                Lose(entry.Sequence);
                chain = (follows ? chain : new EntryChain(entry.Sequence - 1, entry.PreviousHash)).Next(entry);
                sum = next(sum, entry);
            }
        }

        void Lose(long until)
        {
            if (until > chain.Sequence + 1)
                _lost.Add(new LostEntries(chain.Sequence + 1, until - 1));
        }
    }

    private async Task<IEnumerable<ByteString>> ReadAsync(SegmentReference segment, CancellationToken cancellationToken)
    {
        var hash = BlobHash.Of(segment.Sha256);
        return await TryReadAsync(blobs.Keys.Segment(hash), hash, cancellationToken) is { } blob
            ? BlobFrame.Read(BlobKind.Segment, SegmentRecord.Parser, blob).Entries
            : [];
    }

    // The search ends at a lost index, because the segments that it referenced are unknown.
    private async Task<List<SegmentReference>> FindSegmentsAsync(long after, CancellationToken cancellationToken)
    {
        var found = head.Segments.Where(segment => segment.LastSequence > after).ToList();
        for (var index = head.Index; index is not null && index.LastSequence > after;)
        {
            var hash = BlobHash.Of(index.Sha256);
            if (await TryReadAsync(blobs.Keys.Index(hash), hash, cancellationToken) is not { } blob)
                break;
            var record = LedgerBlobs.ParseIndex(blob);
            found.InsertRange(0, record.Segments.Where(segment => segment.LastSequence > after));
            index = record.Previous;
        }

        return found;
    }

    private async Task<ReadOnlyMemory<byte>?> TryReadAsync(Stores.BlobKey key, BlobHash hash, CancellationToken cancellationToken)
    {
        try
        {
            return await blobs.Blobs.TryReadAsync(key, hash, cancellationToken);
        }
        catch (CorruptReplicasException)
        {
            // Damaged in every region.
            return null;
        }
    }
}

/// <summary>A run of entries that no region holds any more.</summary>
/// <param name="First">The first of them.</param>
/// <param name="Last">The last of them.</param>
internal readonly record struct LostEntries(long First, long Last)
{
    /// <summary>The number of lost entries.</summary>
    public long Count => Last - First + 1;

    /// <inheritdoc/>
    public override string ToString() => First == Last ? $"{First}" : $"{First} to {Last}";
}
