using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.State.Packing;

/// <summary>The bodies of all packed items of one snapshot, compressed as they were stored. Immutable and thread-safe.</summary>
/// <remarks>A body is a <see cref="ByteString"/> over its block: its length is known at once, and using its bytes inflates the block.</remarks>
internal sealed class PackedBodies
{
    /// <summary>The most bytes of one inflated block: below the size at which arrays go to the large object heap.</summary>
    public const int BlockLength = 64 * 1024;

    private static readonly BodyBlock Missing = new(null);

    private readonly BodyBlock[] _blocks;
    private readonly long[] _starts;

    /// <summary>Takes the blocks of a snapshot, in their order.</summary>
    /// <exception cref="CorruptReplicasException">One does not inflate to its stated length.</exception>
    public PackedBodies(IReadOnlyList<StoredBodyBlock> blocks)
    {
        _blocks = [.. blocks.Select(block => new BodyBlock(block))];
        _starts = new long[blocks.Count + 1];
        for (var index = 0; index < blocks.Count; index++)
        {
            // Each block is inflated once now, so that damage is found while the load can still fall back to an older snapshot.
            if (_blocks[index].GetSpan().IsEmpty)
                throw StoredShape.Refuse("block of bodies");
            _starts[index + 1] = _starts[index] + blocks[index].Length;
            EstimatedMemory += blocks[index].Brotli.Length + 200;
        }
    }

    /// <summary>The instance for a state without packed items.</summary>
    public static PackedBodies None { get; } = new([]);

    /// <summary>The instance for a partial state, which was loaded without bodies. They have their lengths, and throw when their bytes are used.</summary>
    public static PackedBodies NotLoaded { get; } = new([]);

    /// <summary>Bytes of heap, without inflated blocks, which every garbage collection may free.</summary>
    public long EstimatedMemory { get; }

    /// <summary>Whether the bytes of an item's body can be used. A partial state has those of all items that its snapshot did not pack.</summary>
    public static bool IsLoaded(ByteString body) => !MemoryMarshal.TryGetMemoryManager<byte, BodyBlock>(body.Memory, out var block) || block != Missing;

    /// <summary>Whether a range of the inflated bytes lies within one block. Always true if the bodies are not loaded.</summary>
    public bool Contains(long offset, int length) =>
        this == NotLoaded || (offset >= 0 && offset < _starts[^1] && offset + length <= _starts[BlockAt(offset) + 1]);

    /// <summary>The body at a place that these blocks contain.</summary>
    public ByteString Get(long offset, int length)
    {
        if (this == NotLoaded)
            return Missing.Slice(0, length);
        var index = BlockAt(offset);
        return _blocks[index].Slice((int)(offset - _starts[index]), length);
    }

    private int BlockAt(long offset) => Array.BinarySearch(_starts, offset) is var found && found < 0 ? ~found - 1 : found;

    /// <summary>Keeps its inflated bytes only weakly, so that reading everything does not make a subscriber larger.</summary>
    private sealed class BodyBlock(StoredBodyBlock? stored) : MemoryManager<byte>
    {
        private WeakReference<byte[]>? _inflated;

        public ByteString Slice(int start, int length) => UnsafeByteOperations.UnsafeWrap(CreateMemory(start, length));

        public override Span<byte> GetSpan() => Inflate();

        public override MemoryHandle Pin(int elementIndex = 0) => Inflate().AsMemory(elementIndex).Pin();

        public override void Unpin()
        {
            // The handle from Pin is that of the array, and frees itself.
        }

        protected override void Dispose(bool disposing)
        {
            // Nothing here is unmanaged.
        }

        private byte[] Inflate()
        {
            if (stored is null)
                throw new QuorumUnavailableException("The bodies of this subscriber's items are not loaded.");
            if (_inflated is { } weak && weak.TryGetTarget(out var bytes))
                return bytes;
            bytes = Brotli.Inflate(stored.Brotli.Span, stored.Length, BlockLength);
            _inflated = new WeakReference<byte[]>(bytes);
            return bytes;
        }
    }
}
