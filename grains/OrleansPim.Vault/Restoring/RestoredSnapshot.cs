using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Vault.Restoring;

/// <summary>The snapshot that the first phase of a restore writes. A region limits the number of writes, so it has as few blobs as possible.</summary>
/// <param name="Reference">The reference by which the ledger's head names the snapshot.</param>
/// <param name="Blobs">The snapshot and its chunks, by their hashes.</param>
internal sealed record RestoredSnapshot(SnapshotReference Reference, IReadOnlyDictionary<BlobHash, ReadOnlyMemory<byte>> Blobs)
{
    /// <summary>Moves a single chunk into the snapshot's own blob. Until the ledger's next snapshot, a change then loads the bodies too.</summary>
    /// <exception cref="CorruptReplicasException">The chunk is missing or damaged.</exception>
    public RestoredSnapshot Join()
    {
        var snapshot = BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, BlobOf(BlobHash.Of(Reference.Sha256)));
        if (snapshot.Chunks is not [var chunk])
            return this;
        snapshot.Records.AddRange(BlobFrame.Read(BlobKind.SnapshotChunk, SnapshotChunkRecord.Parser, BlobOf(BlobHash.Of(chunk))).Records);
        snapshot.Chunks.Clear();
        snapshot.DeferredChunks = 0;

        // A reader refuses a blob with more than MaximumFields fields. Each record is one field, and the sequence and the hash are two more.
        if (snapshot.Records.Count + 2 > BlobFrame.MaximumFields)
            return this;
        var blob = BlobFrame.Compress(BlobFrame.Write(BlobKind.Snapshot, snapshot, BlobFrame.MinimumReaderOfCodecs), Brotli.Fast);
        var (hash, reference) = (BlobHash.Of(blob), Reference.Clone());
        (reference.Sha256, reference.DeferredLength) = (hash.ToByteString(), 0);
        return new RestoredSnapshot(reference, new Dictionary<BlobHash, ReadOnlyMemory<byte>> { [hash] = blob });
    }

    private ReadOnlyMemory<byte> BlobOf(BlobHash hash) =>
        Blobs.TryGetValue(hash, out var blob) ? blob : throw new CorruptReplicasException("A base lacks a blob.");
}
