using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Searches what a region stores, also inside compressed frames and packed bodies.</summary>
internal static class StoredText
{
    /// <summary>Whether a blob, or the record of a register, holds a text.</summary>
    public static bool Contains(ReadOnlyMemory<byte> blob, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return Decode(blob).Any(part => part.Span.IndexOf(bytes) >= 0);
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Decode(ReadOnlyMemory<byte> blob)
    {
        yield return blob;
        var start = blob.Span.IndexOf("OPIM"u8);
        var kind = start < 0 ? default : (BlobKind)blob.Span[start + 4];
        if (!Enum.IsDefined(kind))
            yield break;
        var message = BlobFrame.Open(kind, blob[start..]);
        yield return message;
        IEnumerable<ByteString> records = kind == BlobKind.SnapshotChunk ? SnapshotChunkRecord.Parser.ParseFrom(message.Span).Records : [];
        foreach (var block in records.Select(record => StateRecord.Parser.ParseFrom(record).BodyBlock).OfType<StoredBodyBlock>())
            yield return Brotli.Inflate(block.Brotli.Span, block.Length, int.MaxValue);
    }
}
