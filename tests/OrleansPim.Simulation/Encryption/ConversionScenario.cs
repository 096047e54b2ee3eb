using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Encryption;

/// <summary>
/// Goal: encryption adds no way to lose data. Method: an unencrypted deployment is converted under faults. Then its key is rotated or lost, or it is recovered
/// from a minority. Beside the silos run <em>outsiders</em>: a process with outdated settings that is paused, a reader without keys, and an older version.
/// Some runs end with another rotation, after which regions are restored from copies that precede it.
/// </summary>
internal sealed class ConversionScenario(ulong seed, bool isTraced, RunLimits limits) : EncryptionScenario(seed, isTraced, limits)
{
    public const string OldCopiesAreHeld = "encryption: a quorum of copies from before a rotation is on hold";

    /// <inheritdoc/>
    protected override void PlayEvents()
    {
        Convert();
        Action[] events = [Rotate, LoseKey, Recover];
        events[Seed % 3]();
        if (Random.Chance(0.3))
            Random.Pick(events)();
        else if (Random.Chance(0.5))
            RestoreFromBeforeRotation();
        else if (Seed % 3 == 0)
            RebuildBesideSilentMarker();
    }

    // Rule K2. The admission must wrap the keys for the rebuilt region and the silent one, because these two may be all that remains.
    private void RebuildBesideSilentMarker()
    {
        Announce("a region is rebuilt while another one's marker is unreadable", generations: 0);
        HealStores();
        var wiped = Random.Next(World.Stores.Length);
        var silent = (wiped + 1) % World.Stores.Length;
        World.Remove(wiped);
        Complete(() => World.Stores[wiped].CreateAsync(CancellationToken.None).AsTask(), "the wipe");
        Await(() => World.Record(wiped, ConfigurationRegister.Name) is { IsBlank: false }, "the copy of the configuration");
        var silence = World.Network.Add(new NetworkRule(request => request.Region == silent && request.Key == StoreBlobs.Marker));

        // The first attempt to admit the region has seen all markers, so it must fail.
        var outage = World.Network.Add(new NetworkRule(request => request.Key == StoreBlobs.Configuration));
        World.Scheduler.Schedule(TimeSpan.FromSeconds(2), outage.Release);
        Pass(TimeSpan.FromSeconds(30));
        Checker.CheckOpening(2);
        silence.Release();
        Finish(retiresKey: false);
    }

    private void Convert()
    {
        Dictionary<Guid, ReadOnlyMemory<byte>> originals = [];
        var older = AddOutsider(EncryptionChecker.OlderProcess, new RecordSeals([Key]), (_, _, store) => new OlderVersionStore(store, World.Key, originals));
        older.Supervision.KeepsKeyRing = false;
        StartSleeper(older, pauses: Random.Chance(0.4));
        StartSleeper(AddOutsider("sleeper", new RecordSeals([Key])), pauses: true);
        StartReader();
        var requestAt = TimeSpan.FromSeconds(1 + Random.Next(5));
        World.Scheduler.Schedule(requestAt, RequestEncryption);
        if (Seed % 2 == 0)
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
        var silo = Random.Pick([.. World.Living]);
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
        StartSleeper(AddOutsider("sleeper", new RecordSeals(Random.Chance(0.5) ? [former, Key] : [former])), pauses: Random.Chance(0.8));
        StartReader();
        Pass(TimeSpan.FromSeconds(2));
        World.NewSeals = () => new RecordSeals([Key, former]);
        if (Random.Chance(0.5))
            World.Scheduler.Schedule(TimeSpan.FromSeconds(1 + Random.Next(4)), () => NewSealer(Random.Pick([.. World.Living])).Order([]));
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
        RunWithFaults(wipes: Random.Next(World.Profile.Regions - World.Quorum + 1));
        Finish(retiresKey: true);
    }

    // Every region has all data at this point, so nothing may be lost.
    private void Recover()
    {
        var (former, rotates) = (Key, Random.Chance(0.4));
        var sleeper = AddOutsider("sleeper", new RecordSeals([former]));
        Complete(() => sleeper.Supervisor.InspectAsync(CancellationToken.None), "the sleeper's inspection");
        Pass(TimeSpan.FromSeconds(1));
        sleeper.Gate.Freeze();
        StartSleeper(sleeper, pauses: false);
        Announce(rotates ? "a forced recovery with a new key" : "a forced recovery", generations: rotates ? 1 : 0);
        World.NewSeals = () => new RecordSeals(rotates ? [Key, former] : [Key]);
        Checker.IsRecovering = true;
        var survivor = RemoveAllButOneRegion();
        RemoveMostStrangers(survivor);
        if (!rotates && Random.Chance(0.3))
        {
            Announce("the ring is lost in all regions", generations: 0);
            World.Stores[survivor].Lose(StoreBlobs.Configuration);
            Checker.ForgetKeys();
        }

        ForceRecovery();
        Checker.IsRecovering = false;
        Checker.CheckOpening(World.Quorum);
        EndRecovery();
        Finish(retiresKey: rotates);
    }

    private void RestoreFromBeforeRotation()
    {
        var (former, copies) = (Key, Array.ConvertAll(World.Stores, store => store.TakeSnapshot()));
        Announce("the integrity key is rotated after copies were taken", generations: 1);
        World.NewSeals = () => new RecordSeals([Key, former]);
        var silo = HealStores();
        Activate(silo);
        Complete(() => FillAsync(silo), "the writes under the new key");
        Pass(TimeSpan.FromSeconds(10));
        if (!Random.Chance(0.3))
        {
            RestoreAllButOne(copies, former);
            return;
        }

        // No process has the former key any more.
        Finish(retiresKey: true);
        RestoreOne(copies);
    }

    // The settings return with the copies. Without the sealing, only the counters and records of the current region are under the new key.
    private void RestoreAllButOne(IReadOnlyDictionary<BlobKey, Blob>?[] copies, RecordKey former)
    {
        Finish(retiresKey: Random.Chance(0.5));
        Checker.IsRecovering = true;
        var current = Random.Next(World.Stores.Length);
        foreach (var region in Enumerable.Range(0, World.Stores.Length).Where(region => region != current))
            World.Restore(region, copies[region]);
        World.NewSeals = () => new RecordSeals([former]);
        var outdated = World.StartProcess();
        outdated.Watch();
        Pass(TimeSpan.FromSeconds(2 + Random.Next(60)));
        var reader = new RecordedRegister(World, outdated, World.Histories[0], outdated.Gate.Name);
        Complete(() => reader.ReadAsync(TimeSpan.FromSeconds(10)), "a read of the copies");
        if (reader.Answer != "unavailable")
            throw new Violation("rollback", $"Copies from before a rotation are served beside the current r{current}: {reader.Answer}.");
        World.Reach(OldCopiesAreHeld);

        // The operator supplies the key that the hold names. Nothing may be lost.
        KillAll();
        World.NewSeals = () => new RecordSeals([Key, former]);
        ForceRecovery();
        EndRecovery();
        Checker.IsRecovering = false;
        Finish(retiresKey: true);
    }

    private void StartSleeper(SimulatedProcess sleeper, bool pauses)
    {
        sleeper.Watch();
        StartScrubber(sleeper);
        sleeper.Start(() => Clients.RunAsync(sleeper, sleeper.Gate.Name, static () => true));
        if (pauses)
            World.Scheduler.Schedule(TimeSpan.FromSeconds(1 + Random.Next(3)), () => sleeper.Gate.StopAfter(1 + Random.Next(12), sleeper.Gate.Freeze));
    }

    // It inspects seldom, so it meets keys that its ring does not have yet.
    private void StartReader()
    {
        var reader = AddOutsider("reader", new RecordSeals([]));
        reader.Supervision.RebuildsByItself = false;
        reader.Supervision.InspectionInterval = TimeSpan.FromSeconds(5 + Random.Next(20));
        reader.Watch();
        reader.Start(() => Clients.RunAsync(reader, reader.Gate.Name, static () => true));
    }
}
