using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Homes;

/// <summary>Lets most processes of a run of subscribers keep heads, damages the register of terms, and checks each kept head many times a second.</summary>
/// <remarks>The check is stricter than rule L1: a head must include all that was acknowledged before its confirmation began, however recently.</remarks>
internal sealed class HeadKeeping(SubscriberBook book)
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_790_000_000;

    public const string Confirmed = "terms: a kept head was confirmed after a later read of the terms";

    // Short, so that terms end and begin often within one run.
    private static readonly TermOptions Options = new(Budget: 1 << 20)
    {
        RefreshAge = TimeSpan.FromMilliseconds(150),
        RetryDelay = TimeSpan.FromMilliseconds(300),
        FirstPause = TimeSpan.FromMilliseconds(20),
        LongestPause = TimeSpan.FromMilliseconds(200),
        FirstChecks = 0,
        CheckInterval = 10,
    };

    private readonly RegisterWorld _world = book.World;
    private readonly SeededRandom _random = book.World.SplitRandom();
    private readonly HashSet<SimulatedProcess> _joined = [];

    /// <summary>Decides once whether a process keeps heads.</summary>
    public void Join(SimulatedProcess process)
    {
        if (!_joined.Add(process) || _random.Chance(0.2))
            return;
        process.KeepHeads(Options);
        process.Terms.IsGone = name => _random.Chance(0.05) || _world.Processes.Exists(other => other.Gate.Name == name && other.Gate.IsDead);
        process.Start(() => CheckAsync(process));
    }

    /// <summary>In half of the runs, harms the register until the world heals.</summary>
    public void BeginFaults()
    {
        if (_random.Chance(0.5))
            ScheduleFault();
    }

    private void ScheduleFault() => _world.Scheduler.Schedule(_random.Duration(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5)), Harm);

    // Any copies may be damaged, but they are deleted only all at once. One old copy beside deleted ones passes for an unfinished creation (rule V2b).
    private void Harm()
    {
        if (_world.IsHealing)
            return;
        var (key, deletes) = (TermRegister.Name.Key, _random.Chance(0.3));
        foreach (var store in _world.Stores.Where(store => store.Peek(key) is not null))
        {
            if (deletes)
                store.Lose(key);
            else if (_random.Chance(0.5))
                store.Damage(key, bytes => bytes[..(bytes.Length / 2)]);
        }

        _world.Network.Say($"FAULT {key} is {(deletes ? "deleted everywhere" : "damaged in some regions")}");
        _world.Reach($"terms: register {(deletes ? "deleted" : "damaged")}");
        ScheduleFault();
    }

    private async Task CheckAsync(SimulatedProcess process)
    {
        var keeper = process.Keeper!;
        while (!_world.IsHealing)
        {
            await Task.Delay(_random.Duration(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(150)), process.Clock);
            if (keeper.HasFoundStaleHead)
                throw new Violation("check", $"{process.Gate.Name} has found a kept head outdated during its term.");
            if (_random.Chance(0.02))
                process.Start(process.Terms.RemoveGoneAsync);
            foreach (var history in book.Histories)
            {
                if (await keeper.FindAsync(history.Keys.Id, SubscriberLedger.MaximumStaleness) is { } confirmed)
                    Check(history, confirmed);
            }
        }
    }

    private void Check(SubscriberHistory history, ConfirmedHead confirmed)
    {
        var (sequence, began) = (confirmed.Kept.Read(history.Keys.Id).Sequence, TimeSpan.FromTicks(confirmed.ConfirmedAt));
        if (history.Changes.Values.FirstOrDefault(change => change.ReturnedTime < began && change.Sequence > sequence) is { } missed)
            throw new Violation("staleness", $"A kept head of {history.Id} at entry {sequence} was confirmed at {began}, after {missed}.");
        if (confirmed.ConfirmedAt > confirmed.Kept.KeptAt)
            _world.Reach(Confirmed);
    }
}
