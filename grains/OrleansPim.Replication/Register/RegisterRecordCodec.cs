using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Register;

/// <summary>Writes and reads the bytes of a <see cref="RegisterRecord"/>.</summary>
/// <remarks>
/// Little-endian: magic <c>PIMR</c>, format (2), minimum reader (2), name length (2), name (UTF-8), configuration id (8),
/// incarnation (16), promised round (8) and proposer (16), accepted round (8) and proposer (16), version (8), write id (16),
/// payload length (4), payload, and last the XxHash128 of all that came before (16). A fixed layout rather than Protobuf,
/// since it is written three times for each commit and has no fields that an older version must preserve. Format 2 has a MAC before the checksum
/// (<see cref="RecordSealer"/>), with the payload as its body; a version without MACs treats such a record as too new. An undecided blank, in either format,
/// requires reader 3, so an older version counts it as neither a vote nor a hole, and does not overwrite it.
/// </remarks>
internal static class RegisterRecordCodec
{
    private const ushort Unsealed = 1;
    private const ushort Sealed = 2;
    private const ushort ReaderOfUndecided = 3;
    private const int FormatAt = 4;
    private const int ReaderAt = 6;
    private const int ChecksumLength = 16;
    private const int FixedLength = 4 + 2 + 2 + 2 + 8 + 16 + 24 + 24 + 8 + 16 + 4 + ChecksumLength;

    private static ReadOnlySpan<byte> Magic => "PIMR"u8;

    /// <summary>How many bytes <paramref name="record"/> takes.</summary>
    public static int Measure(RegisterRecord record, RecordSealer? sealer = null) =>
        FixedLength + Encoding.UTF8.GetByteCount(record.Name.Key.Value) + record.Payload.Length + (sealer is null ? 0 : RecordSealer.Length);

    /// <summary>The bytes of a record, in an array of their own.</summary>
    /// <exception cref="ArgumentException">The payload is over its limit.</exception>
    public static byte[] ToBytes(RegisterRecord record, RecordSealer? sealer = null)
    {
        var bytes = new byte[Measure(record, sealer)];
        Write(record, bytes, sealer);
        return bytes;
    }

    /// <summary>Writes a record.</summary>
    /// <param name="record">What to write.</param>
    /// <param name="destination">At least <see cref="Measure"/> bytes.</param>
    /// <param name="sealer">Adds the MAC; <see langword="null"/> in a deployment without MACs.</param>
    /// <param name="digest">The payload's SHA-256, if it is known already.</param>
    /// <returns>How many bytes were written.</returns>
    /// <exception cref="ArgumentException">The payload is over its limit.</exception>
    public static int Write(RegisterRecord record, Span<byte> destination, RecordSealer? sealer = null, ReadOnlySpan<byte> digest = default)
    {
        if (record.Payload.Length > RegisterRecord.MaximumPayloadLength)
            throw new ArgumentException($"A payload must not exceed {RegisterRecord.MaximumPayloadLength} bytes.", nameof(record));
        var writer = new SpanCursor(destination);
        writer.Write(Magic);
        writer.Write(sealer is null ? Unsealed : Sealed);
        writer.Write(record.IsUndecided ? ReaderOfUndecided : sealer is null ? Unsealed : Sealed);
        writer.Write(record.Name.Key.Value);
        writer.Write(record.ConfigurationId);
        writer.Write(record.Incarnation.Value);
        writer.Write(record.Promised.Round);
        writer.Write(record.Promised.Proposer.Value);
        writer.Write(record.Accepted.Ballot.Round);
        writer.Write(record.Accepted.Ballot.Proposer.Value);
        writer.Write(record.Accepted.Version);
        writer.Write(record.WriteId);
        writer.Write(record.Payload.Length);
        writer.Write(record.Payload.Span);
        var checksumAt = writer.Position;
        if (sealer is not null)
        {
            checksumAt += RecordSealer.Length;
            sealer.Seal(destination[..checksumAt], record.Payload.Length, digest);
        }

        XxHash128.Hash(destination[..checksumAt], destination.Slice(checksumAt, ChecksumLength));
        return checksumAt + ChecksumLength;
    }

    /// <summary>Reads a record and verifies its checksum and name, but not its MAC.</summary>
    /// <inheritdoc cref="TryRead(ReadOnlyMemory{byte}, RegisterName, RecordSeals?, out RegisterRecord?)"/>
    public static RecordDamage TryRead(ReadOnlyMemory<byte> bytes, RegisterName name, out RegisterRecord? record) => TryRead(bytes, name, null, out record);

    /// <summary>Reads a record and verifies its checksum, name and MAC.</summary>
    /// <param name="bytes">The blob; the record's payload refers to it.</param>
    /// <param name="name">The register whose key it was found under.</param>
    /// <param name="seals">Verifies the MAC; <see langword="null"/> to trust any intact record.</param>
    /// <param name="record">The record, if it is intact.</param>
    /// <returns>What is wrong with it; <see cref="RecordDamage.None"/> if nothing is.</returns>
    public static RecordDamage TryRead(ReadOnlyMemory<byte> bytes, RegisterName name, RecordSeals? seals, out RegisterRecord? record)
    {
        record = null;
        var span = bytes.Span;
        if (span.Length < FixedLength || !span[..4].SequenceEqual(Magic))
            return RecordDamage.NotARecord;

        // Verify the checksum first: no field of a damaged blob can be trusted, not even its format.
        var checksumAt = span.Length - ChecksumLength;
        Span<byte> checksum = stackalloc byte[ChecksumLength];
        XxHash128.Hash(span[..checksumAt], checksum);
        if (!checksum.SequenceEqual(span[checksumAt..]))
            return RecordDamage.Checksum;

        // Verify the MAC next, so that a forged record cannot claim to be from a newer version.
        var isSealed = BinaryPrimitives.ReadUInt16LittleEndian(span[FormatAt..]) >= Sealed;
        if (seals is not null && JudgeSeal(span[..checksumAt], isSealed, seals) is var damage and not RecordDamage.None)
            return damage;
        if (BinaryPrimitives.ReadUInt16LittleEndian(span[ReaderAt..]) > ReaderOfUndecided)
            return RecordDamage.TooNew;
        var bodyAt = checksumAt - (isSealed ? RecordSealer.Length : 0);
        return bodyAt < FixedLength - ChecksumLength ? RecordDamage.NotARecord : TryReadBody(bytes[..bodyAt], name, out record);
    }

    /// <summary>Whether an intact record names the integrity key that currently creates MACs.</summary>
    public static bool IsSealedNow(ReadOnlySpan<byte> bytes, RecordSeals seals) =>
        BinaryPrimitives.ReadUInt16LittleEndian(bytes[FormatAt..]) >= Sealed
        && KeyOf(bytes) == seals.Keys.Sealing;

    /// <summary>Returns the id of the integrity key in an intact record with a MAC.</summary>
    public static RecordKeyId KeyOf(ReadOnlySpan<byte> bytes) => RecordSealer.KeyOf(bytes[..^ChecksumLength]);

    private static RecordDamage JudgeSeal(ReadOnlySpan<byte> blob, bool isSealed, RecordSeals seals) =>
        (isSealed ? seals.Judge(blob) : seals.JudgeUnsealed()) switch
        {
            SealFinding.Good => RecordDamage.None,
            SealFinding.UnknownKey => RecordDamage.UnknownKey,
            _ => RecordDamage.Seal,
        };

    private static RecordDamage TryReadBody(ReadOnlyMemory<byte> bytes, RegisterName name, out RegisterRecord? record)
    {
        record = null;
        var span = bytes.Span;
        var nameLength = BinaryPrimitives.ReadUInt16LittleEndian(span[8..]);
        if (span.Length + ChecksumLength < FixedLength + nameLength)
            return RecordDamage.NotARecord;
        if (!span.Slice(10, nameLength).SequenceEqual(Encoding.UTF8.GetBytes(name.Key.Value)))
            return RecordDamage.WrongName;

        var at = 10 + nameLength;
        var payloadLength = BinaryPrimitives.ReadInt32LittleEndian(span[(at + 96)..]);
        var payloadAt = at + 100;
        if (payloadLength is < 0 or > RegisterRecord.MaximumPayloadLength || payloadLength != span.Length - payloadAt)
            return RecordDamage.NotARecord;

        record = new RegisterRecord(
            name,
            BinaryPrimitives.ReadInt64LittleEndian(span[at..]),
            new StoreIncarnation(new Guid(span.Slice(at + 8, 16))),
            ReadBallot(span[(at + 24)..]),
            new AcceptedAt(ReadBallot(span[(at + 48)..]), BinaryPrimitives.ReadInt64LittleEndian(span[(at + 72)..])),
            new Guid(span.Slice(at + 80, 16)),
            bytes[payloadAt..])
        {
            IsUndecided = BinaryPrimitives.ReadUInt16LittleEndian(span[ReaderAt..]) == ReaderOfUndecided,
        };
        return IsConsistent(record) ? RecordDamage.None : RecordDamage.NotARecord;
    }

    private static bool IsConsistent(RegisterRecord record) =>
        record.Promised.Round > 0
        && record.Accepted.Ballot.Round >= 0
        && record.Accepted.Ballot <= record.Promised
        && record.Accepted.Version >= 0
        && (record.Accepted.Version == 0) == record.Accepted.Ballot.IsZero
        && (record.IsBlank || !record.IsUndecided);

    private static Ballot ReadBallot(ReadOnlySpan<byte> span) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(span), new ProposerId(new Guid(span.Slice(8, 16))));
}

/// <summary>Writes little-endian values one after the other.</summary>
internal ref struct SpanCursor(Span<byte> destination)
{
    private readonly Span<byte> _destination = destination;

    /// <summary>How many bytes were written.</summary>
    public int Position { get; private set; }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_destination[Position..]);
        Position += bytes.Length;
    }

    public void Write(ushort value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(_destination[Position..], value);
        Position += sizeof(ushort);
    }

    public void Write(int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_destination[Position..], value);
        Position += sizeof(int);
    }

    public void Write(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_destination[Position..], value);
        Position += sizeof(long);
    }

    public void Write(Guid value)
    {
        value.TryWriteBytes(_destination[Position..]);
        Position += 16;
    }

    /// <summary>Writes the length in bytes (2), then the text in UTF-8.</summary>
    public void Write(string value)
    {
        var length = Encoding.UTF8.GetBytes(value, _destination[(Position + sizeof(ushort))..]);
        Write(checked((ushort)length));
        Position += length;
    }
}
