using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>Goal: old photos are read once a year, new ones soon, and all where damage is found. Method: a silo on simulated stores that date blobs.</summary>
public sealed class PhotoTurnsTests
{
    private static readonly DateTimeOffset LongAgo = new(1990, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Fact]
    public void Monthly_visits_read_each_old_photo_once_a_year()
    {
        var start = LongAgo.AddYears(30);
        var visits = Enumerable.Range(0, 73).Select(month => new PhotoTurns(start + (month * Month), start + ((month + 1) * Month), Month)).ToList();

        var reads = Enumerable.Range(0, 200).Select(photo => visits.Count(visit => visit.IsDue($"photo {photo}", LongAgo)));

        Assert.All(reads, count => Assert.Equal(6, count));
    }

    [Fact]
    public async Task A_verification_reads_new_and_undated_photos_and_leaves_old_ones()
    {
        var (world, read) = await CreateAsync();
        var old = await AddPhotoAsync(world, 1, LongAgo);
        var recent = await AddPhotoAsync(world, 2, LongAgo.AddYears(1_000));
        var undated = await AddPhotoAsync(world, 3, writtenAt: null);

        world.StartAndScrub();

        Assert.Equal((false, true, true), (read.Contains(old), read.Contains(recent), read.Contains(undated)));
        Assert.Contains(ScrubWorld.Segment(7), read);
    }

    [Fact]
    public async Task Damage_to_another_blob_has_the_old_photos_of_its_region_read_at_once()
    {
        var (world, _) = await CreateAsync();
        var old = await AddPhotoAsync(world, 1, LongAgo);
        var recent = await AddPhotoAsync(world, 2, LongAgo.AddYears(1_000));
        world.FlipBit(1, recent);
        world.FlipBit(1, old);
        world.FlipBit(2, old);

        world.StartAndScrub();

        Assert.Equal((true, true, false), (world.IsIntact(1, recent), world.IsIntact(1, old), world.IsIntact(2, old)));
    }

    private static async Task<(ScrubWorld World, HashSet<BlobKey> Read)> CreateAsync()
    {
        var (world, read) = (await ScrubWorld.CreateAsync(seed: 9), new HashSet<BlobKey>());
        world.Options.ReadsPhotosInTurns = true;
        world.OnRead = (_, key) => read.Add(key);
        return (world, read);
    }

    private static async Task<BlobKey> AddPhotoAsync(ScrubWorld world, byte value, DateTimeOffset? writtenAt)
    {
        var photo = Enumerable.Repeat(value, 100_000).ToArray();
        var key = ScrubWorld.KeysOf(1).Content(BlobHash.Of(photo));
        foreach (var store in world.Cluster.Stores)
        {
            store.Clock = writtenAt is { } time ? new TestClock(time) : null;
            await store.TryWriteAsync(key, photo, null, CancellationToken.None);
            store.Clock = null;
        }

        return key;
    }
}
