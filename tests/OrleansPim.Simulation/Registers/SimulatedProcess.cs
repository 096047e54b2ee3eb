using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Registers;

/// <summary>One process: standings of its own, a supervisor, and clients with proposers of their own.</summary>
internal sealed class SimulatedProcess
{
    private readonly RegisterWorld _world;
    private readonly RestingBallots _ballots = new();

    public SimulatedProcess(
        RegisterWorld world, string name, int cluster, bool isNew, IReadOnlyList<int>? named = null, PaceStore? pace = null, RecordSeals? seals = null)
    {
        (_world, Cluster) = (world, cluster);
        Options = new RegisterOptions { ReplicaTimeout = world.Profile.ReplicaTimeout, MaximumAcquireAttempts = 4 };
        Options = pace is null ? Options : RegionPacing.Paced(Options);
        Gate = new ProcessGate(world.Scheduler, name);
        Clock = new ProcessClock(Gate);
        seals ??= world.NewSeals();
        var stores = world.Stores.Select((store, index) =>
        {
            var (region, remote) = (new RegionName($"r{index}"), new SimulatedNetworkStore(Gate, world.Network, index, store));
            return new Region(region, pace?.Invoke(Clock, region, remote) ?? remote, seals);
        }).ToList();
        IsNew = isNew;
        Regions = new RegionSet(named is not null ? [.. named.Select(index => stores[index])] : [isNew ? stores[^1] : stores[0], .. stores.Skip(1).Take(world.Profile.Regions - 1)]);
        var supervision = new SupervisorOptions { WitnessInterval = world.Profile.WitnessInterval, FormsFinalized = !world.Profile.StartsUnfinalized };
        (Supervision, supervision.FormsEncrypted) = (supervision, world.IsEncrypted);
        Supervisor = new RegionSupervisor(Regions, world.Ids, Clock, Options, supervision, Logger, world.SharesRebuilds ? NewRebuildHost() : null);
        Replacer = new RegionReplacer(
            Regions, Supervisor, isNew || world.Profile.Spares == 0 ? null : stores[^1], world.Ids, Clock, Options, Logger, CancellationToken.None);
        var context = new RepairContext(world.Ids, Clock, Options, new ReplicaClock(Clock, Options.ReplicaTimeout), Logger);
        Resizer = new RegionResizer(Regions, Supervisor, supervision, context, CancellationToken.None);
        Recoverer = new RegionRecoverer(Regions, Supervisor, world.Ids, Clock, Options, Logger, CancellationToken.None);
    }

    /// <summary>Whether its settings name the region that stood by in the place of the other.</summary>
    public bool IsNew { get; }

    /// <summary>Replaces a region by the one that stands by.</summary>
    public RegionReplacer Replacer { get; }

    /// <summary>Changes the number of regions.</summary>
    public RegionResizer Resizer { get; }

    /// <summary>Goes on from what is left where no quorum votes.</summary>
    public RegionRecoverer Recoverer { get; }

    /// <summary>Keeps heads; <see langword="null"/> in a process that only ends the terms of others.</summary>
    public TermKeeper? Keeper { get; private set; }

    public TermRegister Terms => field ??= new(Regions, _world.Ids, Clock, Options, Logger);

    public ProcessGate Gate { get; }

    /// <summary>Which cluster it is of: calls reach the activations of its own cluster only.</summary>
    public int Cluster { get; }

    /// <summary>How many clients still work, or wait for an answer.</summary>
    public int Clients { get; private set; }

    /// <summary>How many orders to replace a region it has neither begun nor refused yet.</summary>
    public int OpenOrders { get; set; }

    public ProcessClock Clock { get; }

    public RegionSet Regions { get; }

    public RegionSupervisor Supervisor { get; }

    public SupervisorOptions Supervision { get; }

    public RegisterOptions Options { get; }

    public AccusationChecker Logger => new(_world, _world.Network.Trace is null ? null : new TraceLogger(_world.Network, Gate.Name));

    /// <summary>What the ledgers of this process share.</summary>
    public LedgerSettings NewLedgerSettings(LedgerOptions options) =>
        new(Regions, _world.Ids, Clock, Options, options, "simulation", Logger) { Ballots = _ballots, Terms = Terms, Keeper = Keeper };

    /// <summary>Keeps the heads that this process commits from now on, as a silo does.</summary>
    public void KeepHeads(TermOptions options)
    {
        var keeper = Keeper = new TermKeeper(NewLedgerSettings(new LedgerOptions()), options);
        Start(() => keeper.RunAsync(Gate.Name, CancellationToken.None));
    }

    private RebuildHost NewRebuildHost() =>
        new(new ClusterView(Gate.Name, static () => true, name => _world.Processes.Exists(process => process.Gate.Name == name && process.Gate.IsDead)))
        {
            FindBodiesAsync = (id, cancellationToken) => new BodySearch(NewLedgerSettings(new LedgerOptions())).FindAsync(id, cancellationToken),
        };

    /// <summary>A proposer.</summary>
    public QuorumRegister NewRegister(RegisterName name) => new(name, Regions, _world.Ids, Clock, Options, Logger);

    /// <summary>Watches the stores and lets clients work.</summary>
    public void Begin()
    {
        Watch();
        for (var client = 0; client < _world.Profile.Clients; client++)
        {
            var name = $"{Gate.Name}.{client}";
            Start(() => WorkAsync(name));
        }
    }

    private async Task WorkAsync(string name)
    {
        Clients++;
        await _world.Work(this, name);
        Clients--;
    }

    /// <summary>Watches the stores from now on.</summary>
    public void Watch() => Start(() => Supervisor.RunAsync(CancellationToken.None));

    /// <summary>Starts work of this process; a failure that escapes from it fails the run.</summary>
    public void Start(Func<Task> work) => _world.Scheduler.Post(async _ => await work(), null);
}

/// <summary>Returns the paced view of a region's store, for a process that restores.</summary>
internal delegate IRegionStore PaceStore(TimeProvider time, RegionName region, IRegionStore store);
