using System.Buffers.Binary;
using System.Text;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage;

/// <summary>What a grain's register holds.</summary>
/// <remarks>
/// Bytes: magic <c>PIMS</c>, format (1), kind (1), and what the serializer made. Before that, <see cref="StateKind.Away"/> and <see cref="StateKind.Came"/>
/// have the tag's length (2) and the tag. The record around it carries the checksum.
/// </remarks>
/// <param name="Kind">Whether there is a state, and where.</param>
/// <param name="Body">What the serializer made; empty if the state is not here.</param>
/// <param name="FormerTag">The ETag that the same state has or had in the former storage; <see langword="null"/> if there is none.</param>
internal readonly record struct StateFrame(StateKind Kind, ReadOnlyMemory<byte> Body = default, string? FormerTag = null)
{
    /// <summary>What precedes the body, in bytes, where there is no tag.</summary>
    public const int HeaderLength = 6;

    private const byte Format = 1;

    private static ReadOnlySpan<byte> Magic => "PIMS"u8;

    /// <summary>Whether this register decides about the state, and not the former storage.</summary>
    public bool IsHere => Kind is StateKind.State or StateKind.Cleared or StateKind.Came;

    /// <summary>How long it is, in bytes.</summary>
    public int Length => HeaderLength + (HasTag ? sizeof(ushort) + Encoding.UTF8.GetByteCount(FormerTag ?? string.Empty) : 0) + Body.Length;

    private bool HasTag => Kind is StateKind.Away or StateKind.Came;

    /// <summary>Its bytes.</summary>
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

    /// <summary>Reads one.</summary>
    /// <exception cref="CorruptReplicasException">These bytes are no state that this release may read: that is never an empty one.</exception>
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

/// <summary>What a grain's register says of its state; stored as it is numbered.</summary>
internal enum StateKind : byte
{
    /// <summary>Nothing: no such register was ever written.</summary>
    None = 0,

    /// <summary>Here it is.</summary>
    State = 1,

    /// <summary>It was cleared. The version goes on from here.</summary>
    Cleared = 2,

    /// <summary>It is in the former storage, and somebody is about to bring it here.</summary>
    Coming = 3,

    /// <summary>It is in the former storage.</summary>
    Away = 4,

    /// <summary>Here it is, unchanged since it came from the former storage.</summary>
    Came = 5,
}
