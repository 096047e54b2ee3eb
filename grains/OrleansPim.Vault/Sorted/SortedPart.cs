using System.Buffers.Binary;
using System.Text;

namespace OrleansPim.Vault.Sorted;

/// <summary>What a sorted file holds for one subscriber.</summary>
/// <param name="Position">The <see cref="IdRange.PositionOf">position</see> of the id.</param>
/// <param name="Subscriber">The id.</param>
/// <param name="Payload">A message of <c>caches.proto</c>.</param>
internal readonly record struct SortedPart(long Position, string Subscriber, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The position, the length of the payload and the length of the id, each in four big-endian bytes.</summary>
    private const int HeaderLength = 3 * sizeof(uint);

    /// <summary>Sorts parts by position and id, and groups them by subscriber. The parts of one subscriber keep their order.</summary>
    public static IEnumerable<IGrouping<(long Position, string Subscriber), ReadOnlyMemory<byte>>> Group(IEnumerable<SortedPart> parts) => parts
        .GroupBy(part => (part.Position, part.Subscriber), part => part.Payload)
        .OrderBy(group => group.Key.Position).ThenBy(group => group.Key.Subscriber, StringComparer.Ordinal);

    /// <summary>Reads the parts of a block whose hash has been checked. They share its memory.</summary>
    public static IEnumerable<SortedPart> Read(ReadOnlyMemory<byte> block, IdRange range)
    {
        while (!block.IsEmpty)
        {
            var position = BinaryPrimitives.ReadUInt32BigEndian(block.Span);
            var length = BinaryPrimitives.ReadInt32BigEndian(block.Span[sizeof(uint)..]);
            var start = HeaderLength + BinaryPrimitives.ReadInt32BigEndian(block.Span[(2 * sizeof(uint))..]);
            if (range.Contains(position))
                yield return new SortedPart(position, Encoding.UTF8.GetString(block.Span[HeaderLength..start]), block.Slice(start, length));
            block = block[(start + length)..];
        }
    }

    /// <summary>Appends the part to a block.</summary>
    public void WriteTo(Stream block)
    {
        var id = Encoding.UTF8.GetBytes(Subscriber);
        Span<byte> header = stackalloc byte[HeaderLength];
        BinaryPrimitives.WriteUInt32BigEndian(header, (uint)Position);
        BinaryPrimitives.WriteInt32BigEndian(header[sizeof(uint)..], Payload.Length);
        BinaryPrimitives.WriteInt32BigEndian(header[(2 * sizeof(uint))..], id.Length);
        block.Write(header);
        block.Write(id);
        block.Write(Payload.Span);
    }
}
