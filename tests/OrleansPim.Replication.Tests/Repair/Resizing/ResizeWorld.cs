using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;
using OrleansPim.TestKit.Stores;

namespace OrleansPim.Tests.Replication.Repair.Resizing;

/// <summary>Five simulated stores on one thread, of which the first three or all five form a deployment with a register and a photo.</summary>
internal sealed class ResizeWorld
{
    public const string Head = "heads/ann";
    public static readonly int[] Three = [0, 1, 2];
    public static readonly int[] Five = [0, 1, 2, 3, 4];
    public static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster;
    private readonly SimulationScheduler _scheduler;
    private int _started;

    public ResizeWorld(int[] formed, bool isSealed = true)
    {
        _cluster = new SimulatedCluster(5, seed: 55, isFormed: false, isSealed);
        var random = new SeededRandom(55);
        _scheduler = new SimulationScheduler(random.Split());
        Network = new SimulatedNetwork(_scheduler, random.Split(), regions: 5) { RefusesAtOnce = true };
        var first = Prepare(formed);
        Run(() => first.Supervisor.FormAsync(Stop));
        Write(first, Head, "v1");
        foreach (var region in formed)
            Run(() => Stores[region].TryWriteAsync(Photo, "a photo"u8.ToArray(), null, Stop).AsTask());
    }

    public static BlobKey Photo { get; } = KeyOf("a photo"u8);

    public SimulatedNetwork Network { get; }

    public IReadOnlyList<SimulatedRegionStore> Stores => _cluster.Stores;

    /// <summary>Changes with each version of the configuration, each marker, and each record that moves to other voters.</summary>
    public long Progress => Five.Max(region => _cluster.RecordAt(region, "cluster/configuration")?.Accepted.Version ?? 0)
        + Five.Count(region => Stores[region].Peek(Photo) is not null)
        + Five.Sum(region => (_cluster.RecordAt(region, Head)?.ConfigurationId ?? 0) + (MarkerAt(region)?.ConfigurationId ?? 0));

    public static RegionName[] Names(int[] regions) => [.. regions.Select(region => new RegionName($"r{region}"))];

    public StoreMarker? MarkerAt(int region) => Stores[region].Peek(StoreMarker.Key) is { } blob ? StoreMarker.TryRead(blob.Content.Span) : null;

    /// <summary>Starts a process that inspects the regions once, and so never learns of later changes by itself.</summary>
    public Process StartOutdated(int[] settings)
    {
        var process = Prepare(settings);
        Run(() => process.Supervisor.InspectAsync(Stop));
        return process;
    }

    public Process Start(int[] settings)
    {
        var process = StartOutdated(settings);
        _scheduler.Post(async _ => await process.Supervisor.RunAsync(Stop), null);
        return process;
    }

    /// <summary>Writes more photos to the first three stores.</summary>
    public void AddPhotos(int count) => Run(async () =>
    {
        foreach (var bytes in Enumerable.Range(0, count).Select(BitConverter.GetBytes))
        {
            foreach (var region in Three)
                await Stores[region].TryWriteAsync(KeyOf(bytes), bytes, null, Stop);
        }
    });

    public int PhotosIn(int region) =>
        Stores[region].TakeSnapshot()!.Keys.Count(key => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal));

    public bool HasIntactPhoto(int region) =>
        !Stores[region].IsUnreadable(Photo) && Stores[region].Peek(Photo) is { } blob && KeyOf(blob.Content.Span) == Photo;

    /// <summary>Lets a resize make this many changes of <see cref="Progress"/>, and returns whether it still runs.</summary>
    public bool TryAdvance(Process coordinator, int steps)
    {
        for (var passed = 0; passed < steps; passed++)
        {
            var before = Progress;
            Assert.True(TryAwait(() => Progress != before || !coordinator.Resizer.State.IsRunning));
        }

        return coordinator.Resizer.State.IsRunning;
    }

    public void Replace(Process process, int old, int standby)
    {
        var replacer = BeginReplacement(process, old, standby);
        Run(replacer.WaitAsync);
        Assert.Equal(ReplacementStage.Done, replacer.Status!.Stage);
    }

    public RegionReplacer BeginReplacement(Process process, int old, int standby)
    {
        var store = new SimulatedNetworkStore(process.Gate, Network, standby, Stores[standby]);
        var replacer = new RegionReplacer(
            process.Regions, process.Supervisor, new Region(Names([standby])[0], store, process.Regions.Seals), _cluster.Ids, process.Clock, _cluster.Options,
            NullLogger.Instance, Stop);
        Assert.Null(Run(() => replacer.OrderAsync(new RegionChange(Names([old])[0], Names([standby])[0]), Stop)));
        return replacer;
    }

    public string? Order(Process process, int[] target) => Run(() => process.Resizer.OrderAsync(Names(target), Stop));

    /// <summary>Repeats the order once if it raced with the coordinator, as its message asks the operator to.</summary>
    public string? OrderAtMostTwice(Process process, int[] target)
    {
        try
        {
            return Order(process, target);
        }
        catch (ReplicationException)
        {
            return Order(process, target);
        }
    }

    public void Resize(Process process, int[] target)
    {
        Assert.Null(Order(process, target));
        Finish(process, target);
    }

    public void Finish(Process process, int[] target)
    {
        Assert.True(TryAwait(() => !process.Resizer.State.IsRunning), $"{process.Resizer.State.Coordinator?.Activity}: {process.Resizer.State.Failure}");
        Assert.Null(process.Resizer.State.Failure);
        Assert.Null(process.Supervisor.Configuration!.Resize);
        Assert.Equal(Names(target), process.Supervisor.Configuration.Voters.OrderBy(name => name.Value, StringComparer.Ordinal));
    }

    /// <summary>Makes exactly these regions unreachable.</summary>
    public void Fail(params int[] regions) => Array.ForEach(Five, region => Network.SetOutage(region, regions.Contains(region)));

    public QuorumRegister NewRegister(Process process, string name) =>
        new(new RegisterName(new BlobKey(name)), process.Regions, _cluster.Ids, process.Clock, _cluster.Options);

    public void Write(Process process, string name, string text) => Run(async () =>
    {
        await using var register = NewRegister(process, name);
        if (!await TryWriteAsync(register, text))
            Assert.True(await TryWriteAsync(register, text) || await TryWriteAsync(register, text));
        await register.FlushAsync(TimeSpan.FromMilliseconds(300));
    });

    public string? Read(Process process, string name) => Run(async () =>
    {
        await using var register = NewRegister(process, name);
        return await register.ReadAsync(Stop) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    });

    public T Run<T>(Func<Task<T>> work)
    {
        T result = default!;
        Run((Func<Task>)(async () => result = await work()));
        return result;
    }

    public void Run(Func<Task> work)
    {
        Task? task = null;
        _scheduler.Post(_ => task = work(), null);
        Assert.True(TryAwait(() => task is { IsCompleted: true }));
        if (task!.Exception?.InnerException is { } failure)
            throw failure;
    }

    public void Pass(double seconds)
    {
        var isOver = false;
        _scheduler.Schedule(TimeSpan.FromSeconds(seconds), () => isOver = true);
        TryAwait(() => isOver);
    }

    public bool TryAwait(Func<bool> isDone)
    {
        var isReached = _scheduler.Run(isDone, _scheduler.Now + TimeSpan.FromMinutes(5), long.MaxValue);
        Assert.Null(_scheduler.Fault);
        return isReached;
    }

    private static BlobKey KeyOf(ReadOnlySpan<byte> photo) => new($"{LedgerKeys.ContentPrefix}ann/{Convert.ToHexStringLower(SHA256.HashData(photo))}");

    // A resize fences a write as any other leader does. No other failure is expected.
    private async Task<bool> TryWriteAsync(QuorumRegister register, string text)
    {
        await register.AcquireAsync(Stop);
        try
        {
            await register.WriteAsync(Encoding.UTF8.GetBytes(text), _cluster.Ids.NextId(), Stop);
            return true;
        }
        catch (ReplicationException exception) when (exception is FencedException or OutcomeUnknownException)
        {
            return false;
        }
    }

    private Process Prepare(int[] settings)
    {
        var gate = new ProcessGate(_scheduler, $"p{_started++}");
        var (clock, seals, options, log) = (new ProcessClock(gate), _cluster.NewSeals(), new SupervisorOptions(), NullLogger.Instance);
        var regions = new RegionSet(
            [.. settings.Select(index => new Region(new RegionName($"r{index}"), new SimulatedNetworkStore(gate, Network, index, Stores[index]), seals))]);
        var supervisor = new RegionSupervisor(regions, _cluster.Ids, clock, _cluster.Options, options, log);
        var context = new RepairContext(_cluster.Ids, clock, _cluster.Options, new ReplicaClock(clock, _cluster.Options.ReplicaTimeout), log);
        return new Process(
            gate, clock, regions, supervisor, new RegionResizer(regions, supervisor, options, context, Stop),
            new RegionRecoverer(regions, supervisor, _cluster.Ids, clock, _cluster.Options, log, Stop),
            new LedgerSettings(regions, _cluster.Ids, clock, _cluster.Options, new LedgerOptions(), "test", log));
    }

    public sealed record Process(
        ProcessGate Gate, ProcessClock Clock, RegionSet Regions, RegionSupervisor Supervisor, RegionResizer Resizer, RegionRecoverer Recoverer,
        LedgerSettings Ledgers);
}
