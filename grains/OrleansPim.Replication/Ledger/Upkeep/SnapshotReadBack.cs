using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Reads a new snapshot as an opening would, and compares the result with the state that was written (rule D2). It asks no region.</summary>
internal sealed class SnapshotReadBack
{
    /// <summary>How many parts are compared before other work of the scheduler gets its turn.</summary>
    private const int SliceLength = 2_048;

    // A list, because two chunks may be equal. Each is released once it has been read, so the blobs and the second state are not in memory together.
    private readonly List<(BlobHash Hash, byte[] Bytes)> _blobs = [];

    /// <summary>Keeps a blob of the snapshot.</summary>
    public void Add(BlobHash hash, byte[] blob) => _blobs.Add((hash, blob));

    /// <exception cref="CorruptReplicasException">The snapshot is not of this state, so no head may name it.</exception>
    public async Task CheckAsync<TState>(TState written, SnapshotReference reference)
        where TState : class, ILedgerState<TState>
    {
        try
        {
            var parts = 0;
            foreach (var isEqual in written.CompareWith(await SnapshotReader.ReadAsync(TakeAsync, reference, mayBePartial: false, TState.NewBuilder())))
            {
                if (!isEqual)
                    throw new CorruptReplicasException("It differs from the state that was written.");
                if (++parts % SliceLength == 0)
                    await Task.Yield();
            }
        }
        catch (CorruptReplicasException exception)
        {
            throw new CorruptReplicasException($"A new snapshot at entry {reference.Sequence} was read back and discarded. {exception.Message}", exception)
            {
                IsContradiction = true,
            };
        }
    }

    private Task<ReadOnlyMemory<byte>> TakeAsync(BlobHash hash)
    {
        var index = _blobs.FindIndex(blob => blob.Hash == hash);
        var bytes = index >= 0 ? _blobs[index].Bytes : throw new CorruptReplicasException($"It names the blob {hash}, which was not written.");
        _blobs.RemoveAt(index);
        return Task.FromResult<ReadOnlyMemory<byte>>(bytes);
    }
}
