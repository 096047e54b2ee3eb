using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: a silo stays within its budget, and evicts nothing that is in use. Method: more real grains than fit.</summary>
public sealed class MemoryBudgetTests
{
    private const long Budget = 900_000;
    private static readonly CancellationToken Never = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 42);

    [Fact]
    public Task More_subscribers_than_fit_are_all_served_within_the_budget_and_the_one_in_use_stays() => GrainScheduler.RunAsync(async () =>
    {
        var (filler, silo) = (new SiloWorld(_cluster), new SiloWorld(_cluster, Budget));
        var grains = new List<SubscriberGrain>();
        for (var number = 0; number < 12; number++)
        {
            await filler.FillAsync($"user-{number}");
            grains.Add(silo.Activate($"user-{number}"));
        }

        foreach (var grain in grains)
        {
            Assert.Equal(100, await CountAsync(grain));
            Assert.InRange(silo.Capacity.Memory.Charged, 1, Budget);
        }

        Assert.InRange(silo.Meters.Read("pim.evictions")!.Value, 1, 11);
        var reads = silo.Reads;
        Assert.Equal((100, reads), (await CountAsync(grains[^1]), silo.Reads));
        Assert.Equal(100, await CountAsync(grains[0]));
        Assert.True(silo.Reads > reads);
        foreach (var grain in grains)
            await grain.DisposeAsync();
        Assert.Equal(0, silo.Capacity.Memory.Charged);
    });

    [Fact]
    public Task Subscriber_larger_than_the_budget_gets_a_clear_error_can_still_poll_and_evicts_nobody() => GrainScheduler.RunAsync(async () =>
    {
        var (filler, silo) = (new SiloWorld(_cluster), new SiloWorld(_cluster, Budget));
        await filler.FillAsync("small");
        var (_, unchanged) = await filler.FillAsync("large", contacts: 1_000);
        var (small, large) = (silo.Activate("small"), silo.Activate("large"));
        await CountAsync(small);

        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => CountAsync(large));

        Assert.Contains("Pim:Silo:MemoryBudgetBytes", refusal.Message, StringComparison.Ordinal);
        Assert.Empty((await large.SyncAsync(unchanged, Never))!.Changes);
        Assert.Equal((0, 1), (silo.Meters.Read("pim.evictions"), silo.Meters.Read("pim.overload_refusals", "priority=read")));
    });

    [Fact]
    public Task Commit_in_flight_and_hold_are_not_evicted() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster);
        var (_, unchanged) = await silo.FillAsync();
        var grain = silo.Activate();
        await CountAsync(grain);

        var commit = SiloWorld.PutAsync(grain, _cluster.Ids.NextId(), StateWorld.NewContact("new"));
        await grain.EvictAsync();
        Assert.True((await commit).IsCommitted);
        var reads = silo.Reads;
        Assert.Equal((101, reads), (await CountAsync(grain), silo.Reads));

        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(unchanged with { Since = 1_000 }, Never));
        await grain.EvictAsync();
        Assert.Equal(1_000, (await grain.GetStandingAsync(Never)).Hold!.Witnessed);
    });

    [Fact]
    public Task Evicted_subscriber_still_notices_that_its_head_is_gone() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster);
        await silo.FillAsync();
        var grain = silo.Activate();
        await CountAsync(grain);
        await grain.EvictAsync();

        var world = new Subscribers.SubscriberWorld(_cluster);
        world.DeleteEverywhere(world.Ledger.Blobs.Keys.Head.Key.Value);
        world.DeleteEverywhere(world.Ledger.Blobs.Keys.Existence.Key.Value);

        await Assert.ThrowsAsync<UnavailableException>(() => grain.GetCollectionsAsync(Never));
    });

    [Fact]
    public async Task Least_recently_used_is_asked_first_and_memory_counts_until_it_is_released()
    {
        var (budget, asked) = (new MemoryBudget(1_000, _cluster.Time), new List<int>());
        var accounts = Enumerable.Range(0, 4).Select(number => new MemoryBudget.Account(_ => asked.Add(number))).ToList();
        foreach (var number in (int[])[0, 1, 2, 0])
            budget.Charge(accounts[number], 300);

        var reserving = budget.TryReserveAsync(accounts[3], 300, () => OpenPriority.Read).AsTask();
        Assert.Equal([1], asked);
        Assert.False(reserving.IsCompleted);
        budget.EndEviction(accounts[1], 0);

        Assert.True(await reserving);
        Assert.Equal(900, budget.Charged);
    }

    [Fact]
    public void Activation_with_only_a_summary_leaves_after_two_minutes_and_a_loaded_one_stays()
    {
        var (budget, asked) = (new MemoryBudget(Budget, _cluster.Time), new List<(string, Eviction)>());
        budget.Charge(new MemoryBudget.Account(cause => asked.Add(("polled", cause))), MemoryBudget.ActivationBytes);
        budget.Charge(new MemoryBudget.Account(cause => asked.Add(("loaded", cause))), 2 * MemoryBudget.ActivationBytes);

        _cluster.Time.Advance(MemoryBudget.SummaryIdleTime + TimeSpan.FromSeconds(1));
        budget.Charge(new MemoryBudget.Account(cause => asked.Add(("new", cause))), MemoryBudget.ActivationBytes);

        Assert.Equal([("polled", Eviction.Idle)], asked);
    }

    [Fact]
    public async Task Reservation_fails_if_all_memory_stays_in_use()
    {
        var budget = new MemoryBudget(1_000, _cluster.Time);
        budget.Charge(new MemoryBudget.Account(_ => { }), 800);

        Assert.False(await _cluster.DriveAsync(budget.TryReserveAsync(new MemoryBudget.Account(_ => { }), 300, () => OpenPriority.Read).AsTask()));
        Assert.Equal(800, budget.Charged);
    }

    private static Task<int> CountAsync(SubscriberGrain grain) => SiloWorld.CountAsync(grain);
}
