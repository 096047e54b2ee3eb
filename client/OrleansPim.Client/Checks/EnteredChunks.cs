using System.Security.Cryptography;

namespace OrleansPim.Client.Checks;

/// <summary>Hashes a piece of a resumable upload where it enters, chunk by chunk. It shares no buffer with the code that stores the chunks.</summary>
/// <remarks>One reader may run beside <see cref="Confirm"/>. It does not dispose its source.</remarks>
internal sealed class EnteredChunks : ForwardStream
{
    private readonly Stream _source;
    private readonly IncrementalHash _open = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly Queue<string> _full = new();
    private readonly Lock _gate = new();
    private long _entered;
    private long _confirmedChunks;

    /// <param name="source">The bytes that follow <paramref name="offset"/>.</param>
    /// <param name="offset">How many bytes the upload has.</param>
    /// <param name="tail">Its bytes after the last full chunk.</param>
    public EnteredChunks(Stream source, long offset, ReadOnlySpan<byte> tail)
    {
        _source = source;
        _entered = offset;
        _confirmedChunks = offset / ContentReference.ChunkLength;
        _open.AppendData(tail);
    }

    /// <summary>Whether a record names exactly the next chunks that entered, at their position.</summary>
    public bool Confirm(RecordUpload record)
    {
        lock (_gate)
        {
            if (record.FirstChunk != _confirmedChunks)
                return false;
            var expected = new List<string>();
            while (_confirmedChunks < record.Offset / ContentReference.ChunkLength && _full.TryDequeue(out var next))
            {
                expected.Add(next);
                _confirmedChunks++;
            }

            // A record that ends a part, or ends within a chunk, has all that entered.
            var hasTail = record.Offset % ContentReference.ChunkLength != 0;
            if ((hasTail || record.EndsPart) && record.Offset != _entered)
                return false;
            if (hasTail)
                expected.Add(Convert.ToHexStringLower(_open.GetCurrentHash()));
            return _confirmedChunks == record.Offset / ContentReference.ChunkLength && expected.SequenceEqual(record.Chunks.Select(chunk => chunk.Value));
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await _source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        Append(buffer.Span[..read]);
        return read;
    }

    protected override void Dispose(bool disposing)
    {
        _open.Dispose();
        base.Dispose(disposing);
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            while (!bytes.IsEmpty)
            {
                var room = ContentReference.ChunkLength - (int)(_entered % ContentReference.ChunkLength);
                var length = Math.Min(room, bytes.Length);
                _open.AppendData(bytes[..length]);
                _entered += length;
                bytes = bytes[length..];
                if (length == room)
                    _full.Enqueue(Convert.ToHexStringLower(_open.GetHashAndReset()));
            }
        }
    }
}
