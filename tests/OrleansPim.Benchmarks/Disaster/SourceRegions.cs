using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>Fills the regions before the disaster, with which the restore tests compare. A ledger gets only its head and a snapshot.</summary>
/// <remarks>The snapshot is packed once for all subscribers. It comes from the sample, never from the vault.</remarks>
internal sealed class SourceRegions(LedgerSettings settings, SampleHistory history)
{
    private readonly Dictionary<LedgerId, long> _filled = [];
    private (SnapshotReference Reference, IReadOnlyList<byte[]> Blobs) _shared = (new SnapshotReference(), []);

    /// <summary>Brings a ledger to an entry.</summary>
    public async Task FillAsync(LedgerId id, EntryChain tip, CancellationToken cancellationToken)
    {
        if (_filled.GetValueOrDefault(id) == tip.Sequence)
            return;
        _filled[id] = tip.Sequence;
        if (_shared.Reference.Sequence != tip.Sequence)
            _shared = await SnapshotWriter.PackAsync(history.StateAt(tip.Sequence), tip, history.Entries[(int)tip.Sequence - 1].Time, cancellationToken);

        var (blobs, reference) = (settings.NewBlobs(id), _shared.Reference.Clone());
        var record = BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, _shared.Blobs[^1]);
        record.LastHash = reference.LastHash = tip.Hash.ToByteString();
        var own = BlobFrame.Write(BlobKind.Snapshot, record, BlobFrame.MinimumReaderOfCodecs);
        reference.Sha256 = BlobHash.Of(own).ToByteString();
        await Task.WhenAll(_shared.Blobs.SkipLast(1).Append(own)
            .Select(blob => ContentCopy.WriteAsync(settings, id, blobs.Keys.Snapshot(BlobHash.Of(blob)), blob, cancellationToken)));

        // A head has to name a segment. A test never reads it, because the snapshot is as new.
        var segment = new SegmentReference
        {
            Sha256 = reference.LastHash,
            FirstSequence = 1,
            LastSequence = tip.Sequence,
            Length = 1,
            LastHash = reference.LastHash,
        };
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings) { IsNewIfMissing = true };
        await heads.OpenAsync(forWriting: true, cancellationToken);
        await heads.WriteAsync(LedgerHead.After(id, index: null, [segment]).With(reference));
        await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
    }
}
