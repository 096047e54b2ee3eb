using System.Buffers.Binary;
using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Blobs;

/// <summary>Reads and writes the header (frame) of every structured blob, which states its kind and the reader version that it needs.</summary>
/// <remarks>
/// Magic (4 bytes), kind, format version, minimum reader version, codec. With a codec other than 0, the length of the decoded message follows
/// (4 bytes, little-endian). A release refuses a blob whose minimum reader is above <see cref="ReaderVersion"/>, or whose codec it does not know, instead of
/// guessing what it means. Content chunks are opaque, and have no frame.
/// </remarks>
internal static class BlobFrame
{
    /// <summary>The frame's length in bytes.</summary>
    public const int Length = 8;

    /// <summary>The newest format that this release understands.</summary>
    public const byte ReaderVersion = 4;

    /// <summary>The format of blobs that need no codec and no packed record.</summary>
    public const byte FormatVersion = 1;

    /// <summary>
    /// The oldest reader of the blobs that this version writes. Raise it for any change that an older reader would misread. New kinds of entry content need no
    /// raise, because an older reader refuses them anyway.
    /// </summary>
    public const byte MinimumReader = 1;

    /// <summary>The oldest reader that knows that a condemned blob must be written again before it is referenced.</summary>
    public const byte MinimumReaderOfCondemned = 2;

    /// <summary>The oldest reader of codecs and packed snapshots, and the format version of such blobs.</summary>
    public const byte MinimumReaderOfCodecs = 3;

    /// <summary>The oldest reader that ends the term which a head names before it adds entries (rule T3).</summary>
    public const byte MinimumReaderOfTerms = 4;

    /// <summary>The maximum number of fields in one message. It exceeds the number of entries or records that fit into one blob.</summary>
    /// <remarks>
    /// A field of two bytes takes about a hundred once parsed, so a blob full of them would take hundreds of megabytes. An entry has at least 36 bytes, in a
    /// blob of at most 4 MiB; snapshot records average 8 bytes, in chunks of 1 MiB.
    /// </remarks>
    public const int MaximumFields = 128 * 1024;

    private const int KindOffset = 4;
    private const int FormatOffset = 5;
    private const int MinimumReaderOffset = 6;
    private const int CodecOffset = 7;
    private const int EncodedLength = Length + sizeof(uint);

    /// <summary>No head, index or existence record inflates to more, in bytes: twice the longest head.</summary>
    private const int MaximumSmallLength = 128 * 1024;

    private static ReadOnlySpan<byte> Magic => "OPIM"u8;

    /// <summary>Frames one message.</summary>
    public static byte[] Write(BlobKind kind, IMessage message) => Write(kind, message, room: 0);

    /// <summary>Frames one message that only some releases may read.</summary>
    public static byte[] Write(BlobKind kind, IMessage message, byte minimumReader)
    {
        var blob = Write(kind, message, room: 0);
        Require(blob, minimumReader);
        return blob;
    }

    /// <summary>Compresses the message of a blob that has no codec yet.</summary>
    /// <returns>The same blob if that does not make it shorter.</returns>
    public static byte[] Compress(byte[] blob, int quality)
    {
        var message = blob.AsSpan(Length);
        if (message.Length > MaximumLengthOf((BlobKind)blob[KindOffset]))
            return blob;
        var compressed = Brotli.Compress(message, quality, EncodedLength);
        blob.AsSpan(0, Length).CopyTo(compressed);
        Require(compressed, Math.Max(blob[MinimumReaderOffset], MinimumReaderOfCodecs));
        compressed[CodecOffset] = (byte)BlobCodec.Brotli;
        BinaryPrimitives.WriteUInt32LittleEndian(compressed.AsSpan(Length), (uint)message.Length);
        return compressed.Length < blob.Length ? compressed : blob;
    }

    /// <summary>Frames one message that consists of older ones of its kind, the oldest first, and a newest one.</summary>
    /// <remarks>
    /// Encoded messages that follow each other are one message in which their repeated fields follow each other
    /// (protobuf.dev/programming-guides/encoding, "Last One Wins"): nothing is parsed, and unknown fields stay.
    /// </remarks>
    /// <exception cref="CorruptReplicasException">One of the older blobs is another kind, or too new.</exception>
    public static byte[] Concatenate(BlobKind kind, IReadOnlyList<ReadOnlyMemory<byte>> older, IMessage newest)
    {
        var payloads = older.Select(part => Open(kind, part)).ToArray();
        var blob = Write(kind, newest, payloads.Sum(payload => payload.Length));
        var at = Length;
        foreach (var payload in payloads)
        {
            payload.Span.CopyTo(blob.AsSpan(at));
            at += payload.Length;
        }

        return blob;
    }

    /// <summary>Checks the frame and reads the message.</summary>
    /// <exception cref="CorruptReplicasException">Another kind, too new, or not what it claims to be.</exception>
    public static T Read<T>(BlobKind kind, MessageParser<T> parser, ReadOnlyMemory<byte> blob)
        where T : IMessage<T> => Parse(kind, parser, Open(kind, blob).Span);

    private static byte[] Write(BlobKind kind, IMessage message, int room)
    {
        var blob = GC.AllocateUninitializedArray<byte>(Length + room + message.CalculateSize());
        blob.AsSpan(0, Length).Clear();
        Magic.CopyTo(blob);
        blob[KindOffset] = (byte)kind;
        blob[FormatOffset] = FormatVersion;
        blob[MinimumReaderOffset] = MinimumReader;
        message.WriteTo(blob.AsSpan(Length + room));
        return blob;
    }

    /// <summary>Checks the frame, and returns the decoded bytes of the message.</summary>
    /// <exception cref="CorruptReplicasException">Another kind, too new, or not of its stated length.</exception>
    public static ReadOnlyMemory<byte> Open(BlobKind kind, ReadOnlyMemory<byte> blob)
    {
        var frame = blob.Span;
        if (frame.Length < Length || !frame[..Magic.Length].SequenceEqual(Magic))
            throw new CorruptReplicasException($"A {kind} blob of {frame.Length} bytes does not start with a valid frame header.");
        if (frame[KindOffset] != (byte)kind)
            throw new CorruptReplicasException($"Expected a {kind} blob, but found kind {frame[KindOffset]}.");
        if (frame[MinimumReaderOffset] > ReaderVersion)
        {
            throw new CorruptReplicasException(
                $"A {kind} blob of format {frame[FormatOffset]} is too new: it requires reader version {frame[MinimumReaderOffset]}, "
                + $"and this process has reader version {ReaderVersion}.")
            {
                IsTooNew = true,
            };
        }

        return frame[MinimumReaderOffset] < MinimumReaderOfCodecs ? blob[Length..] : Decode(kind, blob);
    }

    private static ReadOnlyMemory<byte> Decode(BlobKind kind, ReadOnlyMemory<byte> blob)
    {
        var frame = blob.Span;
        var codec = (BlobCodec)frame[CodecOffset];
        if (codec == BlobCodec.None)
            return blob[Length..];
        if (codec != BlobCodec.Brotli)
            throw new CorruptReplicasException(
                $"A {kind} blob is too new: this software version does not support its codec {frame[CodecOffset]}.")
            { IsTooNew = true };
        return frame.Length >= EncodedLength
            ? Brotli.Inflate(frame[EncodedLength..], BinaryPrimitives.ReadUInt32LittleEndian(frame[Length..]), MaximumLengthOf(kind))
            : throw new CorruptReplicasException($"A compressed {kind} blob is truncated before the end of its length field.");
    }

    private static int MaximumLengthOf(BlobKind kind) =>
        kind is BlobKind.Segment or BlobKind.Snapshot or BlobKind.SnapshotChunk ? IRegionStore.MaximumContentLength : MaximumSmallLength;

    private static void Require(byte[] blob, byte minimumReader)
    {
        blob[MinimumReaderOffset] = minimumReader;
        blob[FormatOffset] = minimumReader >= MinimumReaderOfCodecs ? MinimumReaderOfCodecs : FormatVersion;
    }

    private static T Parse<T>(BlobKind kind, MessageParser<T> parser, ReadOnlySpan<byte> payload)
        where T : IMessage<T>
    {
        try
        {
            EnsureFewFields(kind, payload);
            return parser.ParseFrom(payload);
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"A {kind} blob cannot be parsed.", exception);
        }
    }

    private static void EnsureFewFields(BlobKind kind, ReadOnlySpan<byte> payload)
    {
        // A field takes at least two bytes, so a short payload cannot exceed the limit.
        if (payload.Length / 2 <= MaximumFields)
            return;
        var count = 0;
        for (var rest = payload; rest.Length > 0; count++)
        {
            if (count == MaximumFields)
                throw new CorruptReplicasException($"A {kind} blob has more than {MaximumFields} fields.");
            rest = rest[WireLength.OfField(rest)..];
        }
    }
}

/// <summary>What a framed blob holds. The numbers are stored: never reuse one.</summary>
internal enum BlobKind : byte
{
    Head = 1,
    Segment = 2,
    SegmentIndex = 3,
    Snapshot = 4,
    SnapshotChunk = 5,
    Existence = 6,
}

/// <summary>How the message in a frame is encoded. The numbers are stored: never reuse one.</summary>
internal enum BlobCodec : byte
{
    None = 0,
    Brotli = 1,
}
