using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger;

/// <summary>One committed, or at least decided, change with the exact bytes that are stored for it.</summary>
internal sealed class Entry
{
    /// <summary>The longest ordinary entry, in stored bytes. It leaves space for the other fields of a head.</summary>
    public const int MaximumLength = 48 * 1024;

    /// <summary>The longest content of an entry, in bytes: leaves 1 KiB for the entry's other fields.</summary>
    public const int MaximumContentLength = MaximumLength - 1024;

    /// <summary>The longest entry of all, in stored bytes. Only reader 6 accepts one beyond <see cref="MaximumLength"/>, and a head has at most one.</summary>
    public const int MaximumLongLength = 192 * 1024;

    /// <summary>The range of a <see cref="DateTimeOffset"/>, in milliseconds since 1970.</summary>
    public const long EarliestTime = -62_135_596_800_000, LatestTime = 253_402_300_799_999;

    private readonly EntryRecord _record;

    private Entry(EntryRecord record, ByteString bytes)
    {
        _record = record;
        Bytes = bytes;
        Hash = BlobHash.Of(bytes.Span);
        PreviousHash = BlobHash.Of(record.PreviousHash);
    }

    public long Sequence => _record.Sequence;

    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(_record.TimeUnixMs);

    public string Device => _record.Device;

    public Guid RequestId => new(_record.RequestId.Span, bigEndian: true);

    public string WriterRelease => _record.WriterRelease;

    /// <summary>The version of the requesting process, such as a gateway; empty if it equals the writer's or is unknown.</summary>
    public string SenderRelease => _record.SenderRelease;

    /// <summary>Whether the entry's writer or sender ran this version.</summary>
    public bool WentThrough(string release) => WriterRelease == release || SenderRelease == release;

    public ByteString Content => _record.Content;

    public BlobHash PreviousHash { get; }

    /// <summary>The SHA-256 of <see cref="Bytes"/>.</summary>
    public BlobHash Hash { get; }

    /// <summary>The entry's position in the hash chain.</summary>
    public EntryChain Chain => new(Sequence, Hash);

    /// <summary>The exact stored bytes, so that an older version that copies the entry preserves unknown fields.</summary>
    public ByteString Bytes { get; }

    /// <summary>The previous hash of a ledger's first entry. It depends on the id, so one ledger's history is invalid in another.</summary>
    public static BlobHash Origin(LedgerId ledger) => BlobHash.Of(System.Text.Encoding.UTF8.GetBytes(ledger.Value));

    public static Entry Create(EntryDraft draft, long sequence, BlobHash previousHash, string writerRelease)
    {
        var record = new EntryRecord
        {
            Sequence = sequence,
            TimeUnixMs = draft.Time.ToUnixTimeMilliseconds(),
            Device = draft.Device,
            RequestId = ByteString.CopyFrom(draft.RequestId.ToByteArray(bigEndian: true)),
            WriterRelease = writerRelease,
            PreviousHash = previousHash.ToByteString(),
            Content = UnsafeByteOperations.UnsafeWrap(draft.Content),
            SenderRelease = draft.SenderRelease == writerRelease ? string.Empty : draft.SenderRelease,
        };
        return new Entry(record, record.ToByteString());
    }

    /// <exception cref="CorruptReplicasException">The bytes are not a valid entry.</exception>
    public static Entry Read(ByteString bytes)
    {
        // No version writes a longer entry, and parsing one could take far more memory than its length.
        if (bytes.Length > MaximumLongLength)
            throw new CorruptReplicasException($"An entry of {bytes.Length} bytes exceeds the maximum entry length.");
        try
        {
            var record = EntryRecord.Parser.ParseFrom(bytes);
            return record is { Sequence: > 0, RequestId.Length: 16, TimeUnixMs: >= EarliestTime and <= LatestTime }
                ? new Entry(record, bytes)
                : throw new CorruptReplicasException("An entry is missing its sequence number, request id or timestamp.");
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException("An entry cannot be parsed.", exception);
        }
    }
}

/// <summary>An entry before the ledger assigns its sequence.</summary>
/// <param name="Time">When it was decided. Times never order entries.</param>
/// <param name="Device">Its author.</param>
/// <param name="RequestId">The caller's idempotency key.</param>
/// <param name="Content">The change, as the application encodes it. It must not be modified afterwards.</param>
internal sealed record EntryDraft(DateTimeOffset Time, string Device, Guid RequestId, ReadOnlyMemory<byte> Content)
{
    /// <summary>
    /// <see cref="Ledger{TState}.Condemnations"/> as read before the caller checked that all content of the entry is on a quorum (rule G4 of
    /// <c>GarbageCollector</c>); <see langword="null"/> if the entry adds no reference to content.
    /// </summary>
    public long? CondemnationsSeen { get; init; }

    /// <summary>The version of the requesting process; empty if it is unknown. 64 characters at most.</summary>
    public string SenderRelease { get; init; } = string.Empty;
}

/// <summary>A position in the hash chain of entries, against which the next entry is verified.</summary>
/// <param name="Sequence">The newest entry so far; 0 before the first.</param>
/// <param name="Hash">Its hash.</param>
internal readonly record struct EntryChain(long Sequence, BlobHash Hash)
{
    public static EntryChain Start(LedgerId ledger) => new(0, Entry.Origin(ledger));

    /// <summary>Verifies the next entry, and returns its position.</summary>
    /// <exception cref="CorruptReplicasException">The history has a gap, or was rewritten.</exception>
    public EntryChain Next(Entry entry)
    {
        if (entry.Sequence != Sequence + 1)
            throw new CorruptReplicasException($"Expected entry {Sequence + 1}, but found entry {entry.Sequence}.");
        if (entry.PreviousHash != Hash)
            throw new CorruptReplicasException($"Entry {entry.Sequence} does not chain to the previous entry: the history was rewritten.");
        return entry.Chain;
    }
}

/// <summary>The sequence and time of a stored entry, read without parsing its other fields.</summary>
/// <remarks>A busy node folds hundreds of tails a second. Parsing and hashing whole entries would cost as much as the MACs of its records.</remarks>
/// <param name="Sequence">The entry's sequence.</param>
/// <param name="TimeUnixMs">The entry's time, which does not order entries.</param>
internal readonly record struct EntryLabel(long Sequence, long TimeUnixMs)
{
    /// <exception cref="CorruptReplicasException">The bytes are not a valid entry.</exception>
    public static EntryLabel Read(ByteString entry)
    {
        try
        {
            var label = default(EntryLabel);
            var input = entry.CreateCodedInput();
            while (input.ReadTag() is not 0 and var tag)
            {
                switch (WireFormat.GetTagFieldNumber(tag))
                {
                    case EntryRecord.SequenceFieldNumber:
                        label = label with { Sequence = input.ReadInt64() };
                        break;
                    case EntryRecord.TimeUnixMsFieldNumber:
                        label = label with { TimeUnixMs = input.ReadInt64() };
                        break;
                    default:
                        input.SkipLastField();
                        break;
                }
            }

            return label;
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException("An entry cannot be parsed.", exception);
        }
    }
}
