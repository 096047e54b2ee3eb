using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Encryption;

/// <summary>
/// Goal: the rules K5 and K6. Method: a new first key is set and taken back. Then an operator repeats the rotation command under faults, beside a process
/// that misses it. Afterwards, the holder of the retired key forges one region, or regions are restored from copies that precede the rotation.
/// </summary>
internal sealed class RotationScenario(ulong seed, bool isTraced, RunLimits limits) : EncryptionScenario(seed, isTraced, limits)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_975_000_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    protected override void PlayEvents()
    {
        var silo = HealStores();
        Complete(() => silo.Supervisor.RequestEncryptionAsync(CancellationToken.None), "the request to encrypt");
        AwaitConversion(silo);
        KillAll();
        TakeSettingBack();
        var (former, copies) = (Key, Array.ConvertAll(World.Stores, store => store.TakeSnapshot()));
        Rotate(former);
        Action[] events = [() => Forge(former, isOfWitness: false), () => Forge(former, isOfWitness: true), () => RestoreOne(copies), () => Merge(copies)];
        events[Seed % 4]();
    }

    private void TakeSettingBack()
    {
        Announce("a new first key is set, and taken back", generations: 0);
        World.NewSeals = () => new RecordSeals([StoredBlobs.IntegrityKeys[1], Key]);
        var silo = HealStores();
        Complete(() => FillAsync(silo), "the writes with the new setting");
        Pass(TimeSpan.FromSeconds(5));
        KillAll();
        World.NewSeals = () => new RecordSeals([Key]);
        RequireQuorum("After the setting was taken back");
        KillAll();
    }

    private void Rotate(RecordKey former)
    {
        Announce("the integrity key is rotated by command", generations: 1);
        var sleeper = AddOutsider("sleeper", new RecordSeals(Random.Chance(0.5) ? [former, Key] : [Key, former]));
        Complete(() => sleeper.Supervisor.InspectAsync(CancellationToken.None), "the sleeper's inspection");
        World.NewSeals = () => new RecordSeals([Key, former]);
        if (Seed % 3 != 0)
        {
            World.Scheduler.Schedule(TimeSpan.FromSeconds(1), RepeatCommand);
            RunWithFaults();
        }

        var silo = HealStores();
        Complete(() => InsistAsync(silo, () => RotateAsync(silo)), "the rotation");
        foreach (var history in World.Histories.Where(_ => Random.Chance(0.5)))
        {
            var register = new RecordedRegister(World, sleeper, history, sleeper.Gate.Name);
            Complete(() => register.AcquireAsync(Patience), "the sleeper's acquisition");
            if (register.IsLeader)
                Complete(register.WriteAsync, "the sleeper's write");
        }

        Finish(retiresKey: false);
    }

    private void RepeatCommand()
    {
        if (World.IsHealing)
            return;
        if (World.Living.ToList() is { Count: > 0 } silos && Random.Pick(silos) is var silo)
            silo.Start(() => Task.FromResult(NewSealer(silo).OrderRotation(rewritesPhotos: false)));
        World.Scheduler.Schedule(TimeSpan.FromSeconds(3), RepeatCommand);
    }

    private async Task RotateAsync(SimulatedProcess silo)
    {
        if (World.Configuration()!.KeyRing is { IsRotating: false, Retired.Count: > 0 })
            return;
        var sealer = NewSealer(silo);
        var refusal = sealer.OrderRotation(rewritesPhotos: false);
        await sealer.WaitAsync();
        if ((refusal ?? sealer.Status.Failure) is { } failure)
            throw new QuorumUnavailableException(failure);
    }

    // The processes still have the former key.
    private void Forge(RecordKey former, bool isOfWitness)
    {
        Announce(isOfWitness ? "the retired key forges a counter" : "the retired key forges records", generations: 0);
        var expected = ReadAll(RequireQuorum("Before the forgery"));
        KillAll();
        var (region, sealer) = (Random.Next(World.Stores.Length), new RecordSealer(former, isDemanded: true));
        if (isOfWitness)
        {
            var accusing = WitnessRecord.TryRead(StoreForgery.OfWitness(World.Stores[region].Peek(WitnessRecord.Key)!.Value.Content.Span), out _)!;
            World.ForgeIdentity(region, WitnessRecord.Key, accusing.ToBytes(sealer));
        }

        foreach (var name in World.Histories.Select(history => history.Name))
            World.Forge(region, name.Key, RegisterRecordCodec.ToBytes(RecordForgery.Exceed(World.Record(region, name)!), sealer));
        if (ReadAll(RequireQuorum("After a forgery in one region")) is var answers && !answers.SequenceEqual(expected))
            throw new Violation("forgery", $"A retired key has changed {string.Join(", ", expected)} to {string.Join(", ", answers)}.");
    }

    // The processes have both keys, so nothing but the forced recovery is needed.
    private void Merge(IReadOnlyDictionary<BlobKey, Blob>?[] copies)
    {
        Announce("all regions but one are copies under a retired key", generations: 0);
        Checker.IsRecovering = true;
        var current = Random.Next(World.Stores.Length);
        foreach (var region in Enumerable.Range(0, World.Stores.Length).Where(region => region != current))
            World.Restore(region, copies[region]);
        ForceRecovery();
        EndRecovery();
        Checker.IsRecovering = false;
        Finish(retiresKey: false);
    }

    private SimulatedProcess RequireQuorum(string when)
    {
        var silo = World.StartProcess();
        Complete(() => silo.Supervisor.InspectAsync(CancellationToken.None), "the first inspection");
        return silo.Supervisor.HasQuorum ? silo : throw new Violation("availability", $"{when}, no quorum votes. {silo.Supervisor.KeyObstacle}");
    }

    private List<string> ReadAll(SimulatedProcess silo)
    {
        var registers = World.Histories.Select(history => new RecordedRegister(World, silo, history, silo.Gate.Name)).ToList();
        Complete(() => Task.WhenAll(registers.Select(register => register.ReadAsync(Patience))), "the reads");
        return registers.ConvertAll(register => register.Answer);
    }
}
