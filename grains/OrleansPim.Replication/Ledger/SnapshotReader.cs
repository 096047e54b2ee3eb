using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger;

/// <summary>Reads a ledger's state from a snapshot.</summary>
internal static class SnapshotReader
{
    /// <summary>Reads the snapshot that a head names.</summary>
    /// <exception cref="CorruptReplicasException">Lost, or not what the reference names.</exception>
    public static Task<TState> ReadAsync<TState>(LedgerBlobs blobs, SnapshotReference reference, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState> => ReadAsync<TState>(blobs, reference, mayBePartial: false, cancellationToken);

    /// <summary>Reads the snapshot that a head names, optionally without its deferred records.</summary>
    /// <exception cref="CorruptReplicasException">Lost, or not what the reference names.</exception>
    public static Task<TState> ReadAsync<TState>(LedgerBlobs blobs, SnapshotReference reference, bool mayBePartial, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState> =>
        ReadAsync(hash => blobs.Blobs.ReadAsync(blobs.Keys.Snapshot(hash), hash, cancellationToken), reference, mayBePartial, TState.NewBuilder());

    /// <summary>Reads a snapshot from any source of blobs into a new builder.</summary>
    /// <exception cref="CorruptReplicasException">Lost, or not what the reference names.</exception>
    public static async Task<TState> ReadAsync<TState>(
        Func<BlobHash, Task<ReadOnlyMemory<byte>>> readAsync, SnapshotReference reference, bool mayBePartial, ILedgerStateBuilder<TState> builder)
        where TState : class, ILedgerState<TState>
    {
        var hash = BlobHash.Of(reference.Sha256);
        var blob = await readAsync(hash);
        var snapshot = BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, blob);
        if (snapshot.Sequence != reference.Sequence || snapshot.LastHash != reference.LastHash)
            throw new CorruptReplicasException(
                $"Snapshot {hash} was taken at entry {snapshot.Sequence}, but its reference specifies entry {reference.Sequence}.");
        if (snapshot.DeferredChunks > snapshot.Chunks.Count)
            throw new CorruptReplicasException($"Snapshot {hash} defers more chunks than it has.");

        var skipped = mayBePartial ? (int)snapshot.DeferredChunks : 0;
        Add(builder, snapshot.Records);
        foreach (var run in snapshot.Chunks.SkipLast(skipped).Chunk(LedgerBlobs.ReadConcurrency))
        {
            foreach (var chunk in await Task.WhenAll(run.Select(name => ReadChunkAsync(readAsync(BlobHash.Of(name))))))
            {
                Add(builder, chunk.Records);
                await Task.Yield();
            }
        }

        return LedgerDigest.Check(skipped > 0 ? builder.BuildPartial() : builder.Build(), LedgerDigest.Of(reference.Digest), reference.Sequence);
    }

    private static void Add<TState>(ILedgerStateBuilder<TState> builder, IEnumerable<ByteString> records)
    {
        foreach (var record in records)
            builder.Add(record.Memory);
    }

    private static async Task<SnapshotChunkRecord> ReadChunkAsync(Task<ReadOnlyMemory<byte>> reading) =>
        BlobFrame.Read(BlobKind.SnapshotChunk, SnapshotChunkRecord.Parser, await reading);
}
