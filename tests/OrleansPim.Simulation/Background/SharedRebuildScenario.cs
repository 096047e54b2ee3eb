using System.Security.Cryptography;
using Orleans.Concurrency;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Background;

/// <summary>
/// Goal: a region votes only with all its registers and ledgers, gets long contacts before photos, and counts as complete only with all content. Method: three
/// silos rebuild or replace a region. Silos are killed or paused, the progress is lost or rolled back, the store is wiped again, and a source falls silent.
/// </summary>
internal sealed class SharedRebuildScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced, spares: 1)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_300_000_000;

    private const int Silos = 3;

    /// <summary>The added segments, and the added photo chunks. Each kind fills more than one range.</summary>
    private const int AddedBlobs = 600;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    private readonly bool _replaces = seed % 3 == 0;
    private readonly List<Blob> _olderProgress = [];
    private List<BlobKey> _ledgers = [];
    private List<BlobKey> _content = [];
    private BlobKey _body;

    private enum Fault
    {
        SiloKilled,
        AllSilosKilled,
        SiloPaused,
        ProgressLost,
        ProgressRolledBack,
        StoreWiped,
    }

    private int Target => _replaces ? World.Profile.Regions : 0;

    private RegionName TargetName => new($"r{Target}");

    private BlobKey ProgressKey => SharedRebuild.NameOf(TargetName).Key;

    private bool Votes => World.IsGood(Target);

    private bool IsComplete => Votes && !World.Configuration()!.LacksContent(TargetName);

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Profile.ReplicaTimeout = new RegisterOptions().ReplicaTimeout;
        World.SharesRebuilds = true;
        FillStores();
        for (var silo = 0; silo < Silos; silo++)
            World.StartProcess(isNew: false).Watch();
        Await(() => World.Living.All(silo => silo.Regions.AllVote), "all silos are ready");
        World.Network.Add(new NetworkRule(Observe));
        if (!_replaces)
            World.Remove(0);

        RunWithFaults(() => Votes, [Fault.SiloKilled, Fault.AllSilosKilled, Fault.SiloPaused, Fault.ProgressLost, Fault.ProgressRolledBack, Fault.StoreWiped]);
        Expect(_ledgers, "admission", "votes");
        if (_ledgers.Exists(key => !LedgerKeys.IsImmutable(key) && World.Vote(Target, new RegisterName(key)) is null))
            throw new Violation("admission", $"Region {TargetName} votes with a hole in place of a record.");

        // One photo had only the lost store and this one for its quorum.
        var silent = 1 + Random.Next(2);
        if (!_replaces && World.Stores[0].Peek(Photos[^1]) is null && Random.Chance(0.5))
        {
            World.Stores[3 - silent].Lose(Photos[^1]);
            World.Network.SetOutage(silent, isOut: true);
            Pass(TimeSpan.FromMinutes(2), () => IsComplete);
            World.Network.SetOutage(silent, isOut: false);
            World.Reach("shared rebuild: the only copy of a photo is in a silent region");
        }

        RunWithFaults(() => IsComplete, [Fault.SiloKilled, Fault.AllSilosKilled, Fault.SiloPaused, Fault.ProgressLost, Fault.ProgressRolledBack]);
        Expect(_content, "completion", "counts as complete");
    }

    private void FillStores()
    {
        Fill(contacts: 1);
        var writer = World.StartProcess();
        writer.Watch();
        Await(() => writer.Regions.AllVote, "the writer is ready");
        Complete(() => PutLongContactAsync(writer), "a long contact is stored");
        writer.Gate.Kill();
        _body = Find(LedgerKeys.ContentPrefix).Except(Photos).Single();
        foreach (var prefix in (string[])[LedgerKeys.SegmentPrefix, LedgerKeys.ContentPrefix])
        {
            foreach (var bytes in Enumerable.Range(0, AddedBlobs).Select(BitConverter.GetBytes))
            {
                var key = new BlobKey($"{prefix}{KeysOf(0).Id.Value}/{Convert.ToHexStringLower(SHA256.HashData(bytes))}");
                foreach (var store in World.Stores.SkipLast(1))
                    _ = store.TryWriteAsync(key, bytes, null, CancellationToken.None).AsTask();
            }
        }

        _content = Find(LedgerKeys.ContentPrefix);
        _ledgers = [.. Find(string.Empty).Where(key => BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore).Except(_content)];
    }

    private async Task PutLongContactAsync(SimulatedProcess writer)
    {
        await using var grain = SubscriberBook.NewGrain(writer, Subscribers - 1);
        var body = new byte[PutItem.MaximumInlineLength + 1];
        var chunk = await grain.WriteChunkAsync(new Immutable<byte[]>(body), CancellationToken.None);
        var content = new ContentReference { Sha256 = chunk.Value, Length = body.Length, Chunks = [chunk] };
        var name = new ItemName("long.vcf");
        await PutAsync(grain, new PutItem { Collection = CollectionId.Contacts, Name = name, ContentType = "text/vcard", Uid = name.Value, Content = content });
        await Task.Delay(TimeSpan.FromSeconds(1), writer.Clock);
    }

    // Holds no request back.
    private bool Observe(NetworkRequest request)
    {
        if (request.Key == ProgressKey && request.Verb == "write" && World.Stores[1].Peek(ProgressKey) is { } progress)
            _olderProgress.Add(progress with { Content = World.Blobs.Decrypt(ProgressKey, progress.Content) });
        if (request.Verb == "write" && request.Region == Target && request.Key != _body && World.Stores[Target].Peek(_body) is null
            && request.Key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal))
            throw new Violation("order", "A photo is copied before a long contact.");
        return false;
    }

    private void RunWithFaults(Func<bool> isDone, Fault[] faults)
    {
        for (var count = Random.Next(4); count > 0 && !isDone(); count--)
        {
            Continue(Random.Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(3)), isDone);
            if (!isDone())
                Inject(Random.Pick(faults));
        }

        Continue(Limit, isDone);
        if (!isDone())
            throw new Violation("liveness", $"The rebuild of region {TargetName} stands still for {Limit.TotalMinutes} minutes.");
    }

    // An operator repeats the order for a replacement until it has named the new region.
    private void Continue(TimeSpan limit, Func<bool> isDone)
    {
        for (var end = World.Scheduler.Now + limit; World.Scheduler.Now < end && !isDone();)
        {
            var awake = World.Living.Where(silo => !silo.Gate.IsFrozen).ToList();
            if (_replaces && !World.IsReplaced && !awake.Exists(silo => silo.Replacer.Status is { IsRunning: true }))
                awake[0].Start(() => awake[0].Replacer.OrderAsync(World.Change, CancellationToken.None));
            Pass(TimeSpan.FromTicks(Math.Min(TimeSpan.TicksPerSecond, (end - World.Scheduler.Now).Ticks)), isDone);
        }
    }

    private void Inject(Fault fault)
    {
        World.Reach($"shared rebuild: {fault}");
        World.Network.Say($"FAULT {fault}");
        var awake = World.Living.Where(silo => !silo.Gate.IsFrozen).ToList();
        switch (fault)
        {
            case Fault.SiloKilled or Fault.AllSilosKilled or Fault.SiloPaused:
                foreach (var silo in fault == Fault.AllSilosKilled ? awake : [Random.Pick(awake)])
                    Replace(silo, isPaused: fault == Fault.SiloPaused);
                break;
            case Fault.ProgressLost:
                Array.ForEach([.. World.Stores.Where(store => store.Peek(ProgressKey) is not null)], store => store.Lose(ProgressKey));
                break;
            case Fault.ProgressRolledBack when _olderProgress.Count > 0:
                var writer = awake[0];
                if (RegisterRecordCodec.TryRead(Random.Pick(_olderProgress).Content, new RegisterName(ProgressKey), out var older) == RecordDamage.None)
                    writer.Start(() => WriteProgressAsync(writer, older!.Payload));
                break;
            case Fault.StoreWiped when World.Stores[Target].TakeSnapshot() is not null:
                World.Remove(Target);
                break;
        }
    }

    private void Replace(SimulatedProcess silo, bool isPaused)
    {
        if (isPaused)
        {
            silo.Gate.Freeze();
            World.Scheduler.Schedule(Random.Chance(0.5) ? 2 * Limit : Random.Duration(TimeSpan.FromSeconds(1), 2 * SharedProgress.Lease), silo.Gate.Wake);
        }
        else
        {
            silo.Gate.Kill();
        }

        World.StartProcess(isNew: false).Watch();
    }

    private async Task WriteProgressAsync(SimulatedProcess writer, ReadOnlyMemory<byte> value)
    {
        try
        {
            await using var register = writer.NewRegister(new RegisterName(ProgressKey));
            await register.AcquireAsync(CancellationToken.None);
            await register.WriteAsync(value, World.Ids.NextId(), CancellationToken.None);
        }
        catch (Replication.Errors.ReplicationException exception)
        {
            World.Network.Say($"the progress was not rolled back: {exception.Message}");
        }
    }

    private void Expect(List<BlobKey> keys, string checker, string claim)
    {
        if (keys.FindAll(key => World.Stores[Target].Peek(key) is null) is [var first, ..] missing)
            throw new Violation(checker, $"Region {TargetName} {claim}, but lacks {missing.Count} blobs, such as {first}.");
    }
}
