using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;
using OrleansPim.Tests.Silo.Diagnoses;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>A former storage and three regions behind a network with delays, and any number of silos; everything in an order that the seed chooses.</summary>
internal sealed class MoveWorld
{
    private static readonly IServiceProvider Services = new ServiceCollection().AddSerializer().BuildServiceProvider();

    private readonly SimulationScheduler _scheduler;
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedNetwork _network;
    private readonly ProcessClock _time;
    private int _silos;

    public MoveWorld(int seed)
    {
        Random = new SeededRandom((ulong)seed);
        _scheduler = new SimulationScheduler(Random);
        _cluster = new SimulatedCluster(3, seed);
        _network = new SimulatedNetwork(_scheduler, Random, regions: 3);
        _time = new ProcessClock(new ProcessGate(_scheduler, "former"));
        Former = new FormerStorage(_time, Random);
    }

    public static GrainId Grain { get; } = GrainId.Create("cart", "ann");

    public SeededRandom Random { get; }

    public FormerStorage Former { get; }

    /// <summary>What the silos turn states into bytes with.</summary>
    public IGrainStorageSerializer Serializer { get; set; } = new OrleansGrainStorageSerializer(Services.GetRequiredService<Serializer>());

    /// <summary>What the silos log.</summary>
    public RecordedLog Log { get; } = new("OrleansPim.Clustering");

    /// <summary>A silo that knows of both storages.</summary>
    public MovingGrainStorage NewSilo(GrainStateHome home, bool isSleepy = false) =>
        new(isSleepy ? new SleepingSilo(Former, _time) : Former, NewQuorum(), home, new Logger<MovingGrainStorage>(LoggerFactory.Create(logging => logging.AddProvider(Log))));

    /// <summary>A silo that knows of the regions only.</summary>
    public QuorumGrainStorage NewQuorum()
    {
        var gate = new ProcessGate(_scheduler, $"silo{_silos++}");
        var regions = _cluster.NewProcess(_cluster.NewSeals(), index => new SimulatedNetworkStore(gate, _network, index, _cluster.Stores[index]));
        var documents = new DocumentPool(regions, _cluster.Ids, new ProcessClock(gate), _cluster.Options, NullLogger<DocumentPool>.Instance);
        return new QuorumGrainStorage("orders", "shop", Serializer, Services.GetRequiredService<IActivatorProvider>(), documents);
    }

    /// <summary>Runs all of them at once until they end.</summary>
    public void Run(params IEnumerable<Func<Task>> work)
    {
        Task? all = null;
        _scheduler.Schedule(TimeSpan.Zero, () => all = Task.WhenAll([.. work.Select(one => one())]));
        var isOver = _scheduler.Run(() => all is { IsCompleted: true }, _scheduler.Now + TimeSpan.FromHours(1), maximumSteps: 10_000_000);
        if (_scheduler.Fault is { } fault)
            throw new InvalidOperationException($"Something escaped: {fault.Message}", fault);
        Assert.True(isOver, "It does not end.");
        all!.GetAwaiter().GetResult();
    }

    public static async Task<GrainState<List<int>>> ReadAsync(IGrainStorage storage)
    {
        var state = new GrainState<List<int>>();
        await storage.ReadStateAsync("state", Grain, state);
        return state;
    }
}
