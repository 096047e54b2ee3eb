using OrleansPim.Drills.Checks;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Encryption;

/// <summary>A run that starts with an unencrypted deployment, encrypts it, and checks the rules K1 to K4.</summary>
internal abstract class EncryptionScenario : Scenario
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_900_000_000;

    public const string LatePlaintext = "encryption: plaintext is written after the conversion";
    public const string LateEnvelope = "encryption: an earlier key is used after the rotation";
    public const string OldCopyIsRebuilt = "encryption: a copy from before a rotation is rebuilt";
    public const string KeyWasMissing = "encryption: a photo is unavailable for lack of its key";

    private const int MaximumAttempts = 10;
    private const int FaultyRecoveries = 2;

    /// <summary>Longer than any request is under way, and than any fault lasts.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(15);

    // These need what an outsider lacks: an operator who tells it of a rollback, the settings of a new region, or a key that exposes forgeries.
    private static readonly FaultKind[] Excluded =
        [FaultKind.StoreRolledBack, FaultKind.RegionReplaced, FaultKind.RecordForged, FaultKind.MarkerForged, FaultKind.WitnessForged];

    private readonly SupervisorOptions _scrubbing = new() { ScrubInterval = TimeSpan.FromMinutes(1), VerificationInterval = TimeSpan.FromMinutes(2) };
    private readonly List<SimulatedProcess> _outsiders = [];

    protected EncryptionScenario(ulong seed, bool isTraced, RunLimits limits)
        : base(new RegisterWorld(
            seed,
            isTraced,
            limits with { Without = [.. limits.Without, .. Excluded], StartsUnencrypted = true, Seconds = Math.Min(limits.Seconds, 10) },
            nameOf: index => new LedgerKeys(SubscriberBook.LedgerOf(index)).Head))
    {
        (Seed, Random, Clients) = (seed, World.SplitRandom(), new EncryptionClients(World));
        Checker = new EncryptionChecker(World, World.Processes.Concat(_outsiders));
        World.CheckDurability = () => DurabilityChecker.CheckAll(World);
        World.HasLedgers = true;
        World.Work = (process, name) =>
        {
            if (name == $"{process.Gate.Name}.0")
                StartScrubber(process);
            return Clients.RunAsync(process, name, () => !World.IsHealing);
        };
    }

    /// <summary>The states that a run of all seeds must reach.</summary>
    public static IReadOnlyList<string> RequiredStates { get; } =
    [
        LatePlaintext, LateEnvelope, KeyWasMissing,
        RingLossScenario.EarlierKeyIsMissing, RingLossScenario.EarlierKeyIsWrapped, RingLossScenario.EncryptionIsHidden,
        OldCopyIsRebuilt, ConversionScenario.OldCopiesAreHeld,
    ];

    protected ulong Seed { get; }

    protected SeededRandom Random { get; }

    protected EncryptionClients Clients { get; }

    protected EncryptionChecker Checker { get; }

    /// <summary>How often the integrity key has changed.</summary>
    protected int Generation { get; private set; }

    /// <summary>The current integrity key.</summary>
    protected RecordKey Key => StoredBlobs.IntegrityKeys[Generation];

    /// <inheritdoc/>
    protected sealed override void Play()
    {
        World.Network.Say($"seed {Seed}: {World.Profile}");
        Checker.Begin();
        var first = Form();
        Complete(() => FillAsync(first), "the first data is written");
        first.Gate.Kill();
        PlayEvents();
        foreach (var history in World.Histories)
        {
            if (HistoryChecker.FindFault(history.Operations) is { } fault)
                throw new Violation("linearizability", $"{history.Name}: {fault}");
        }
    }

    /// <summary>Plays what happens after the first data is written in plaintext.</summary>
    protected abstract void PlayEvents();

    /// <summary>Writes every register once, and a photo for each.</summary>
    protected async Task FillAsync(SimulatedProcess process)
    {
        foreach (var register in World.Histories.Select(history => new RecordedRegister(World, process, history, process.Gate.Name)))
        {
            await register.AcquireAsync(Quiet);
            await register.WriteAsync();
            await Clients.PutAsync(process);
        }
    }

    /// <summary>Deletes all stores but a random one, and returns that one.</summary>
    protected int RemoveAllButOneRegion()
    {
        var survivor = Random.Next(World.Stores.Length);
        foreach (var region in Enumerable.Range(0, World.Stores.Length).Where(region => region != survivor))
            World.Remove(region);
        return survivor;
    }

    /// <summary>Repeats a forced recovery until a quorum votes. The first attempts are interrupted.</summary>
    protected void ForceRecovery()
    {
        for (var attempt = 1; World.Configuration()!.Recovery is not { IsUnderWay: true }; attempt++)
            TryRecovery(attempt <= MaximumAttempts ? attempt <= FaultyRecoveries : throw new Violation("availability", "The forced recovery never ends."));
    }

    /// <summary>Heals the stores and ends the recovery. Returns the process that ended it.</summary>
    protected SimulatedProcess EndRecovery()
    {
        var (healer, id) = (HealStores(), World.Configuration()!.Recovery!.Id);
        Complete(() => InsistAsync(healer, () => healer.Recoverer.EndAsync(id, CancellationToken.None)), "the end of the recovery");
        return healer;
    }

    private void TryRecovery(bool isFaulty)
    {
        var (process, isOver) = (World.StartProcess(), false);
        (World.Network.RequestLoss, World.Network.AnswerLoss) = isFaulty ? (World.Profile.RequestLoss / 4, World.Profile.AnswerLoss / 4) : (0, 0);
        if (isFaulty)
            process.Gate.StopAfter(20 + Random.Next(200), Random.Chance(0.5) ? process.Gate.Kill : process.Gate.Freeze);
        process.Start(async () =>
        {
            await process.Supervisor.InspectAsync(CancellationToken.None);
            process.Watch();
            if (!process.Supervisor.HasQuorum && await process.Recoverer.BeginAsync(RecoveryCause.Declared, CancellationToken.None) is { } refusal)
                World.Network.Say($"the recovery is refused: {refusal}");
            await process.Recoverer.WaitAsync();
            isOver = true;
        });
        Await(() => isOver || process.Gate.IsDead || process.Gate.IsFrozen, "an attempt to recover");
        process.Gate.StopAfter(int.MaxValue, static () => { });

        // The operator cleans the region that a refusal names.
        foreach (var region in Enumerable.Range(0, World.Stores.Length))
        {
            if (process.Recoverer.Work?.Failure?.Contains($"All of them are in region r{region}.", StringComparison.Ordinal) == true)
                RemoveMostStrangers(region);
        }
    }

    /// <summary>Leaves a region one blob of a subscriber who never existed. A recovery is refused if most records have a stranger's seal.</summary>
    protected void RemoveMostStrangers(int region)
    {
        foreach (var key in World.Stores[region].TakeSnapshot()!.Keys.Where(key => key.Value.Contains("/nobody-", StringComparison.Ordinal)).Skip(1))
            World.Stores[region].Lose(key);
    }

    /// <summary>Restores one region from before a rotation. The copy must neither stop the service nor wait for an operator.</summary>
    protected void RestoreOne(IReadOnlyDictionary<BlobKey, Blob>?[] copies)
    {
        var region = Random.Next(World.Stores.Length);
        World.Restore(region, copies[region]);
        World.RolledBack = (region, World.LifeOf(region)!.Value, IsWitnessed: true);
        var silo = World.StartProcess();
        Complete(() => silo.Supervisor.InspectAsync(CancellationToken.None), "the first inspection");
        if (!silo.Supervisor.HasQuorum)
            throw new Violation("availability", $"One old copy stops the service: {silo.Supervisor.KeyObstacle}");
        silo.Watch();
        Finish(retiresKey: false);
        World.Reach(OldCopyIsRebuilt);
    }

    protected void RunWithFaults(int wipes = 0)
    {
        World.IsHealing = false;
        var faults = new FaultInjector(World);
        if (Seed % 4 == 2 && Generation > 0)
        {
            // A rebuilt region may then be admitted while the marker of another one is not seen.
            var flaky = Random.Next(World.Stores.Length);
            World.Network.Add(new NetworkRule(request => request.Region == flaky && request.Key == StoreBlobs.Marker && Random.Chance(0.3)));
            wipes = Math.Max(wipes, 1);
        }

        for (var count = 0; count < wipes; count++)
            faults.Inject(FaultKind.StoreWiped);
        for (var count = 0; count < World.Profile.ProcessCount; count++)
            World.StartProcess().Begin();
        faults.Begin();
        new DiskFaults(World).Begin();
        if (Generation == 0)
            new StrangeBlobs(World).Begin();
        Pass(World.Profile.Duration);
    }

    /// <summary>Makes the current key the active one, unless the silos do that by themselves. A command that is killed early gets only this far.</summary>
    protected void Activate(SimulatedProcess silo)
    {
        var keeper = silo.Supervisor.KeyRing;
        if (World.Configuration()!.KeyRing?.Active is { } active && active != Key.Id && !silo.Regions.Seals.IsLost(active))
            Complete(() => InsistAsync(silo, () => keeper.RotateAsync(Key.Id, rewritesPhotos: false, CancellationToken.None)), "the activation");
    }

    /// <summary>Starts a silo's scrubber, and waits until all blobs are under the current key.</summary>
    protected void AwaitConversion(SimulatedProcess silo)
    {
        Activate(silo);
        StartScrubber(silo);
        Await(() => World.Configuration()!.KeyRing is { IsConverted: true } ring && ring.Active == Key.Id, "the end of the conversion");
    }

    // The silos must end the conversion by themselves. Only then do the paused processes continue.
    protected void Finish(bool retiresKey)
    {
        AwaitConversion(HealStores());
        _outsiders.ForEach(outsider => outsider.Gate.Wake());
        Pass(TimeSpan.FromSeconds(3));
        KillAll();
        if (retiresKey)
        {
            var silo = HealStores();
            Complete(() => SealAsync(silo), "the sealing");
            KillAll();
            World.NewSeals = () => new RecordSeals([Key]);
        }

        var healer = HealStores();
        Await(() => World.Configuration()!.LackingContent.Count == 0, "the end of all rebuilds");
        Complete(() => VerifyAsync(healer), "the verification");
        Checker.CheckOpening(2);
        DurabilityChecker.CheckAll(World);
        KillAll();
    }

    protected async Task SealAsync(SimulatedProcess silo)
    {
        var sealer = NewSealer(silo);
        await InsistAsync(silo, async () =>
        {
            var refusal = sealer.Order([]);
            await sealer.WaitAsync();
            if ((refusal ?? sealer.Status.Failure) is { } failure)
                throw new QuorumUnavailableException(failure);
        });
    }

    // Reads come first, because the scrub converts what the paused processes wrote.
    private async Task VerifyAsync(SimulatedProcess healer)
    {
        await Task.WhenAll(Clients.Photos.Select(photo => InsistAsync(healer, () => Clients.ReadAsync(healer, photo))));
        foreach (var history in World.Histories)
        {
            await ConvergeAsync(healer, history.Name, mayBeAbsent: false, static _ => Task.CompletedTask);
            await new RecordedRegister(World, healer, history, healer.Gate.Name).ReadAsync(Quiet);
        }

        var scrubber = StartScrubber(healer);
        scrubber.Request();
        while (scrubber.Progress.Stage is not (ScrubStage.Done or ScrubStage.Incomplete))
            await Task.Delay(TimeSpan.FromMilliseconds(200), healer.Clock);
        if (Checker.FindUnconverted(Key.Id, Clients.Photos) is { } blob)
            throw new Violation("conversion", $"After a scrub, {blob} is not intact under the active key.");
    }

    // The fault injector and the healing do not know an outsider.
    protected SimulatedProcess AddOutsider(string role, RecordSeals seals, PaceStore? view = null)
    {
        _outsiders.Add(new SimulatedProcess(World, view is null ? $"{role}{_outsiders.Count}" : role, cluster: 0, isNew: false, pace: view, seals: seals));
        return _outsiders[^1];
    }

    protected RegionScrubber StartScrubber(SimulatedProcess process)
    {
        var cluster = new ClusterView(process.Gate.Name, HasJoined: static () => true, name => World.Living.All(silo => silo.Gate.Name != name));
        var context = new RepairContext(
            World.Ids, process.Clock, process.Options, new ReplicaClock(process.Clock, process.Options.ReplicaTimeout), process.Logger);
        var scrubber = new RegionScrubber(process.Regions, process.Supervisor, context, _scrubbing, cluster);
        process.Start(() => scrubber.RunAsync(CancellationToken.None));
        return scrubber;
    }

    protected RegionSealer NewSealer(SimulatedProcess silo) =>
        new(silo.Regions, silo.Supervisor, World.Ids, silo.Clock, silo.Options, silo.Logger, CancellationToken.None);

    protected void Announce(string what, int generations)
    {
        Generation += generations;
        World.Network.Say($"FAULT {what}");
        World.Reach($"encryption: {what}");
    }

    protected void KillAll()
    {
        foreach (var process in World.Processes.Concat(_outsiders))
            process.Gate.Kill();
        Pass(Quiet);
    }

    protected void Pass(TimeSpan time)
    {
        var isOver = false;
        World.Scheduler.Schedule(time, () => isOver = true);
        Await(() => isOver, "the end of a wait");
    }
}
