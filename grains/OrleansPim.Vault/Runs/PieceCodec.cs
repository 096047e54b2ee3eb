using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Sorted.Format;

namespace OrleansPim.Vault.Runs;

/// <summary>Converts pieces to and from their form in runs and bases.</summary>
internal static class PieceCodec
{
    private static readonly MessageParser<PackReferences> References = PackReferences.Parser.WithDiscardUnknownFields(true);

    /// <summary>The packs that the payloads of runs or bases refer to. <c>HasName</c> means that the record has the pack's whole name.</summary>
    public static IEnumerable<(PackId Id, bool HasName)> PacksOf(IEnumerable<ReadOnlyMemory<byte>> payloads) => payloads
        .Select(payload => References.ParseFrom(payload.Span)).SelectMany(all => all.Pieces.Concat(all.Content))
        .Select(one => (new PackId(one.PackUnixMs, one.PackHash), one.PackLength > 0));

    /// <summary>The record of a piece in a base. It has the pack's whole name, because the first phase of a restore does not list old days.</summary>
    public static PieceRecord ToBaseRecord(StoredPiece stored)
    {
        var record = ToRecord(stored);
        (record.PackSha256, record.PackLength) = (stored.Pack.Name.Sha256.ToByteString(), stored.Pack.Length);
        return record;
    }

    public static PieceRecord ToRecord(StoredPiece stored)
    {
        var (pack, piece) = stored;
        var record = new PieceRecord
        {
            PackUnixMs = pack.Name.Time.ToUnixTimeMilliseconds(),
            PackHash = pack.Name.Sha256.First,
            Kind = (int)piece.Kind,
            Sha256 = piece.Sha256.ToByteString(),
            Offset = piece.Offset,
            Length = piece.Length,
            First = piece.First,
            Last = piece.Last,
            PreviousHash = piece.PreviousHash?.ToByteString() ?? ByteString.Empty,
            LastHash = piece.LastHash?.ToByteString() ?? ByteString.Empty,
            Copy = UnsafeByteOperations.UnsafeWrap(stored.Copy),
        };
        if (piece.LastTime is { } time)
            record.LastTime = time.UtcTicks;
        if (piece.Key is { } key)
            record.Key = key;
        if (piece.DeletedAt is { } deleted)
            record.DeletedAt = deleted.UtcTicks;
        if (piece.Reason is { } reason)
            record.Reason = reason;
        if (piece.Kind == PieceKind.Accepted)
            record.WrittenAt = pack.Footer.WrittenAt.UtcTicks;
        return record;
    }

    /// <summary>Converts records, and leaves out those whose pack is not in the vault.</summary>
    public static IEnumerable<StoredPiece> ToPieces(string subscriber, IEnumerable<PieceRecord> records, Func<PieceRecord, Pack?> find)
    {
        foreach (var record in records)
        {
            if (find(record) is not { } pack)
                continue;
            var piece = new PackPiece(subscriber, (PieceKind)record.Kind, BlobHash.Of(record.Sha256), record.Offset, record.Length)
            {
                First = record.First,
                Last = record.Last,
                PreviousHash = record.PreviousHash.IsEmpty ? null : BlobHash.Of(record.PreviousHash),
                LastHash = record.LastHash.IsEmpty ? null : BlobHash.Of(record.LastHash),
                LastTime = record.HasLastTime ? TimeOf(record.LastTime) : null,
                Key = record.HasKey ? record.Key : null,
                DeletedAt = record.HasDeletedAt ? TimeOf(record.DeletedAt) : null,
                Reason = record.HasReason ? record.Reason : null,
            };
            var dated = record.HasWrittenAt ? pack with { Footer = pack.Footer with { WrittenAt = TimeOf(record.WrittenAt) } } : pack;
            yield return new StoredPiece(dated, piece) { Copy = record.Copy.Memory };
        }
    }

    /// <summary>Reads a subscriber's payloads from any runs, and returns the pieces in the order of the packs and their footers.</summary>
    public static IEnumerable<StoredPiece> Read(string subscriber, IEnumerable<ReadOnlyMemory<byte>> payloads, Func<PieceRecord, Pack?> find) =>
        ToPieces(subscriber, payloads.SelectMany(payload => RunRecord.Parser.ParseFrom(payload.Span).Pieces), find).OrderBy(stored => stored.Pack.Name);

    public static ReadOnlyMemory<byte> Write(IEnumerable<StoredPiece> pieces) => new RunRecord { Pieces = { pieces.Select(ToRecord) } }.ToByteArray();

    /// <summary>Joins a subscriber's payloads. Inline copies of pieces beyond a byte limit are dropped, to bound a reader's memory.</summary>
    public static ReadOnlyMemory<byte> Join(IEnumerable<ReadOnlyMemory<byte>> payloads, int maximumCopied)
    {
        var (joined, at) = (new byte[payloads.Sum(payload => payload.Length)], 0);
        foreach (var payload in payloads)
        {
            payload.CopyTo(joined.AsMemory(at));
            at += payload.Length;
        }

        if (joined.Length <= maximumCopied)
            return joined;
        var (record, copied) = (RunRecord.Parser.ParseFrom(joined), 0L);
        foreach (var piece in record.Pieces.Where(piece => (copied += piece.Copy.Length) > maximumCopied))
            piece.Copy = ByteString.Empty;
        return record.ToByteArray();
    }

    private static DateTimeOffset TimeOf(long ticks) => new(ticks, TimeSpan.Zero);
}
