using Google.Protobuf;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Tests.Replication.Ledger.Upkeep;

public sealed class SnapshotScheduleTests
{
    [Fact]
    public void Frequent_packed_snapshots_still_cover_the_whole_history()
    {
        var head = LedgerHead.Empty(LedgerWorld.Id);
        for (var sequence = 100; sequence <= 10_000; sequence += 100)
            head = head.With(new SnapshotReference { Sha256 = ByteString.CopyFrom(new byte[32]), Sequence = sequence, IsPacked = true });

        long[] kept = [0, .. head.Snapshots.Select(snapshot => snapshot.Sequence)];
        Assert.Equal(LedgerHead.MaximumSnapshots, head.Snapshots.Count);
        Assert.Equal([9_900L, 10_000L], kept[^2..]);
        Assert.All(kept.Zip(kept.Skip(1)), gap => Assert.InRange(gap.Second - gap.First, 1, 6_000));
    }
}
