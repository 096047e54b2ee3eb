using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>
/// Goal: every corruption is found within the interval. Method: in each interval, a seeded simulation kills or restarts a silo in the middle of each kind of
/// pass, on a network that is slow enough for every pass to take several steps.
/// </summary>
[Trait("Category", "Slow")]
public sealed class InterruptedPassTests
{
    private const int Intervals = 2;

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task Each_corruption_is_found_within_the_interval(int seed)
    {
        var world = await ScrubWorld.CreateAsync(seed);
        world.Network.Latency = TimeSpan.FromMilliseconds(800);
        var silos = Enumerable.Range(0, 1 + (seed % 3)).Select(_ => world.Start()).ToList();
        var traps = new Dictionary<string, int>();
        world.OnRead = (silo, key) => Spring(world, silos, traps, silo, key);
        for (var interval = 0; interval < Intervals; interval++)
        {
            foreach (var prefix in (string[])[LedgerKeys.HeadPrefix, LedgerKeys.SegmentPrefix, ScrubSilo.LossProbe.Value])
                traps[prefix] = 1 + world.Random.Next(ScrubWorld.Subscribers);
            var checks = Enumerable.Range(0, 8).SelectMany(slot => Corrupt(world, silos, (slot * 25) + (interval * 12) + world.Random.Next(12))).ToList();

            world.Run(world.Options.ScrubInterval);

            Assert.All(checks, check => Assert.True(check.IsFound(), $"Seed {seed}, interval {interval}: {check.Fault} was not found."));
            Assert.Empty(traps);
        }
    }

    private static IEnumerable<(string Fault, Func<bool> IsFound)> Corrupt(ScrubWorld world, List<ScrubSilo> silos, int subscriber)
    {
        var (region, keys) = (world.Random.Next(3), ScrubWorld.KeysOf(subscriber));
        var (rotten, missing) = (ScrubWorld.Segment(subscriber, 0), ScrubWorld.Segment(subscriber, 1));
        world.FlipBit(region, rotten);
        world.FlipBit(region, keys.Head.Key);
        world.Cluster.Stores[region].Lose(missing);
        world.Lost.Add(keys.Id);
        var damage = world.Cluster.Stores[region].Peek(keys.Head.Key)!.Value.Version;
        return
        [
            ($"the flipped bit in {rotten.Value}", () => world.IsIntact(region, rotten)),
            ($"the absence of {missing.Value}", () => world.IsIntact(region, missing)),
            ($"the flipped bit in {keys.Head.Key.Value}", () => world.Cluster.Stores[region].Peek(keys.Head.Key)!.Value.Version != damage
                && world.Cluster.RecordAt(region, keys.Head.Key.Value) is { IsBlank: false }),
            ($"the loss of {keys.Id.Value}", () => silos.TrueForAll(silo => silo.Scrubber.Losses!.Found.ContainsKey(keys.Id))),
        ];
    }

    private static void Spring(ScrubWorld world, List<ScrubSilo> silos, Dictionary<string, int> traps, ScrubSilo silo, BlobKey key)
    {
        var prefix = traps.Keys.FirstOrDefault(prefix => key.Value.StartsWith(prefix, StringComparison.Ordinal));
        if (prefix is null || !silos.Contains(silo) || --traps[prefix] > 0)
            return;
        traps.Remove(prefix);
        silos.Remove(silo);
        world.Scheduler.Schedule(TimeSpan.Zero, world.Random.Chance(0.5) ? silo.Kill : silo.Stop);
        world.Scheduler.Schedule(TimeSpan.FromSeconds(10), () => silos.Add(world.Start()));
    }
}
