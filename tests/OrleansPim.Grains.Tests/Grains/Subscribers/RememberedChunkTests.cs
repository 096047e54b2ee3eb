using OrleansPim.Grains.Items;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: no change is acknowledged with content that only one region has. Method: a region is rebuilt between an upload and its change.</summary>
public sealed class RememberedChunkTests
{
    [Fact]
    public Task Upload_is_put_on_a_quorum_again_after_a_region_votes_without_its_content() => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 55);
        var blobs = new SubscriberWorld(cluster).Ledger.Blobs;
        var (chunks, photo) = (new ContentChunks(blobs), "a photo"u8.ToArray());
        var hash = BlobHash.Of(photo);
        await cluster.DriveAsync(chunks.WriteAsync(photo, condemnationsSeen: 0, CancellationToken.None));
        cluster.Stores[0].Lose(blobs.Keys.Content(hash));
        cluster.Stores[1].Lose(blobs.Keys.Content(hash));
        cluster.Regions.Regions[0].Judge(RegionStanding.Voting(new StoreIncarnation(cluster.Ids.NextId())));

        await cluster.DriveAsync(chunks.EnsureAsync([hash], condemnationsSeen: 0, CancellationToken.None));

        Assert.InRange(cluster.Stores.Count(store => store.Peek(blobs.Keys.Content(hash)) is not null), 2, 3);
    });
}
