using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Tests.Replication.Ledger;

/// <summary>The hand-written copy of a head keeps up with its format.</summary>
public sealed class HeadRecordTests
{
    [Fact]
    public void Copy_of_a_head_for_the_next_commit_keeps_every_field()
    {
        var hash = BlobHash.Of([7]).ToByteString();
        var head = new HeadRecord
        {
            LedgerId = "ann",
            Sequence = 7,
            LastHash = hash,
            WriterRelease = "1.0",
            Snapshots = { new SnapshotReference { Sha256 = hash, Sequence = 2, LastHash = hash, Length = 100, TimeUnixMs = 5 } },
            Segments = { new SegmentReference { Sha256 = hash, FirstSequence = 5, LastSequence = 7, Length = 300, LastHash = hash, LastTimeUnixMs = 9 } },
            Index = new SegmentIndexReference { Sha256 = hash, LastSequence = 4 },
            Tail = { hash },
            Condemned = { new CondemnedBlob { Kind = CondemnedKind.Content, Sha256 = hash } },
            Condemnations = 3,
            CondemnedUnixMs = 11,
            Summary = new HeadSummary { Sequence = 7, LastHash = hash, Content = hash },
            Digest = new StoredDigest { Summary = 1, Content = 2, Entry = 3 },
            Term = new HeadTerm { Keeper = 7, Number = 2 },
            BeginsWithSnapshot = true,
            Moments = { new SnapshotReference { Sha256 = hash, Sequence = 1, LastHash = hash, Length = 90, TimeUnixMs = 4 } },
        };

        // A field that is added to the record and not set here is one that nobody has thought of in the copy.
        Assert.All(HeadRecord.Descriptor.Fields.InFieldNumberOrder(), field => Assert.False(
            field.Accessor.GetValue(head) is null or false or 0L or "" or ByteString { Length: 0 } or System.Collections.ICollection { Count: 0 }, field.Name));
        Assert.Equal(head, head.Share());
    }
}
