namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>Goal: after a crash, an operator learns how long the regions stay unverified. Method: a comparison of several steps on a slow network.</summary>
public sealed class ComparisonProgressTests
{
    private const int Blobs = ScrubWorld.Subscribers * (2 + ScrubWorld.Segments);

    [Fact]
    public async Task Progress_begins_anew_after_a_crash_and_ends_with_the_comparison()
    {
        var world = await ScrubWorld.CreateAsync(seed: 1);
        var first = world.StartAndScrub();
        Assert.Null(first.Scrubber.FindComparison(first.Regions.Regions[0]));

        first.Kill();
        world.Run(ScrubSilo.DetectionTime);
        world.Network.Latency = TimeSpan.FromMilliseconds(1_200);
        var silo = world.Start();
        var seen = new List<(long Blobs, TimeSpan Elapsed)>();
        Assert.True(world.RunUntil(IsComplete, TimeSpan.FromMinutes(30)));

        Assert.Equal((0, TimeSpan.Zero), seen[0]);
        Assert.InRange(seen[^1].Blobs, 1, Blobs);
        Assert.True(seen[^1].Elapsed > TimeSpan.Zero);
        Assert.Null(silo.Scrubber.FindComparison(silo.Regions.Regions[0]));

        bool IsComplete()
        {
            if (silo.Scrubber.FindComparison(silo.Regions.Regions[0]) is { } progress)
                seen.Add(progress);
            return silo.IsComplete;
        }
    }
}
