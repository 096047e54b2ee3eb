using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>One process of a <see cref="ScrubWorld"/>. It inspects the regions only at its start and on demand, so its reads are the scrub's.</summary>
internal sealed class ScrubSilo : ILogger
{
    /// <summary>The key that stands for the reads of the loss search.</summary>
    public static readonly BlobKey LossProbe = new("loss-search");

    /// <summary>How long the membership takes to declare a killed silo dead.</summary>
    public static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(15);

    private readonly ScrubWorld _world;
    private readonly RegionSupervisor _supervisor;
    private Action _cancel = () => { };

    public ScrubSilo(ScrubWorld world, string name)
    {
        _world = world;
        Gate = new ProcessGate(world.Scheduler, name);
        Clock = new ProcessClock(Gate);
        var cluster = world.Cluster;
        Stores = [.. cluster.Stores.Select((store, index) => new HookedRegionStore(new SimulatedNetworkStore(Gate, world.Network, index, store))
        {
            BeforeRead = CountAsync,
        })];
        Regions = cluster.NewProcess(cluster.NewSeals(), index => Stores[index]);
        _supervisor = new RegionSupervisor(Regions, cluster.Ids, Clock, cluster.Options, world.Options, this);
        var context = new RepairContext(cluster.Ids, Clock, cluster.Options, new ReplicaClock(Clock, cluster.Options.ReplicaTimeout), this);
        var view = new ClusterView(name, () => HasJoined, world.Dead.Contains);
        Scrubber = new RegionScrubber(Regions, _supervisor, context, world.Options, view, new LossSearch(Regions, context, FindAsync));
        Begin(RunAsync);
    }

    public ProcessGate Gate { get; }

    public ProcessClock Clock { get; }

    public IReadOnlyList<HookedRegionStore> Stores { get; }

    public RegionSet Regions { get; }

    public RegionScrubber Scrubber { get; }

    public bool HasJoined { get; set; } = true;

    public bool IsComplete => Regions.Regions.All(Scrubber.IsComplete);

    public void Begin(Func<Task> work) => _world.Scheduler.Post(async _ => await work(), null);

    public void Inspect() => Begin(() => _supervisor.InspectAsync(CancellationToken.None));

    /// <summary>Leaves the cluster, and then stops the scrubber, in the order of a real silo.</summary>
    public void Stop()
    {
        _world.Dead.Add(Gate.Name);
        _cancel();
    }

    public void Kill()
    {
        Gate.Kill();
        _world.Scheduler.Schedule(DetectionTime, () => _world.Dead.Add(Gate.Name));
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Critical;

    // The scrubber logs its own bugs and continues, which must not let a test pass.
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _world.Scheduler.Post(_ => throw new InvalidOperationException(formatter(state, exception), exception), null);

    private async Task RunAsync()
    {
        using var stop = new CancellationTokenSource();
        _cancel = stop.Cancel;
        await _supervisor.InspectAsync(CancellationToken.None);
        await Scrubber.RunAsync(stop.Token);
        Gate.Kill();
    }

    private Task CountAsync(BlobKey key)
    {
        _world.Reads++;
        _world.OnRead(this, key);
        return Task.CompletedTask;
    }

    private async Task<LedgerLoss> FindAsync(LedgerId id, CancellationToken cancellationToken)
    {
        await Stores[0].ReadAsync(LossProbe, cancellationToken);
        return _world.Lost.Contains(id) ? new LedgerLoss([new LedgerKeys(id).Head.Key], []) : LedgerLoss.None;
    }
}
