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

/// <summary>
/// Goal: encryption adds no way to lose data. Method: an unencrypted deployment is converted under faults. Then its key is rotated or lost, or it is recovered
/// from a minority. Beside the silos run <em>outsiders</em>: a process with outdated settings that is paused, a reader without keys, and an older version.
/// </summary>
internal sealed class EncryptionScenario : Scenario
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_900_000_000;

    public const string LatePlaintext = "encryption: plaintext is written after the conversion";
    public const string LateEnvelope = "encryption: an earlier key is used after the rotation";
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
    private readonly ulong _seed;
    private readonly SeededRandom _random;
    private readonly EncryptionClients _clients;
    private readonly EncryptionChecker _checker;
    private int _generation;

    public EncryptionScenario(ulong seed, bool isTraced, RunLimits limits)
        : base(new RegisterWorld(
            seed,
            isTraced,
            limits with { Without = [.. limits.Without, .. Excluded], StartsUnencrypted = true, Seconds = Math.Min(limits.Seconds, 10) },
            nameOf: index => new LedgerKeys(SubscriberBook.LedgerOf(index)).Head))
    {
        (_seed, _random, _clients) = (seed, World.SplitRandom(), new EncryptionClients(World));
        _checker = new EncryptionChecker(World, name => World.Processes.Concat(_outsiders).First(process => process.Gate.Name == name));
        World.CheckDurability = () => DurabilityChecker.CheckAll(World);
        World.HasLedgers = true;
        World.Work = (process, name) =>
        {
            if (name == $"{process.Gate.Name}.0")
                StartScrubber(process);
            return _clients.RunAsync(process, name, () => !World.IsHealing);
        };
    }

    /// <summary>The states that a run of all seeds must reach.</summary>
    public static IReadOnlyList<string> RequiredStates { get; } = [LatePlaintext, LateEnvelope, KeyWasMissing];

    private RecordKey Key => StoredBlobs.IntegrityKeys[_generation];

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Network.Say($"seed {_seed}: {World.Profile}");
        _checker.Begin();
        var first = Form();
        Complete(() => FillAsync(first), "the first data is written");
        first.Gate.Kill();
        Convert();
        Action[] events = [Rotate, LoseKey, Recover];
        events[_seed % 3]();
        if (_random.Chance(0.3))
            _random.Pick(events)();
        foreach (var history in World.Histories)
        {
            if (HistoryChecker.FindFault(history.Operations) is { } fault)
                throw new Violation("linearizability", $"{history.Name}: {fault}");
        }
    }

    private async Task FillAsync(SimulatedProcess process)
    {
        foreach (var register in World.Histories.Select(history => new RecordedRegister(World, process, history, process.Gate.Name)))
        {
            await register.AcquireAsync(Quiet);
            await register.WriteAsync();
            await _clients.PutAsync(process);
        }
    }

    private void Convert()
    {
        Dictionary<Guid, ReadOnlyMemory<byte>> originals = [];
        var older = AddOutsider(EncryptionChecker.OlderProcess, new RecordSeals([Key]), (_, _, store) => new OlderVersionStore(store, World.Key, originals));
        older.Supervision.KeepsKeyRing = false;
        StartSleeper(older, pauses: _random.Chance(0.4));
        StartSleeper(AddOutsider("sleeper", new RecordSeals([Key])), pauses: true);
        StartReader();
        var requestAt = TimeSpan.FromSeconds(1 + _random.Next(5));
        World.Scheduler.Schedule(requestAt, RequestEncryption);
        if (_seed % 2 == 0)
        {
            // While only one marker has a secret, the older version sees one damaged region and a quorum from which to rebuild it.
            var delay = World.Network.Add(new NetworkRule(request => request.Region > 0 && StoreMarker.TryRead(request.Content.Span)?.Secret is not null));
            World.Scheduler.Schedule(requestAt + TimeSpan.FromSeconds(4), delay.Release);
        }

        RunWithFaults();
        Finish(retiresKey: false);
    }

    // The operator repeats the command until it has taken effect.
    private void RequestEncryption()
    {
        if (World.Configuration()!.KeyRing is not null)
            return;
        var silo = _random.Pick([.. World.Living]);
        silo.Start(async () =>
        {
            try
            {
                await silo.Supervisor.RequestEncryptionAsync(CancellationToken.None);
            }
            catch (ReplicationException exception)
            {
                World.Network.Say($"encryption is not requested: {exception.Message}");
            }
        });
        World.Scheduler.Schedule(TimeSpan.FromSeconds(2), RequestEncryption);
    }

    private void Rotate()
    {
        var former = Key;
        Announce("the integrity key is rotated", generations: 1);
        StartSleeper(AddOutsider("sleeper", new RecordSeals(_random.Chance(0.5) ? [former, Key] : [former])), pauses: _random.Chance(0.8));
        StartReader();
        Pass(TimeSpan.FromSeconds(2));
        World.NewSeals = () => new RecordSeals([Key, former]);
        if (_random.Chance(0.5))
            World.Scheduler.Schedule(TimeSpan.FromSeconds(1 + _random.Next(4)), () => NewSealer(_random.Pick([.. World.Living])).Order([]));
        RunWithFaults();
        Finish(retiresKey: true);
    }

    private void LoseKey()
    {
        var lost = Key.Id;
        Announce("the integrity key is lost", generations: 1);
        StartReader();
        Pass(TimeSpan.FromSeconds(1));
        World.NewSeals = () => new RecordSeals([Key], [lost]);
        RunWithFaults(wipes: _random.Next(World.Profile.Regions - World.Quorum + 1));
        Finish(retiresKey: true);
    }

    // Every region has all data at this point, so nothing may be lost.
    private void Recover()
    {
        var (former, rotates) = (Key, _random.Chance(0.4));
        var sleeper = AddOutsider("sleeper", new RecordSeals([former]));
        Complete(() => sleeper.Supervisor.InspectAsync(CancellationToken.None), "the sleeper's inspection");
        Pass(TimeSpan.FromSeconds(1));
        sleeper.Gate.Freeze();
        StartSleeper(sleeper, pauses: false);
        Announce(rotates ? "a forced recovery with a new key" : "a forced recovery", generations: rotates ? 1 : 0);
        World.NewSeals = () => new RecordSeals(rotates ? [Key, former] : [Key]);
        _checker.IsRecovering = true;
        var survivor = _random.Next(World.Stores.Length);
        foreach (var region in Enumerable.Range(0, World.Stores.Length).Where(region => region != survivor))
            World.Remove(region);

        // If most records have a stranger's seal, a recovery concludes that it has the wrong key.
        foreach (var key in World.Stores[survivor].TakeSnapshot()!.Keys.Where(key => key.Value.Contains("/nobody-", StringComparison.Ordinal)).Skip(1))
            World.Stores[survivor].Lose(key);
        if (!rotates && _random.Chance(0.3))
        {
            Announce("the ring is lost in all regions", generations: 0);
            World.Stores[survivor].Lose(StoreBlobs.Configuration);
            _checker.ForgetKeys();
        }

        for (var attempt = 1; World.Configuration()!.Recovery is not { IsUnderWay: true }; attempt++)
            TryRecovery(attempt <= MaximumAttempts ? attempt <= FaultyRecoveries : throw new Violation("availability", "The forced recovery never ends."));
        _checker.IsRecovering = false;
        _checker.CheckOpening(World.Quorum);
        var (healer, id) = (HealStores(), World.Configuration()!.Recovery!.Id);
        Complete(() => InsistAsync(healer, () => healer.Recoverer.EndAsync(id, CancellationToken.None)), "the end of the recovery");
        Finish(retiresKey: rotates);
    }

    private void TryRecovery(bool isFaulty)
    {
        var (process, isOver) = (World.StartProcess(), false);
        (World.Network.RequestLoss, World.Network.AnswerLoss) = isFaulty ? (World.Profile.RequestLoss / 4, World.Profile.AnswerLoss / 4) : (0, 0);
        if (isFaulty)
            process.Gate.StopAfter(20 + _random.Next(200), _random.Chance(0.5) ? process.Gate.Kill : process.Gate.Freeze);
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
    }

    private void RunWithFaults(int wipes = 0)
    {
        World.IsHealing = false;
        var faults = new FaultInjector(World);
        if (_seed % 4 == 2 && _generation > 0)
        {
            // A rebuilt region may then be admitted while the marker of another one is not seen.
            var flaky = _random.Next(World.Stores.Length);
            World.Network.Add(new NetworkRule(request => request.Region == flaky && request.Key == StoreBlobs.Marker && _random.Chance(0.3)));
            wipes = Math.Max(wipes, 1);
        }

        for (var count = 0; count < wipes; count++)
            faults.Inject(FaultKind.StoreWiped);
        for (var count = 0; count < World.Profile.ProcessCount; count++)
            World.StartProcess().Begin();
        faults.Begin();
        new DiskFaults(World).Begin();
        if (_generation == 0)
            new StrangeBlobs(World).Begin();
        Pass(World.Profile.Duration);
    }

    // The silos must end the conversion by themselves. Only then do the paused processes continue.
    private void Finish(bool retiresKey)
    {
        StartScrubber(HealStores());
        Await(() => World.Configuration()!.KeyRing is { IsConverted: true } ring && ring.Active == Key.Id, "the end of the conversion");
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
        _checker.CheckOpening(2);
        DurabilityChecker.CheckAll(World);
        KillAll();
    }

    private async Task SealAsync(SimulatedProcess silo)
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
        await Task.WhenAll(_clients.Photos.Select(photo => InsistAsync(healer, () => _clients.ReadAsync(healer, photo))));
        foreach (var history in World.Histories)
        {
            await ConvergeAsync(healer, history.Name, mayBeAbsent: false, static _ => Task.CompletedTask);
            await new RecordedRegister(World, healer, history, healer.Gate.Name).ReadAsync(Quiet);
        }

        var scrubber = StartScrubber(healer);
        scrubber.Request();
        while (scrubber.Progress.Stage is not (ScrubStage.Done or ScrubStage.Incomplete))
            await Task.Delay(TimeSpan.FromMilliseconds(200), healer.Clock);
        if (_checker.FindUnconverted(Key.Id, _clients.Photos) is { } blob)
            throw new Violation("conversion", $"After a scrub, {blob} is not intact under the active key.");
    }

    // The fault injector and the healing do not know an outsider.
    private SimulatedProcess AddOutsider(string role, RecordSeals seals, PaceStore? view = null)
    {
        _outsiders.Add(new SimulatedProcess(World, view is null ? $"{role}{_outsiders.Count}" : role, cluster: 0, isNew: false, pace: view, seals: seals));
        return _outsiders[^1];
    }

    private void StartSleeper(SimulatedProcess sleeper, bool pauses)
    {
        sleeper.Watch();
        StartScrubber(sleeper);
        sleeper.Start(() => _clients.RunAsync(sleeper, sleeper.Gate.Name, static () => true));
        if (pauses)
            World.Scheduler.Schedule(TimeSpan.FromSeconds(1 + _random.Next(3)), () => sleeper.Gate.StopAfter(1 + _random.Next(12), sleeper.Gate.Freeze));
    }

    // It inspects seldom, so it meets keys that its ring does not have yet.
    private void StartReader()
    {
        var reader = AddOutsider("reader", new RecordSeals([]));
        reader.Supervision.RebuildsByItself = false;
        reader.Supervision.InspectionInterval = TimeSpan.FromSeconds(5 + _random.Next(20));
        reader.Watch();
        reader.Start(() => _clients.RunAsync(reader, reader.Gate.Name, static () => true));
    }

    private RegionScrubber StartScrubber(SimulatedProcess process)
    {
        var cluster = new ClusterView(process.Gate.Name, HasJoined: static () => true, name => World.Living.All(silo => silo.Gate.Name != name));
        var context = new RepairContext(
            World.Ids, process.Clock, process.Options, new ReplicaClock(process.Clock, process.Options.ReplicaTimeout), process.Logger);
        var scrubber = new RegionScrubber(process.Regions, process.Supervisor, context, _scrubbing, cluster);
        process.Start(() => scrubber.RunAsync(CancellationToken.None));
        return scrubber;
    }

    private RegionSealer NewSealer(SimulatedProcess silo) =>
        new(silo.Regions, silo.Supervisor, World.Ids, silo.Clock, silo.Options, silo.Logger, CancellationToken.None);

    private void Announce(string what, int generations)
    {
        _generation += generations;
        World.Network.Say($"FAULT {what}");
        World.Reach($"encryption: {what}");
    }

    private void KillAll()
    {
        foreach (var process in World.Processes.Concat(_outsiders))
            process.Gate.Kill();
        Pass(Quiet);
    }

    private void Pass(TimeSpan time)
    {
        var isOver = false;
        World.Scheduler.Schedule(time, () => isOver = true);
        Await(() => isOver, "the end of a wait");
    }
}
