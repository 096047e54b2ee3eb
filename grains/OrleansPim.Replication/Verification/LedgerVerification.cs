using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Verification;

/// <summary>Verifies a whole ledger in every region: its existence record, its head, and every segment, index and snapshot.</summary>
/// <remarks>
/// Unlike an opening, it replays the whole history instead of trusting a later snapshot. Changes nothing. It reads one blob at a time, so it can run while the
/// ledger is in use; changes made meanwhile are not verified.
/// </remarks>
internal sealed class LedgerVerification<TState>(LedgerId id, VerificationFindings findings, ReplicaVerification replicas)
    where TState : class, ILedgerState<TState>
{
    private readonly LedgerKeys _keys = new(id);
    private readonly Dictionary<long, BlobHash> _hashes = [];
    private readonly Dictionary<long, LedgerDigest?> _digests = [];

    /// <summary>Called for every entry in order, with the state before that entry.</summary>
    public Action<TState, Entry>? Watcher { get; init; }

    /// <summary>Whether the ledger is recorded to exist.</summary>
    public bool Exists { get; private set; }

    /// <summary>The head that was walked; <see langword="null"/> if none could be read.</summary>
    public LedgerHead? Head { get; private set; }

    /// <summary>Verifies everything that the head leads to.</summary>
    /// <returns>The state after the whole history; <see langword="null"/> if the history cannot be read to its end.</returns>
    public async Task<TState?> RunAsync(CancellationToken cancellationToken)
    {
        Exists = await replicas.ReadAsync("existence", _keys.Existence, cancellationToken) is not null;
        if (await replicas.ReadAsync("head", _keys.Head, cancellationToken) is not { } value)
        {
            if (Exists)
                findings.Report($"Ledger {id} exists, but its head cannot be read.");
            return null;
        }

        try
        {
            var head = Head = LedgerHead.Read(id, value.Payload);
            var state = await WalkAsync(head, cancellationToken);
            if (head.Digest is { } digest && state.Digest != digest)
                findings.Report($"The entries do not add up to the digest in the head, which version {head.WriterRelease} wrote.");
            foreach (var snapshot in head.Snapshots)
                await VerifyAsync(snapshot, cancellationToken);
            foreach (var moment in head.Moments)
                await ReadPartsAsync(BlobHash.Of(moment.Sha256), cancellationToken);
            return state;
        }
        catch (CorruptReplicasException exception)
        {
            findings.Report(exception.Message);
            return null;
        }
    }

    /// <summary>After a run without problems: loads each snapshot as an opening does, and compares its state with that of the entries.</summary>
    /// <exception cref="QuorumUnavailableException">A snapshot cannot be read now.</exception>
    public async Task CompareSnapshotsAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var blobs = new LedgerBlobs(id, new ImmutableBlobs(settings.Regions, settings.Options, settings.Time, settings.Logger) { FillsHoles = false });
        foreach (var snapshot in Head?.Snapshots ?? [])
        {
            try
            {
                var state = await SnapshotReader.ReadAsync<TState>(blobs, snapshot, mayBePartial: true, cancellationToken);
                LedgerDigest.Check(state, _digests.GetValueOrDefault(snapshot.Sequence), snapshot.Sequence);
            }
            catch (CorruptReplicasException exception)
            {
                var fault = exception.IsContradiction ? "has other items than the entries before it." : $"cannot be loaded. {exception.Message}";
                findings.Report($"Snapshot {BlobHash.Of(snapshot.Sha256)} at entry {snapshot.Sequence} {fault}");
            }
        }
    }

    private async Task<TState> WalkAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        foreach (var snapshot in head.Snapshots)
            _hashes[snapshot.Sequence] = default;
        var (state, chain) = (TState.Empty, EntryChain.Start(id));
        if (head.Beginning is { } beginning)
            (state, chain) = (await ReadAsync(beginning, cancellationToken), new EntryChain(beginning.Sequence, BlobHash.Of(beginning.LastHash)));
        var start = chain.Sequence;
        _hashes[start] = chain.Hash;
        foreach (var segment in await FindSegmentsAsync(head, cancellationToken))
        {
            var hash = BlobHash.Of(segment.Sha256);
            var blob = await replicas.ReadAsync("segments", _keys.Segment(hash), hash, cancellationToken)
                ?? throw new CorruptReplicasException($"The history ends at entry {chain.Sequence}: segment {hash} is lost or referenced twice.");
            var given = (int)Math.Max(0, start - segment.FirstSequence + 1);
            (state, chain) = Take(state, chain, BlobFrame.Read(BlobKind.Segment, SegmentRecord.Parser, blob).Entries.Skip(given));
        }

        (state, chain) = Take(state, chain, head.Tail.Skip((int)Math.Max(0, start - head.TailStart + 1)));
        return chain == head.Chain
            ? state
            : throw new CorruptReplicasException($"The history ends at entry {chain.Sequence} and does not lead to entry {head.Sequence} of the head.");
    }

    private (TState State, EntryChain Chain) Take(TState state, EntryChain chain, IEnumerable<ByteString> entries)
    {
        foreach (var bytes in entries)
        {
            var entry = Entry.Read(bytes);
            chain = chain.Next(entry);
            Watcher?.Invoke(state, entry);
            state = state.Apply(entry);
            findings.Entries = chain.Sequence;
            if (!_hashes.ContainsKey(chain.Sequence))
                continue;
            _hashes[chain.Sequence] = chain.Hash;
            _digests[chain.Sequence] = state.Digest;
        }

        return (state, chain);
    }

    private async Task<List<SegmentReference>> FindSegmentsAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var segments = head.Segments.ToList();
        for (var index = head.Index; index is not null;)
        {
            var hash = BlobHash.Of(index.Sha256);
            var blob = await replicas.ReadAsync("indexes", _keys.Index(hash), hash, cancellationToken)
                ?? throw new CorruptReplicasException($"Index {hash}, which references older segments, is lost.");
            var record = LedgerBlobs.ParseIndex(blob);
            segments.InsertRange(0, record.Segments);
            index = record.Previous;
        }

        return segments;
    }

    // The history before this snapshot was truncated, so the snapshot has to be trusted.
    private async Task<TState> ReadAsync(SnapshotReference beginning, CancellationToken cancellationToken)
    {
        var builder = TState.NewBuilder();
        var snapshot = BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, await ReadPartAsync(BlobHash.Of(beginning.Sha256)));
        foreach (var record in snapshot.Records)
            builder.Add(record.Memory);
        foreach (var chunk in snapshot.Chunks.Select(BlobHash.Of))
        {
            foreach (var record in BlobFrame.Read(BlobKind.SnapshotChunk, SnapshotChunkRecord.Parser, await ReadPartAsync(chunk)).Records)
                builder.Add(record.Memory);
        }

        return LedgerDigest.Check(builder.Build(), LedgerDigest.Of(beginning.Digest), beginning.Sequence);

        async Task<ReadOnlyMemory<byte>> ReadPartAsync(BlobHash hash) =>
            await replicas.ReadAsync("snapshots", _keys.Snapshot(hash), hash, cancellationToken)
            ?? throw new CorruptReplicasException($"The history starts with the snapshot at entry {beginning.Sequence}, but its blob {hash} is lost.");
    }

    private async Task VerifyAsync(SnapshotReference reference, CancellationToken cancellationToken)
    {
        var hash = BlobHash.Of(reference.Sha256);
        if (_hashes[reference.Sequence] != BlobHash.Of(reference.LastHash))
            findings.Report($"Snapshot {hash} does not belong to the history that leads to the head.");
        await ReadPartsAsync(hash, cancellationToken);
    }

    private async Task ReadPartsAsync(BlobHash hash, CancellationToken cancellationToken)
    {
        if (await replicas.ReadAsync("snapshots", _keys.Snapshot(hash), hash, cancellationToken) is not { } blob)
            return;
        foreach (var chunk in BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, blob).Chunks.Select(BlobHash.Of))
            await replicas.ReadAsync("snapshots", _keys.Snapshot(chunk), chunk, cancellationToken);
    }
}
