using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;
using OrleansPim.TestKit.Stores;
using OrleansPim.Tests.Replication.Garbage;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>A deployment on the first three of five simulated stores, with a register and a photo, and its processes on one thread.</summary>
internal sealed class EncryptedWorld
{
    public const string Head = "heads/ann";
    public const string Text = "the secret contact";
    public const string FirstText = "the first integrity key of this deployment";
    public static readonly RecordKey First = new(FirstText);
    public static readonly RecordKey Second = new("the second integrity key of this deployment");
    public static readonly CancellationToken Stop = CancellationToken.None;
    public static readonly byte[] PhotoBytes = "the secret photo"u8.ToArray();

    private readonly SimulationScheduler _scheduler;
    private readonly List<Process> _started = [];

    public EncryptedWorld(bool isEncrypted = true, bool isSealed = true, int seed = 56, RecordKey[]? keys = null)
    {
        Cluster = new SimulatedCluster(5, seed, isFormed: false);
        var random = new SeededRandom((ulong)seed);
        _scheduler = new SimulationScheduler(random.Split());
        Network = new SimulatedNetwork(_scheduler, random.Split(), regions: 5) { RefusesAtOnce = true };
        var first = Prepare(new RecordSeals(isSealed ? keys ?? [First] : []), [0, 1, 2], new SupervisorOptions { FormsEncrypted = isEncrypted });
        Run(() => first.Supervisor.FormAsync(Stop));
        Write(first, Head, Text);
        Put(first, PhotoBytes);
        Pass(1);
    }

    public static BlobKey Photo { get; } = KeyOf(PhotoBytes);

    public SimulatedCluster Cluster { get; }

    public SimulatedNetwork Network { get; }

    public IReadOnlyList<SimulatedRegionStore> Stores => Cluster.Stores;

    /// <summary>A blob that no store lets anyone write, as under an immutability policy.</summary>
    public BlobKey? Protected { get; set; }

    public static BlobKey KeyOf(byte[] content) => new LedgerKeys(new LedgerId("ann")).Content(BlobHash.Of(content));

    /// <summary>The keys of all envelopes in the stores; <see langword="null"/> stands for plaintext.</summary>
    public HashSet<RecordKeyId?> KeysInUse() =>
    [
        .. Stores.SelectMany(store => store.TakeSnapshot() ?? new Dictionary<BlobKey, Blob>())
            .Where(blob => BlobCatalog.IsKnown(blob.Key) && !StoreBlobs.Contains(blob.Key)).Select(blob => BlobEnvelope.KeyOf(blob.Value.Content.Span)),
    ];

    /// <summary>Starts a process that inspects the regions once, and does nothing by itself.</summary>
    public Process StartIdle(RecordSeals seals, params int[] regions)
    {
        var process = Prepare(seals, regions is [] ? [0, 1, 2] : regions, new SupervisorOptions { KeepsKeyRing = false, RebuildsByItself = false });
        Run(() => process.Supervisor.InspectAsync(Stop));
        return process;
    }

    /// <summary>Starts a silo, which supervises and scrubs.</summary>
    public Process Start(RecordSeals seals, params int[] regions)
    {
        var process = Prepare(seals, regions is [] ? [0, 1, 2] : regions, new SupervisorOptions());
        Run(() => process.Supervisor.InspectAsync(Stop));
        _scheduler.Post(async _ => await Task.WhenAll(process.Supervisor.RunAsync(Stop), process.Scrubber.RunAsync(Stop)), null);
        Pass(3);
        return process;
    }

    public void KillAll() => _started.ForEach(process => process.Gate.Kill());

    /// <summary>Makes exactly these regions unreachable.</summary>
    public void Fail(params int[] regions) => Array.ForEach([0, 1, 2, 3, 4], region => Network.SetOutage(region, regions.Contains(region)));

    public void Write(Process process, string name, string text) => Run(async () =>
    {
        await using var register = NewRegister(process, name);
        await register.AcquireAsync(Stop);
        await register.WriteAsync(Encoding.UTF8.GetBytes(text), Cluster.Ids.NextId(), Stop);
        await register.FlushAsync(TimeSpan.FromMilliseconds(300));
    });

    public string? Read(Process process, string name = Head) => Run(async () =>
    {
        await using var register = NewRegister(process, name);
        return await register.ReadAsync(Stop) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    });

    public void Put(Process process, byte[] content) => Run(() => NewBlobs(process).WriteAsync(KeyOf(content), content, Stop));

    public byte[] Get(Process process, BlobKey key) => Run(() => NewBlobs(process).ReadAsync(key, BlobHash.In(key), Stop)).ToArray();

    public void AssertServes(Process process)
    {
        Assert.Equal(Text, Read(process));
        Assert.Equal(PhotoBytes, Get(process, Photo));
    }

    /// <summary>Takes only the first step of a rotation, as a command does that is killed then.</summary>
    public void Activate(Process process, RecordKey key)
    {
        if (process.Ring?.Active is null)
            process.Regions.Seals.Keys.NoteUse(key.Id);
        else
            Run(() => process.Supervisor.KeyRing.RotateAsync(key.Id, rewritesPhotos: false, Stop));
    }

    /// <summary>Waits until all blobs are under a key. If another is active, it activates this one first.</summary>
    public void AwaitConversion(Process process, RecordKey key)
    {
        if (process.Ring?.Active is { } active && active != key.Id && !process.Regions.Seals.IsLost(active))
            Activate(process, key);
        Await(() => process.Ring is { IsConverted: true } ring && ring.Active == key.Id);
        Assert.Equal([key.Id], KeysInUse());
    }

    public void Scrub(Process process)
    {
        process.Scrubber.Request();
        Await(() => process.Scrubber.Progress.Stage is ScrubStage.Done or ScrubStage.Incomplete);
    }

    public RegionSealer NewSealer(Process process) =>
        new(process.Regions, process.Supervisor, Cluster.Ids, process.Context.Time, Cluster.Options, NullLogger.Instance, Stop);

    public void Seal(Process process) => Order(NewSealer(process), sealer => sealer.Order([]));

    public void Rotate(Process process, bool rewritesPhotos = false) => Order(NewSealer(process), sealer => sealer.OrderRotation(rewritesPhotos));

    /// <summary>Runs a forced recovery.</summary>
    /// <returns>Why it was refused or has failed.</returns>
    public string? Recover(Process process) => Run(() => RecoverAsync(process));

    /// <inheritdoc cref="Recover"/>
    public async Task<string?> RecoverAsync(Process process)
    {
        var recoverer = new RegionRecoverer(process.Regions, process.Supervisor, Cluster.Ids, process.Context.Time, Cluster.Options, NullLogger.Instance, Stop);
        var refusal = await recoverer.BeginAsync(RecoveryCause.Declared, Stop);
        await recoverer.WaitAsync();
        return refusal ?? recoverer.Work?.Failure;
    }

    public void Replace(Process process, int old, int standby)
    {
        var replacer = BeginReplacement(process, old, standby);
        Run(replacer.WaitAsync);
        Assert.Equal(ReplacementStage.Done, replacer.Status!.Stage);
    }

    public RegionReplacer BeginReplacement(Process process, int old, int standby)
    {
        var region = new Region(NameOf(standby), new SimulatedNetworkStore(process.Gate, Network, standby, Stores[standby]), process.Regions.Seals);
        var replacer = new RegionReplacer(
            process.Regions, process.Supervisor, region, Cluster.Ids, process.Context.Time, Cluster.Options, NullLogger.Instance, Stop);
        Assert.Null(Run(() => replacer.OrderAsync(new RegionChange(NameOf(old), NameOf(standby)), Stop)));
        return replacer;
    }

    public void Resize(Process process, params int[] target)
    {
        var resizer = new RegionResizer(process.Regions, process.Supervisor, new SupervisorOptions(), process.Context, Stop);
        Assert.Null(Run(() => resizer.OrderAsync([.. target.Select(NameOf)], Stop)));
        Await(() => !resizer.State.IsRunning);
        Assert.Null(resizer.State.Failure);
    }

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
        Await(() => task is { IsCompleted: true });
        if (task!.Exception?.InnerException is { } failure)
            throw failure;
    }

    public void Pass(double seconds)
    {
        var isOver = false;
        _scheduler.Schedule(TimeSpan.FromSeconds(seconds), () => isOver = true);
        Await(() => isOver);
    }

    public void Await(Func<bool> isDone)
    {
        var isReached = _scheduler.Run(isDone, _scheduler.Now + TimeSpan.FromMinutes(10), long.MaxValue);
        Assert.Null(_scheduler.Fault);
        Assert.True(isReached);
    }

    private static RegionName NameOf(int region) => new($"r{region}");

    private static ImmutableBlobs NewBlobs(Process process) => new(process.Regions, new LedgerOptions(), process.Context.Time, NullLogger.Instance);

    private void Order(RegionSealer sealer, Func<RegionSealer, string?> order)
    {
        Assert.Null(Run(() => Task.FromResult(order(sealer))));
        Run(sealer.WaitAsync);
        Assert.Null(sealer.Status.Failure);
    }

    private QuorumRegister NewRegister(Process process, string name) =>
        new(new RegisterName(new BlobKey(name)), process.Regions, Cluster.Ids, process.Context.Time, Cluster.Options);

    private HookedRegionStore NewStore(ProcessGate gate, int region) => new(new SimulatedNetworkStore(gate, Network, region, Stores[region]))
    {
        BeforeWrite = key => key == Protected ? throw new RegionUnavailableException(RegionFailure.Denied, "The blob is protected.") : Task.CompletedTask,
    };

    private Process Prepare(RecordSeals seals, int[] settings, SupervisorOptions options)
    {
        var gate = new ProcessGate(_scheduler, $"p{_started.Count}");
        var (clock, log) = (new ProcessClock(gate), NullLogger.Instance);
        var regions = new RegionSet([.. settings.Select(index => new Region(NameOf(index), NewStore(gate, index), seals))]);
        var supervisor = new RegionSupervisor(regions, Cluster.Ids, clock, Cluster.Options, options, log);
        var context = new RepairContext(Cluster.Ids, clock, Cluster.Options, new ReplicaClock(clock, Cluster.Options.ReplicaTimeout), log);
        var view = new ClusterView(gate.Name, HasJoined: () => true, IsDead: name => _started.Exists(other => other.Gate.Name == name && other.Gate.IsDead));
        _started.Add(new Process(gate, context, regions, supervisor, new RegionScrubber(regions, supervisor, context, options, view)));
        return _started[^1];
    }

    public sealed record Process(ProcessGate Gate, RepairContext Context, RegionSet Regions, RegionSupervisor Supervisor, RegionScrubber Scrubber)
    {
        public KeyRing? Ring => Supervisor.Configuration?.KeyRing;
    }
}
