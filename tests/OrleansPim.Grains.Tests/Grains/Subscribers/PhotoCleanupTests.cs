using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: one person's cleanup of photos pages nobody. Method: delete more folders than the alert tolerates, and read its counter.</summary>
public sealed class PhotoCleanupTests
{
    private const int Folders = 12;

    [Fact]
    public Task A_cleanup_counts_once_and_a_later_one_once_more() => GrainScheduler.RunAsync(async () =>
    {
        using var meters = new TestMeters();
        var world = new SubscriberWorld(new SimulatedCluster(3, seed: 44), meters: meters);
        await world.ProvisionAsync();

        await CleanUpAsync(world);
        Assert.Equal(1, meters.Read("pim.mass_deletions"));
        world.Cluster.Time.Advance(MassDeletion.Window * 2);
        await CleanUpAsync(world);

        Assert.Equal(2, meters.Read("pim.mass_deletions"));
    });

    private static async Task CleanUpAsync(SubscriberWorld world)
    {
        for (var month = 0; month < Folders; month++)
        {
            var folder = new CollectionId(CollectionKind.Photos, $"month-{month}");
            var photos = Enumerable.Range(0, MassDeletion.MinimumItems + 1)
                .Select(number => StateWorld.NewContact($"{number}") with { Collection = folder, Uid = null, ContentType = "image/jpeg" });
            await world.ChangeAsync([new CreateCollection { Collection = folder }, .. photos]);
            await world.ChangeAsync(new DeleteCollection { Collection = folder });
        }
    }
}
