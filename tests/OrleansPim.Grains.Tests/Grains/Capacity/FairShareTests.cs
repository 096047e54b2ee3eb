using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: holds, event streams, large subscribers and polls do not lock out others. Method: real grains on a small silo.</summary>
public sealed class FairShareTests
{
    private const long Budget = 1 << 20;
    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly DeviceId Phone = new("phone");

    private readonly SimulatedCluster _cluster = new(3, seed: 44);
    private readonly SiloWorld _filler;

    public FairShareTests() => _filler = new SiloWorld(_cluster);

    [Fact]
    public Task Hold_keeps_its_finding_and_drops_its_ledger() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget);
        var held = await PlaceHoldsAsync(silo, count: 4, contacts: 150);
        await _filler.FillAsync("healthy", contacts: 300);

        Assert.Equal(300, await _cluster.DriveAsync(SiloWorld.CountAsync(silo.Activate("healthy"))));

        foreach (var grain in held)
        {
            Assert.False(await grain.EvictAsync());
            Assert.Equal(1_000, (await grain.GetStandingAsync(Never)).Hold!.Witnessed);
        }
    });

    [Fact]
    public Task Holds_beyond_their_share_end_and_are_placed_again_from_the_nodes_marks() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget) { Witness = new RememberingWitness() };
        await PlaceHoldsAsync(silo, count: 60, contacts: 30, isWitnessed: true);
        await _filler.FillAsync("healthy", contacts: 330);

        Assert.Equal(330, await _cluster.DriveAsync(SiloWorld.CountAsync(silo.Activate("healthy"))));

        Assert.InRange(silo.Capacity.Memory.Charged, 0, Budget);
        Assert.Equal(1_000, (await silo.Activate("held-0").GetStandingAsync(Never)).Hold?.Witnessed);
    });

    // A silo of a cluster has no witness, and the next activation may be on any silo.
    [Theory, InlineData(false), InlineData(true)]
    public Task No_device_writes_past_a_mark_that_only_a_hold_beyond_the_share_has(bool hasWitness) => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget) { Witness = hasWitness ? new RememberingWitness() : new NoWitness() };
        var held = await PlaceHoldsAsync(silo, count: 60, contacts: 30);
        await _filler.FillAsync("healthy", contacts: 330);

        Assert.Equal(330, await _cluster.DriveAsync(SiloWorld.CountAsync(silo.Activate("healthy"))));

        var grain = await held[0].EvictAsync(Eviction.Forced) ? new SiloWorld(_cluster, Budget).Activate("held-0") : held[0];
        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(silo.ChangeAsync(grain, SiloWorld.NewContact(500))));
        Assert.Contains("on hold", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Marks_beyond_their_limit_stop_other_loads_but_not_the_examination_of_a_hold()
    {
        var (budget, evicted) = (new MemoryBudget(Budget, _cluster.Time), 0);
        var held = Enumerable.Range(0, (int)(3 * Budget / MemoryBudget.ActivationBytes)).Select(_ => new MemoryBudget.Account(_ => evicted++)).ToList();
        held.ForEach(account => budget.Charge(account, MemoryBudget.ActivationBytes, Pin.Mark));

        Assert.False(budget.TryReserve(new MemoryBudget.Account(_ => { }), 50_000, OpenPriority.Write));
        Assert.False(budget.TryReserve(held[0], 100_000, OpenPriority.Read));
        Assert.True(budget.TryReserve(held[0], 100_000, OpenPriority.Background));
        Assert.Equal(0, evicted);
    }

    [Fact]
    public Task Subscriber_above_half_of_the_budget_is_served_beside_an_event_stream() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget);
        await _filler.FillAsync("large", contacts: 600);
        var streams = await OpenStreamsAsync(silo, 1);

        Assert.Equal(600, await _cluster.DriveAsync(SiloWorld.CountAsync(silo.Activate("large"))));
        Assert.False(streams[0].IsCompleted);
    });

    [Fact]
    public Task Event_streams_get_half_of_the_budget_and_are_closed_before_a_change_is_refused() => GrainScheduler.RunAsync(async () =>
    {
        const int Share = (int)(Budget / 2 / MemoryBudget.ActivationBytes);
        var silo = new SiloWorld(_cluster, Budget);
        await _filler.FillAsync("writer", contacts: 0);
        var streams = await OpenStreamsAsync(silo, 2 * Share);
        foreach (var refused in streams[Share..])
            Assert.NotNull((await Assert.ThrowsAsync<UnavailableException>(() => refused)).RetryAfter);
        Assert.DoesNotContain(streams[..Share], stream => stream.IsCompleted);

        // A subscriber in constant use takes the rest.
        silo.Capacity.Memory.Charge(new MemoryBudget.Account(_ => { }), Budget / 2);
        var put = silo.ChangeAsync(silo.Activate("writer"), SiloWorld.NewContact(1));

        Assert.True((await _cluster.DriveAsync(put)).IsCommitted);
        Assert.InRange(streams[..Share].Count(stream => stream.IsFaulted), 1, Share / 2);
    });

    [Fact]
    public void Large_load_that_cannot_be_served_evicts_no_small_subscriber()
    {
        var (budget, evicted) = (new MemoryBudget(Budget, _cluster.Time), 0);
        budget.Charge(new MemoryBudget.Account(_ => { }), Budget / 2);
        for (var number = 0; number < 8; number++)
            budget.Charge(new MemoryBudget.Account(_ => evicted++), 40_000);

        Assert.False(budget.TryReserve(new MemoryBudget.Account(_ => { }), budget.LargeShare, OpenPriority.Write));
        Assert.Equal(0, evicted);
    }

    [Fact]
    public Task Change_of_an_open_ledger_reserves_its_memory() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget);
        await _filler.FillAsync();
        var grain = silo.Activate();
        await SiloWorld.CountAsync(grain);
        silo.Capacity.Memory.Charge(new MemoryBudget.Account(_ => { }), silo.Capacity.Memory.LargeShare);

        // The eviction that the charge has requested runs later, so the change finds the ledger open.
        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(silo.ChangeAsync(grain, SiloWorld.NewContact(500))));

        Assert.Equal(SiloCapacity.BudgetIsFull, refusal.Message);
        Assert.Equal(1, silo.Meters.Read("pim.overload_refusals", "priority=write"));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Password_check_of_a_change_goes_before_polls(bool followsPoll) => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget, openCapacity: 1);
        var (password, _) = await _filler.FillAsync();
        var (queue, grain) = (silo.Capacity.Queue, silo.Activate());
        var running = queue.TryEnter(OpenPriority.Read, 1)!;
        queue.TryEnter(OpenPriority.Read, 1);
        var poll = followsPoll ? grain.AuthenticateAsync(password, Never) : Task.CompletedTask;

        CallContext.RaisePurpose(CallPurpose.Change);
        var check = grain.AuthenticateAsync(password, Never);
        queue.Leave(running);

        Assert.Equal(Phone, (await _cluster.DriveAsync(check)).Device);
        await poll;
        await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(silo.Activate().AuthenticateAsync(password, Never)));
        Assert.Equal((0, 1), (silo.Meters.Read("pim.overload_refusals", "priority=read"), silo.Meters.Read("pim.overload_refusals", "priority=write")));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Device_is_revoked_although_the_queue_and_the_budget_are_full(bool bySubscriber) => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget);
        await _filler.FillAsync();
        var stolen = (await _filler.Activate().AddDeviceAsync(new RequestId(_cluster.Ids.NextId()), new DeviceId("stolen"), Never)).Credential!;
        while (silo.Capacity.Queue.TryEnter(OpenPriority.Write, 1) is not null)
            silo.Capacity.Memory.Charge(new MemoryBudget.Account(_ => { }), 50_000);
        var (grain, request) = (silo.Activate(), new RequestId(_cluster.Ids.NextId()));

        // The stolen phone's own request is refused at the same moment.
        var read = SiloWorld.CountAsync(grain);
        await (bySubscriber ? grain.SignOutAsync(request, stolen.Device, Phone, Never) : (Task)grain.RevokeDeviceAsync(request, stolen.Device, Never));

        await Assert.ThrowsAsync<UnavailableException>(() => read);
        Assert.Null((await _filler.Activate().AuthenticateAsync(stolen.Password, Never)).Device);
    });

    [Fact]
    public void Large_loads_leave_a_quarter_of_the_queue_to_small_ones()
    {
        var queue = new AdmissionQueue(16, _cluster.Time);
        var large = Enumerable.Range(0, 2_000).Select(_ => queue.TryEnter(OpenPriority.Write, 32)).OfType<AdmissionQueue.Ticket>().ToList();

        Assert.Equal(12, queue.Running);
        Assert.True(queue.TryEnter(OpenPriority.Read, 1)!.Admitted.Task.IsCompleted);
        queue.Leave(large[0]);
        Assert.True(large[3].Admitted.Task.IsCompleted);
    }

    [Fact]
    public Task Load_that_waits_for_memory_holds_one_unit_of_the_queue() => GrainScheduler.RunAsync(async () =>
    {
        var capacity = new SiloWorld(_cluster, Budget, openCapacity: 16).Capacity;
        var other = new MemoryBudget.Account(_ => { });
        capacity.Memory.Charge(other, Budget / 2);
        using var admission = new Admission(capacity, new MemoryBudget.Account(_ => { }), OpenPriority.Read);

        var waiting = admission.BeforeLoadAsync(Budget);
        Assert.Equal(1, capacity.Queue.Running);
        capacity.Memory.EndEviction(other, 0);

        await waiting;
        Assert.Equal(4, capacity.Queue.Running);
    });

    [Theory, InlineData(384, 2, 128), InlineData(384, 32, 768), InlineData(32, 32, 64), InlineData(1, 32, 16)]
    public void Default_open_capacity_follows_the_processors_only_as_far_as_the_budget_carries(long mebibytes, int processors, int units) =>
        Assert.Equal(units, SiloCapacity.DefaultOpenCapacity(mebibytes << 20, processors));

    private async Task<List<SubscriberGrain>> PlaceHoldsAsync(SiloWorld silo, int count, int contacts, bool isWitnessed = false)
    {
        var grains = new List<SubscriberGrain>();
        for (var number = 0; number < count; number++)
        {
            var (_, unchanged) = await _filler.FillAsync($"held-{number}", contacts);
            if (isWitnessed)
                silo.Witness.Note(SubscriberId.Parse($"held-{number}"), new LedgerSighting(unchanged.Epoch!.Value, 1_000));
            grains.Add(silo.Activate($"held-{number}"));
            var poll = grains[^1].SyncAsync(unchanged with { Since = 1_000 }, Never);
            Assert.Contains("on hold", (await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(poll))).Message, StringComparison.Ordinal);
        }

        return grains;
    }

    private async Task<List<Task<ChangeMarks>>> OpenStreamsAsync(SiloWorld silo, int count)
    {
        var streams = new List<Task<ChangeMarks>>();
        for (var number = 0; number < count; number++)
        {
            await _filler.FillAsync($"tab-{number}", contacts: 0);
            var grain = silo.Activate($"tab-{number}");
            var marks = await grain.WaitForChangeAsync(Phone, -1, 0, Never);
            streams.Add(grain.WaitForChangeAsync(Phone, marks.Sequence, marks.Hints, Never));
        }

        return streams;
    }
}
