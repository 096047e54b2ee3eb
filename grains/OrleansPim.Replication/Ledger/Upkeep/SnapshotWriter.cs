using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Writes a snapshot of a ledger's state. It runs off the commit path, in slices; the state is immutable, so commits need not wait.</summary>
internal sealed class SnapshotWriter
{
    /// <summary>Records beyond this many bytes go to chunks of about this length.</summary>
    public const int ChunkLength = 1024 * 1024;

    /// <summary>How many bytes are serialised before other work of the scheduler gets its turn.</summary>
    private const int SliceLength = 64 * 1024;

    private readonly Func<byte[], byte[]> _compress;
    private readonly Func<BlobHash, byte[], CancellationToken, Task> _writeAsync;
    private readonly bool _isPacked;
    private readonly ChunkList _immediate = new(isDeferred: false);
    private readonly ChunkList _deferred = new(isDeferred: true);
    private long _length;
    private long _deferredLength;

    private SnapshotWriter(bool isPacked, Func<byte[], byte[]> compress, Func<BlobHash, byte[], CancellationToken, Task> writeAsync) =>
        (_isPacked, _compress, _writeAsync) = (isPacked, compress, writeAsync);

    /// <summary>Writes <paramref name="state"/>, which includes the entries up to <paramref name="chain"/>, and reads it back.</summary>
    /// <exception cref="Errors.ReplicationException">Nothing changed; try again.</exception>
    public static async Task<WrittenSnapshot> WriteAsync<TState>(
        LedgerBlobs blobs, TState state, EntryChain chain, DateTimeOffset time, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var (compressor, keys, readBack) = (blobs.Blobs.Compressor, new List<BlobKey>(), new SnapshotReadBack());
        var writer = new SnapshotWriter(compressor.IsThorough, compressor.Compress, (hash, blob, stop) =>
        {
            keys.Add(blobs.Keys.Snapshot(hash));
            readBack.Add(hash, blob);
            return blobs.Blobs.WriteAsync(keys[^1], blob, stop);
        });
        await writer.AddAsync(writer._isPacked ? state.ToPackedRecords() : state.ToRecords().Select(PackedRecord.Plain), cancellationToken);
        var reference = await writer.CompleteAsync(chain, state.Digest, time, cancellationToken);
        await readBack.CheckAsync(state, reference);
        return new WrittenSnapshot(reference, keys);
    }

    /// <summary>Creates the blobs of a packed snapshot in memory, exactly as a region would store them.</summary>
    public static async Task<(SnapshotReference Reference, IReadOnlyList<byte[]> Blobs)> PackAsync<TState>(
        TState state, EntryChain chain, DateTimeOffset time, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = new List<byte[]>();
        var writer = new SnapshotWriter(isPacked: true, blob => BlobFrame.Compress(blob, Brotli.Small), (_, blob, _) =>
        {
            blobs.Add(blob);
            return Task.CompletedTask;
        });
        await writer.AddAsync(state.ToPackedRecords(), cancellationToken);
        return (await writer.CompleteAsync(chain, state.Digest, time, cancellationToken), blobs);
    }

    private async Task AddAsync(IEnumerable<PackedRecord> records, CancellationToken cancellationToken)
    {
        var slice = 0;
        foreach (var record in records)
        {
            var chunks = record.IsDeferred ? _deferred : _immediate;
            if (chunks.OpenLength + record.Bytes.Length > ChunkLength)
                await CloseChunkAsync(chunks, cancellationToken);
            chunks.Open.Records.Add(UnsafeByteOperations.UnsafeWrap(record.Bytes));
            chunks.OpenLength += record.Bytes.Length;
            _length += record.UnpackedLength - record.Bytes.Length;
            _deferredLength += record.IsDeferred ? record.UnpackedLength : 0;
            slice += record.Bytes.Length;
            if (slice >= SliceLength)
            {
                slice = 0;
                await Task.Yield();
            }
        }
    }

    private async Task<SnapshotReference> CompleteAsync(EntryChain chain, LedgerDigest? digest, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var snapshot = new SnapshotRecord { Sequence = chain.Sequence, LastHash = chain.Hash.ToByteString() };

        // Records that fit into the snapshot's own blob need no chunk.
        if (_immediate.Names.Count == 0)
            snapshot.Records.AddRange(_immediate.Open.Records);
        else
            await CloseChunkAsync(_immediate, cancellationToken);
        await CloseChunkAsync(_deferred, cancellationToken);
        snapshot.Chunks.AddRange(_immediate.Names.Concat(_deferred.Names));
        snapshot.DeferredChunks = (uint)_deferred.Names.Count;
        var hash = await WriteBlobAsync(BlobKind.Snapshot, snapshot, compresses: true, cancellationToken);
        return new SnapshotReference
        {
            Sha256 = hash.ToByteString(),
            Sequence = chain.Sequence,
            LastHash = snapshot.LastHash,
            Length = _length,
            TimeUnixMs = time.ToUnixTimeMilliseconds(),
            IsPacked = _isPacked,
            DeferredLength = _deferredLength,
            Digest = digest?.ToStored(),
        };
    }

    private async Task CloseChunkAsync(ChunkList chunks, CancellationToken cancellationToken)
    {
        if (chunks.Open.Records.Count == 0)
            return;
        chunks.Names.Add((await WriteBlobAsync(BlobKind.SnapshotChunk, chunks.Open, !chunks.IsDeferred, cancellationToken)).ToByteString());
        (chunks.Open, chunks.OpenLength) = (new SnapshotChunkRecord(), 0);
    }

    private async Task<BlobHash> WriteBlobAsync(BlobKind kind, IMessage message, bool compresses, CancellationToken cancellationToken)
    {
        // An older reader would skip packed records as unknown, and show empty collections.
        var plain = BlobFrame.Write(kind, message, _isPacked ? BlobFrame.MinimumReaderOfCodecs : BlobFrame.MinimumReader);
        var blob = compresses ? _compress(plain) : plain;
        var hash = BlobHash.Of(blob);
        await _writeAsync(hash, blob, cancellationToken);
        _length += plain.Length;
        return hash;
    }

    /// <summary>The chunks that are written, and the one that is being filled.</summary>
    private sealed class ChunkList(bool isDeferred)
    {
        public bool IsDeferred => isDeferred;

        public List<ByteString> Names { get; } = [];

        public SnapshotChunkRecord Open { get; set; } = new();

        public int OpenLength { get; set; }
    }
}

/// <summary>A snapshot that the next head may name.</summary>
/// <param name="Reference">The reference for the head.</param>
/// <param name="Blobs">The keys of the snapshot and its chunks.</param>
internal sealed record WrittenSnapshot(SnapshotReference Reference, IReadOnlyList<BlobKey> Blobs);
