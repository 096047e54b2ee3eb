using System.Buffers.Binary;
using System.Text;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage;

/// <summary>The value of a grain state's register: the serialized state, a tombstone, or a migration marker.</summary>
/// <remarks>
/// Layout in bytes: magic <c>PIMS</c>, format (1), kind (1), and the serialized state. <see cref="StateKind.Away"/> and <see cref="StateKind.Came"/>
/// have the former ETag's length (2) and that ETag before the state. The enclosing register record carries the checksum.
/// </remarks>
/// <param name="Kind">Whether there is a state, and where.</param>
/// <param name="Body">The serialized state; empty if the register does not hold it.</param>
/// <param name="FormerTag">The ETag that the same state has or had in the former storage; <see langword="null"/> if there is none.</param>
internal readonly record struct StateFrame(StateKind Kind, ReadOnlyMemory<byte> Body = default, string? FormerTag = null)
{
    /// <summary>The length of the header without a former ETag, in bytes.</summary>
    public const int HeaderLength = 6;

    private const byte Format = 1;

    private static ReadOnlySpan<byte> Magic => "PIMS"u8;

    /// <summary>Whether the register, rather than the former provider, is authoritative for the state.</summary>
    public bool IsHere => Kind is StateKind.State or StateKind.Cleared or StateKind.Came;

    /// <summary>The serialized length, in bytes.</summary>
    public int Length => HeaderLength + (HasTag ? sizeof(ushort) + Encoding.UTF8.GetByteCount(FormerTag ?? string.Empty) : 0) + Body.Length;

    private bool HasTag => Kind is StateKind.Away or StateKind.Came;

    /// <summary>Serializes the frame.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[Length];
        Magic.CopyTo(bytes);
        bytes[4] = Format;
        bytes[5] = (byte)Kind;
        Body.CopyTo(bytes.AsMemory(bytes.Length - Body.Length));
        if (HasTag)
        {
            var tag = Encoding.UTF8.GetBytes(FormerTag ?? string.Empty, bytes.AsSpan(HeaderLength + sizeof(ushort)));
            BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(HeaderLength), checked((ushort)tag));
        }

        return bytes;
    }

    /// <summary>Parses a frame.</summary>
    /// <exception cref="CorruptReplicasException">The bytes are malformed or from a newer version. They never count as an empty state.</exception>
    public static StateFrame Read(ReadOnlyMemory<byte> bytes)
    {
        var span = bytes.Span;
        if (span.Length < HeaderLength || !span[..4].SequenceEqual(Magic))
            throw new CorruptReplicasException("The register does not contain a grain state.");
        if (span[4] > Format || span[5] > (byte)StateKind.Came)
            throw new CorruptReplicasException(
                $"The grain state was written by a newer version (format {span[4]}, kind {span[5]}). Upgrade to read it.")
            { IsTooNew = true };
        var body = bytes[HeaderLength..];
        return (StateKind)span[5] switch
        {
            StateKind.State => new StateFrame(StateKind.State, body),
            StateKind.Cleared or StateKind.Coming when body.IsEmpty => new StateFrame((StateKind)span[5]),
            StateKind.Away or StateKind.Came => ReadTagged((StateKind)span[5], body),
            _ => throw new CorruptReplicasException("The register contains neither a grain state nor a tombstone."),
        };
    }

    private static StateFrame ReadTagged(StateKind kind, ReadOnlyMemory<byte> rest)
    {
        var length = rest.Length < sizeof(ushort) ? int.MaxValue : BinaryPrimitives.ReadUInt16BigEndian(rest.Span);
        if (rest.Length - sizeof(ushort) < length)
            throw new CorruptReplicasException("The grain state is truncated.");
        rest = rest[sizeof(ushort)..];
        return new StateFrame(kind, rest[length..], length == 0 ? null : Encoding.UTF8.GetString(rest.Span[..length]));
    }
}

/// <summary>Whether a grain state exists, and where. The numeric values are part of the stored format.</summary>
internal enum StateKind : byte
{
    /// <summary>The register was never written.</summary>
    None = 0,

    /// <summary>The register holds the state.</summary>
    State = 1,

    /// <summary>The state was cleared. This tombstone preserves the version.</summary>
    Cleared = 2,

    /// <summary>The state is in the former provider, and a move into the register is in progress.</summary>
    Coming = 3,

    /// <summary>The state is in the former provider.</summary>
    Away = 4,

    /// <summary>The register holds the state, unchanged since its move from the former provider.</summary>
    Came = 5,
}
