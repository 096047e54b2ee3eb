using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger;

/// <summary>One committed, or at least decided, change with the exact bytes that are stored for it.</summary>
internal sealed class Entry
{
    /// <summary>The longest ordinary entry, in stored bytes: with room to spare for what else a head names.</summary>
    public const int MaximumLength = 48 * 1024;

    /// <summary>The longest content of an entry, in bytes: leaves 1 KiB for the entry's other fields.</summary>
    public const int MaximumContentLength = MaximumLength - 1024;

    /// <summary>The longest entry of all, in stored bytes. Only reader 6 accepts one beyond <see cref="MaximumLength"/>, and a head has at most one.</summary>
    public const int MaximumLongLength = 192 * 1024;

    /// <summary>The first and the last time that a <see cref="DateTimeOffset"/> can tell, in milliseconds since 1970.</summary>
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

    /// <summary>The release of whoever asked for it, such as a gateway; empty where that is the writer's, or not known.</summary>
    public string SenderRelease => _record.SenderRelease;

    /// <summary>Whether it went through a release: that of the writer, or of the sender.</summary>
    public bool WentThrough(string release) => WriterRelease == release || SenderRelease == release;

    public ByteString Content => _record.Content;

    public BlobHash PreviousHash { get; }

    /// <summary>The SHA-256 of <see cref="Bytes"/>.</summary>
    public BlobHash Hash { get; }

    /// <summary>The place in the chain that it makes.</summary>
    public EntryChain Chain => new(Sequence, Hash);

    /// <summary>Exactly what is stored: an older release that moves an entry about does not drop what it does not know.</summary>
    public ByteString Bytes { get; }

    /// <summary>What the first entry of a ledger names as the hash before it: no ledger's history fits another.</summary>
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

    /// <exception cref="CorruptReplicasException">The bytes are no entry.</exception>
    public static Entry Read(ByteString bytes)
    {
        // Nobody ever wrote a longer one, and what a long one parses to could be very much longer.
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

/// <summary>What a caller knows of an entry before the ledger gives it a sequence.</summary>
/// <param name="Time">When it was decided: a label, never an order.</param>
/// <param name="Device">Who caused it.</param>
/// <param name="RequestId">The caller's name for the intention.</param>
/// <param name="Content">What changed, in the words of the application; not to be changed afterwards.</param>
internal sealed record EntryDraft(DateTimeOffset Time, string Device, Guid RequestId, ReadOnlyMemory<byte> Content)
{
    /// <summary>
    /// <see cref="Ledger{TState}.Condemnations"/> as read before the caller checked that all content of the entry is on a quorum (rule G4 of
    /// <c>GarbageCollector</c>); <see langword="null"/> if the entry adds no reference to content.
    /// </summary>
    public long? CondemnationsSeen { get; init; }

    /// <summary>The release of whoever asked for it; empty if it is not known. 64 characters at most.</summary>
    public string SenderRelease { get; init; } = string.Empty;
}

/// <summary>A place in the chain of entries, and the check that what follows really follows.</summary>
/// <param name="Sequence">The newest entry so far; 0 before the first.</param>
/// <param name="Hash">Its hash.</param>
internal readonly record struct EntryChain(long Sequence, BlobHash Hash)
{
    public static EntryChain Start(LedgerId ledger) => new(0, Entry.Origin(ledger));

    /// <summary>Takes the next entry.</summary>
    /// <exception cref="CorruptReplicasException">A gap, or a past that was rewritten.</exception>
    public EntryChain Next(Entry entry)
    {
        if (entry.Sequence != Sequence + 1)
            throw new CorruptReplicasException($"Expected entry {Sequence + 1}, but found entry {entry.Sequence}.");
        if (entry.PreviousHash != Hash)
            throw new CorruptReplicasException($"Entry {entry.Sequence} does not chain to the previous entry: the history was rewritten.");
        return entry.Chain;
    }
}

/// <summary>What a stored entry says of its place, read past everything else in it.</summary>
/// <remarks>For folds, which a busy node makes hundreds of a second: parsing and hashing whole entries costs it as much as the seals of its records.</remarks>
/// <param name="Sequence">The entry's sequence.</param>
/// <param name="TimeUnixMs">A label for people, never an order.</param>
internal readonly record struct EntryLabel(long Sequence, long TimeUnixMs)
{
    /// <exception cref="CorruptReplicasException">The bytes are no entry.</exception>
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
