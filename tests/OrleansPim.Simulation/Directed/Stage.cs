using System.Security.Cryptography;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Directed;

/// <summary>What a directed scenario can do to the world.</summary>
internal sealed class Stage
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(2);
    private readonly RegisterWorld _world;
    private readonly ProcessClock _clock;

    public Stage(RegisterWorld world)
    {
        _world = world;
        _clock = new ProcessClock(new ProcessGate(world.Scheduler, "stage"));
        First = new Actor(world, world.Processes[0]);

        // A program needs to know when something is over; chance has its say in the order and the length of everything else.
        world.Network.RefusesAtOnce = true;
    }

    /// <summary>The process that formed the stores.</summary>
    public Actor First { get; }

    /// <summary>The register that the scenario is about.</summary>
    public BlobKey Head => _world.Histories[0].Name.Key;

    /// <summary>The newest version that was acknowledged.</summary>
    public long Acknowledged => _world.Histories[0].Acknowledged?.Version ?? 0;

    /// <summary>Another process; it has not looked at the stores.</summary>
    public Actor Start() => new(_world, _world.StartProcess());

    /// <summary>The same with the settings that name the region that stood by.</summary>
    public Actor StartWithNewcomer() => new(_world, _world.StartProcess(isNew: true));

    /// <summary>The same with settings that name these regions only.</summary>
    public Actor Start(IReadOnlyList<int> regions) => new(_world, _world.StartProcess(regions));

    /// <summary>An operator suspends a region's vote, through one process.</summary>
    /// <exception cref="Violation">The process acknowledged the order without storing it.</exception>
    public async Task QuarantineAsync(Actor actor, int region)
    {
        try
        {
            var name = new RegionName($"r{region}");
            var refusal = await actor.Process.Supervisor.QuarantineAsync(name, CancellationToken.None);
            _world.Network.Say($"r{region} is quarantined through {actor.Name}: {refusal ?? "done"}");
            if (refusal is null && actor.Process.Supervisor.Configuration?.Withholds(name) != true)
                throw new Violation("orders", $"{actor.Name} acknowledged the quarantine of {name}, but its configuration lacks the order.");
        }
        catch (ReplicationException exception)
        {
            _world.Network.Say($"r{region} may be quarantined through {actor.Name}: {exception.Message}");
        }
    }

    /// <summary>Replaces the first region by the one that stands by.</summary>
    /// <returns>Completes with the replacement, well or not.</returns>
    public async Task ReplaceAsync(Actor actor)
    {
        await actor.InspectAsync();
        if (await actor.Process.Replacer.OrderAsync(_world.Change, CancellationToken.None) is { } refusal)
            throw new AbandonedException($"The replacement was refused: {refusal}");
        _world.Network.Count(FaultKind.RegionReplaced);
        await actor.Process.Replacer.WaitAsync();
    }

    /// <summary>Goes on from what is left.</summary>
    /// <returns>Completes when that has ended, well or not.</returns>
    public async Task RecoverAsync(Actor actor)
    {
        if (await actor.Process.Recoverer.BeginAsync(RecoveryCause.Declared, CancellationToken.None) is { } refusal)
            _world.Network.Say($"The recovery was refused: {refusal}");
        await actor.Process.Recoverer.WaitAsync();
        await actor.InspectAsync();
    }

    /// <summary>Loses a whole store for good.</summary>
    public void Remove(int region)
    {
        _world.Remove(region);
        Happened(FaultKind.StoreWiped, $"r{region} is lost");
    }

    /// <summary>Puts all stores back at once, after every process has ended that knew better. What they lack together is judged once they were brought together.</summary>
    public void PutBack(IReadOnlyList<StoreCopy> copies)
    {
        foreach (var copy in copies)
            _world.Restore(copy.Region, copy.Blobs);
        _world.Network.Count(FaultKind.StoreRolledBack);
        _world.Network.Say("FAULT all stores are put back from copies");
    }

    /// <summary>Lets a process look so often that every counter is raised and noted down.</summary>
    public async Task WitnessAsync(Actor actor, int times)
    {
        for (var time = 0; time < times; time++)
        {
            await PauseAsync(_world.Profile.WitnessInterval * 1.5);
            await actor.InspectAsync();
            await PauseAsync(_world.Profile.WitnessInterval * 0.5);
        }
    }

    /// <summary>Cuts the way between a process and a store.</summary>
    public void Cut(Actor actor, int region) => _world.Network.Cut(actor.Name, region, true);

    /// <summary>Mends the way between a process and a store.</summary>
    public void Mend(Actor actor, int region) => _world.Network.Cut(actor.Name, region, false);

    /// <summary>Holds certain requests of one process from now on, or a second copy of each.</summary>
    public NetworkRule Hold(Actor actor, Func<NetworkRequest, bool> matches, int limit, bool isCopying) =>
        _world.Network.Add(new NetworkRule(request => request.Process == actor.Name && matches(request), limit, isCopying));

    /// <summary>Wipes a store: it works on, and has forgotten everything.</summary>
    public void Wipe(int region)
    {
        _world.Remove(region);
        _world.Stores[region].CreateAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
        Happened(FaultKind.StoreWiped, $"r{region} is wiped");
    }

    /// <summary>Loses the register's blob in one store.</summary>
    public void Lose(int region)
    {
        _world.Stores[region].Lose(Head);
        Happened(FaultKind.BlobDeleted, $"r{region} loses {Head}");
    }

    /// <summary>Damages the register's blob in one store, so that nobody can read it.</summary>
    public void Damage(int region)
    {
        _world.Stores[region].Damage(Head, bytes => bytes[..^1]);
        Happened(FaultKind.BlobTorn, $"r{region} tears {Head}");
    }

    /// <summary>Puts the register's record back into one store, as it was.</summary>
    public async Task PutBackAsync(StoreCopy copy)
    {
        _world.Stores[copy.Region].Lose(Head);
        await _world.Stores[copy.Region].TryWriteAsync(Head, copy.Blobs![Head].Content, null, CancellationToken.None);
        _world.Network.Say($"{Head} is put back into r{copy.Region}");
        _world.CheckDurability();
    }

    /// <summary>The owner of one store makes up a record that looks newer than all others.</summary>
    public void ForgeRecord(int region)
    {
        _world.Forge(region, Head, StoreForgery.OfRecord(RecordAt(region)!, _world.SplitRandom()));
        Happened(FaultKind.RecordForged, $"r{region} holds a forged {Head}");
    }

    /// <summary>The owner of one store has it accuse all others.</summary>
    public void ForgeWitness(int region)
    {
        _world.ForgeIdentity(region, WitnessRecord.Key, StoreForgery.OfWitness(_world.Stores[region].Peek(WitnessRecord.Key)!.Value.Content.Span));
        Happened(FaultKind.WitnessForged, $"r{region} accuses the others");
    }

    /// <summary>The owner of one store puts an old record back, its seal and all.</summary>
    public void Replay(StoreCopy copy)
    {
        _world.Hostile = copy.Region;
        _world.Forge(copy.Region, Head, copy.Blobs![Head].Content.ToArray());
        Happened(FaultKind.RecordReplayed, $"r{copy.Region} holds an old {Head}");
    }

    /// <summary>Like <see cref="Replay"/>, and returns a copy with the record that the owner has hidden.</summary>
    public StoreCopy Swap(StoreCopy copy)
    {
        var hidden = Copy(copy.Region);
        Replay(copy);
        return hidden;
    }

    /// <summary>The store that was put back has to be judged as all others from now on.</summary>
    public void EndReplay()
    {
        _world.Hostile = null;
        _world.CheckDurability();
    }

    /// <summary>The owner of one store adds the record of a register that nobody has.</summary>
    public void AddStranger(int region)
    {
        var key = new BlobKey("heads/nobody");
        _world.Stores[region].TryWriteAsync(key, StoreForgery.OfNobody(RecordAt(region)!, key), null, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        Happened(FaultKind.RecordForged, $"r{region} has a record of somebody else");
    }

    /// <summary>The owner of one store adds a blob that looks as if it belonged to a subscriber, who never was.</summary>
    public BlobKey AddContentOfNobody(int region)
    {
        var content = "nobody's"u8.ToArray();
        var key = new BlobKey($"content/nobody/{Convert.ToHexStringLower(SHA256.HashData(content))}");
        _world.Stores[region].TryWriteAsync(key, content, null, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        Happened(FaultKind.StrangeBlob, $"r{region} has {key}");
        return key;
    }

    /// <summary>Nobody has brought a blob to this store.</summary>
    /// <exception cref="Violation">It is there.</exception>
    public void EnsureAbsent(BlobKey key, int region)
    {
        if (_world.Stores[region].Peek(key) is not null)
            throw new Violation("strangers", $"{key} came to r{region}, and is nobody's.");
    }

    /// <summary>Takes a copy of a store.</summary>
    public StoreCopy Copy(int region) => StoreCopy.Take(_world, region);

    /// <summary>Puts a store back in time, after every process was told that its present incarnation is over.</summary>
    public void RollBack(StoreCopy copy)
    {
        copy.Restore(_world);
        Happened(FaultKind.StoreRolledBack, $"r{copy.Region} is put back in time");
    }

    /// <summary>Puts a store back in time, and tells nobody.</summary>
    /// <exception cref="AbandonedException">It should have been witnessed, or should not, and is the contrary.</exception>
    public void RollBackUnseen(StoreCopy copy, bool isWitnessed)
    {
        if (_world.IsWitnessed(copy.Region, copy.Blobs!) != isWitnessed)
            throw new AbandonedException($"It is {(isWitnessed ? "not " : "")}witnessed that r{copy.Region} had come further.");
        copy.Put(_world);
        Happened(FaultKind.StoreRolledBack, $"r{copy.Region} is put back in time, and nobody is told");
    }

    /// <summary>A raise of the witness that was sent before the copy was taken lands in it now.</summary>
    public async Task RaiseLateAsync(StoreCopy copy)
    {
        var blob = copy.Blobs![WitnessRecord.Key];
        var record = WitnessRecord.TryRead(blob.Content.Span, out _)!;
        var late = record with { Counter = record.Counter + 1, RaiseId = _world.Ids.NextId() };
        await _world.Stores[copy.Region].TryWriteAsync(WitnessRecord.Key, late.ToBytes(new RecordSealer(_world.Key, isDemanded: true)), blob.Version, CancellationToken.None);
    }

    /// <summary>What a store holds of the register; <see langword="null"/> if nothing or nothing whole.</summary>
    public RegisterRecord? RecordAt(int region) => _world.Record(region, _world.Histories[0].Name);

    /// <summary>The record that a request writes, decrypted.</summary>
    public RegisterRecord? RecordIn(NetworkRequest request) => (request with { Content = _world.Blobs.Decrypt(request.Key, request.Content) }).Record;

    /// <summary>Lets some time pass, at most so much.</summary>
    public Task PauseAsync(TimeSpan most) => Task.Delay(most, _clock);

    /// <summary>Waits until something is so.</summary>
    /// <exception cref="AbandonedException">It never was.</exception>
    public async Task UntilAsync(Func<bool> isSo, string what)
    {
        for (var end = _world.Scheduler.Now + LongestWait; !isSo(); await Task.Delay(TimeSpan.FromMilliseconds(1), _clock))
        {
            if (_world.Scheduler.Now > end)
                throw new AbandonedException($"Never came true: {what}.");
        }
    }

    private void Happened(FaultKind kind, string what)
    {
        _world.Network.Count(kind);
        _world.Network.Say($"FAULT {what}");
        _world.CheckDurability();
    }
}
