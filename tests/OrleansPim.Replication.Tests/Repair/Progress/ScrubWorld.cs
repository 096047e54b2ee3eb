using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>Silos that scrub the same three regions over a simulated network, on one thread, in an order that the seed chooses.</summary>
internal sealed class ScrubWorld
{
    public const int Subscribers = 200;

    /// <summary>The number of segments of each subscriber.</summary>
    public const int Segments = 4;

    /// <summary>Long enough for all three passes.</summary>
    public static readonly TimeSpan PassTime = TimeSpan.FromMinutes(3);

    private int _started;

    private ScrubWorld(int seed)
    {
        Random = new SeededRandom((ulong)seed);
        Scheduler = new SimulationScheduler(Random.Split());
        Network = new SimulatedNetwork(Scheduler, Random.Split(), regions: 3);
        Cluster = new SimulatedCluster(3, seed, isFormed: false);
    }

    public SeededRandom Random { get; }

    public SimulationScheduler Scheduler { get; }

    public SimulatedNetwork Network { get; }

    public SimulatedCluster Cluster { get; }

    public SupervisorOptions Options { get; } = new() { ScrubInterval = TimeSpan.FromHours(1) };

    /// <summary>The silos that the cluster's membership has declared dead.</summary>
    public HashSet<string> Dead { get; } = [];

    /// <summary>The ledgers that reference a blob that no region has.</summary>
    public HashSet<LedgerId> Lost { get; } = [];

    /// <summary>The number of reads that all silos have sent.</summary>
    public long Reads { get; set; }

    /// <summary>Is called for every read that a silo sends.</summary>
    public Action<ScrubSilo, BlobKey> OnRead { get; set; } = (_, _) => { };

    public static async Task<ScrubWorld> CreateAsync(int seed)
    {
        var world = new ScrubWorld(seed);
        var cluster = world.Cluster;
        var supervisor = new RegionSupervisor(cluster.Regions, cluster.Ids, cluster.Time, cluster.Options, world.Options, NullLogger.Instance);
        await cluster.DriveAsync(supervisor.FormAsync(CancellationToken.None));
        for (var subscriber = 0; subscriber < Subscribers; subscriber++)
        {
            await world.WriteAsync(KeysOf(subscriber).Existence.Key, "exists"u8.ToArray());
            await world.WriteAsync(KeysOf(subscriber).Head.Key, "a head"u8.ToArray());
            for (var number = 0; number < Segments; number++)
            {
                foreach (var store in cluster.Stores)
                    await store.TryWriteAsync(Segment(subscriber, number), Content(number), null, CancellationToken.None);
            }
        }

        return world;
    }

    public static LedgerKeys KeysOf(int subscriber) => new(new LedgerId($"49151{subscriber:D4}"));

    public static byte[] Content(int number) => Encoding.UTF8.GetBytes($"segment {number}");

    public static BlobKey Segment(int subscriber, int number = 0) =>
        new($"{LedgerKeys.SegmentPrefix}{KeysOf(subscriber).Id.Value}/{Convert.ToHexStringLower(SHA256.HashData(Content(number)))}");

    /// <summary>Writes a register in all regions, outside the simulation.</summary>
    public async Task WriteAsync(BlobKey key, byte[] value)
    {
        await using var register = Cluster.NewRegister(key.Value);
        await register.AcquireAsync(CancellationToken.None);
        await register.WriteAsync(value, Cluster.Ids.NextId(), CancellationToken.None);
        await register.FlushAsync(TimeSpan.FromSeconds(1));
    }

    public ScrubSilo Start() => new(this, $"silo{++_started}");

    /// <summary>Starts a silo, and lets it finish all passes.</summary>
    public ScrubSilo StartAndScrub()
    {
        var silo = Start();
        Run(PassTime);
        Assert.True(silo.IsComplete);
        return silo;
    }

    /// <summary>Stops a silo gracefully, and waits until it has exited.</summary>
    public void Stop(ScrubSilo silo)
    {
        Scheduler.Schedule(TimeSpan.Zero, silo.Stop);
        Assert.True(RunUntil(() => silo.Gate.IsDead, TimeSpan.FromSeconds(30)));
    }

    public void Run(TimeSpan duration) => RunUntil(static () => false, duration);

    public bool RunUntil(Func<bool> isDone, TimeSpan limit)
    {
        Scheduler.Schedule(limit, static () => { });
        var isReached = Scheduler.Run(isDone, Scheduler.Now + limit, long.MaxValue);
        Assert.Null(Scheduler.Fault);
        return isReached;
    }

    /// <summary>Returns the number of reads within a time.</summary>
    public long CountReads(TimeSpan duration)
    {
        var before = Reads;
        Run(duration);
        return Reads - before;
    }

    public void FlipBit(int region, BlobKey key) => Cluster.Stores[region].Damage(key, bytes => [.. bytes[..^1], (byte)(bytes[^1] ^ 1)]);

    public bool IsIntact(int region, BlobKey segment) => Cluster.Stores[region].Peek(segment) is { } blob && BlobRefill.IsIntact(segment, blob.Content.Span);
}
