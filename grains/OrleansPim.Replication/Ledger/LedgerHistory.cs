using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Ledger;

/// <summary>Reads entries back, oldest first, and proves that they lead to the head.</summary>
internal static class LedgerHistory
{
    /// <summary>How many bytes of entries are read or applied before other work of the scheduler gets its turn.</summary>
    public const int SliceLength = 64 * 1024;

    /// <summary>Aggregates the entries after a sequence, up to the head.</summary>
    /// <exception cref="ReplicationException">The history cannot be read, or cannot be trusted.</exception>
    public static Task<T> AggregateAsync<T>(
        LedgerBlobs blobs, LedgerHead head, long after, DateTimeOffset since, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken) =>
        AggregateAsync(blobs, head, after, long.MaxValue, since, seed, next, cancellationToken);

    /// <summary>Aggregates a range of entries.</summary>
    /// <param name="blobs">The ledger's blobs.</param>
    /// <param name="head">Where the history ends.</param>
    /// <param name="after">Entries up to this sequence (inclusive) are skipped, as are truncated ones; 0 for none.</param>
    /// <param name="until">The last entry to add. Later segments are not read: the head's reference to a segment proves its entries.</param>
    /// <param name="since">
    /// Leading segments that end before this time are skipped. Times come from the writers' clocks, and older entries may still be included.
    /// </param>
    /// <param name="seed">The initial value.</param>
    /// <param name="next">Adds one entry.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The history cannot be read, or cannot be trusted.</exception>
    public static async Task<T> AggregateAsync<T>(
        LedgerBlobs blobs, LedgerHead head, long after, long until, DateTimeOffset since, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken)
    {
        var sum = seed;
        after = Math.Max(after, head.Beginning?.Sequence ?? 0);
        EntryChain? chain = null;
        var found = await blobs.FindSegmentsAsync(head, after, cancellationToken);
        var segments = found.Where(segment => segment.FirstSequence <= until).ToList();
        foreach (var group in segments.SkipWhile(segment => segment.LastTimeUnixMs < since.ToUnixTimeMilliseconds()).Chunk(LedgerBlobs.ReadConcurrency))
        {
            foreach (var entries in await Task.WhenAll(group.Select(segment => blobs.ReadSegmentAsync(segment, cancellationToken))))
                await AddAsync(entries);
        }

        var end = head.Chain;
        if (until >= Math.Min(head.TailStart, head.Sequence))
            await AddAsync(head.Tail);
        else if (segments is [.., var last])
            end = new EntryChain(last.LastSequence, BlobHash.Of(last.LastHash));
        return chain is null || chain == end
            ? sum
            : throw new CorruptReplicasException($"The history of ledger {blobs.Keys.Id} ends at entry {chain.Value.Sequence} and does not lead to its head.");

        async Task AddAsync(IEnumerable<ByteString> entries)
        {
            var slice = 0;
            foreach (var bytes in entries)
            {
                var entry = Entry.Read(bytes);
                if (chain is null && since == DateTimeOffset.MinValue && entry.Sequence > after + 1)
                    throw new CorruptReplicasException($"The history of ledger {blobs.Keys.Id} starts at entry {entry.Sequence} instead of {after + 1}.");

                // The first entry's previous hash is taken on trust here. The final comparison with the head verifies the whole chain.
                chain = (chain ?? new EntryChain(entry.Sequence - 1, entry.PreviousHash)).Next(entry);
                if (entry.Sequence > after && entry.Sequence <= until)
                    sum = next(sum, entry);
                slice += bytes.Length;
                if (slice < SliceLength)
                    continue;
                slice = 0;
                await Task.Yield();
            }
        }
    }
}
