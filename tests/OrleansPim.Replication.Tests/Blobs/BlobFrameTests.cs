using System.Buffers.Binary;
using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Tests.Replication.Blobs;

public sealed class BlobFrameTests
{
    private const int MinimumReaderOffset = 6, CodecOffset = 7;

    private static readonly SegmentRecord Segment = new() { Entries = { ByteString.CopyFromUtf8(new string('x', 200_000)) } };

    private readonly byte[] _blob = BlobFrame.Compress(BlobFrame.Write(BlobKind.Segment, Segment), Brotli.Small);

    [Fact]
    public void Compressed_blob_names_its_codec_and_needs_reader_3()
    {
        Assert.Equal((3, 1), (_blob[MinimumReaderOffset], _blob[CodecOffset]));
        Assert.InRange(_blob.Length, 0, 100);
        Assert.Equal(Segment, Read(_blob));
    }

    [Fact]
    public void Compressed_and_plain_segments_are_merged()
    {
        var merged = BlobFrame.Concatenate(BlobKind.Segment, [_blob, BlobFrame.Write(BlobKind.Segment, Segment)], Segment);

        Assert.Equal(Enumerable.Repeat(Segment.Entries[0], 3), Read(merged).Entries);
    }

    [Theory, InlineData(-1), InlineData(1), InlineData(-200_004), InlineData(5_000_000), InlineData(4_000_000_000)]
    public void Blob_that_does_not_inflate_to_its_stated_length_is_corrupt(long error)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_blob.AsSpan(BlobFrame.Length), (uint)(Segment.CalculateSize() + error));

        Assert.Contains("length", Assert.Throws<CorruptReplicasException>(() => Read(_blob)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Compressed_blob_that_is_cut_anywhere_is_corrupt()
    {
        for (var length = 0; length < _blob.Length; length++)
            Assert.Throws<CorruptReplicasException>(() => Read(_blob[..length]));
    }

    [Fact]
    public void Head_may_not_inflate_as_far_as_a_segment()
    {
        _blob[4] = (byte)BlobKind.Head;

        Assert.Contains("the limit is", Assert.Throws<CorruptReplicasException>(() => BlobFrame.Open(BlobKind.Head, _blob)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_codec_is_too_new()
    {
        _blob[CodecOffset] = 2;

        Assert.True(Assert.Throws<CorruptReplicasException>(() => Read(_blob)).IsTooNew);
    }

    private static SegmentRecord Read(byte[] blob) => BlobFrame.Read(BlobKind.Segment, SegmentRecord.Parser, blob);
}
