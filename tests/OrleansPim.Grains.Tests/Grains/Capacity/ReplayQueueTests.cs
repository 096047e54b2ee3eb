using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: past states count in the memory budget, however many calls ask for one. Method: real grains on a small silo.</summary>
public sealed class ReplayQueueTests
{
    private const long Budget = 32 << 20;
    private const int Contacts = 400;
    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly ChangeSpan Span = new(30, 30, null);

    private readonly SimulatedCluster _cluster = new(3, seed: 45);
    private readonly SiloWorld _silo;

    public ReplayQueueTests() => _silo = new SiloWorld(_cluster, Budget);

    private MemoryBudget Memory => _silo.Capacity.Memory;

    [Theory, InlineData("history"), InlineData("details"), InlineData("undo"), InlineData("undo preview"), InlineData("restore")]
    [InlineData("restore preview"), InlineData("revert"), InlineData("device return")]
    public Task Call_that_replays_the_past_is_refused_without_memory_and_releases_it_afterwards(string call) => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: Contacts);
        await using var grain = _silo.Activate();
        await _silo.ChangeAsync(grain, SiloWorld.NewContact(Contacts));
        await SiloWorld.CountAsync(grain);

        // The grain is in a call, so it declines its eviction.
        var refusal = await Assert.ThrowsAsync<UnavailableException>(() => _cluster.DriveAsync(WithFullBudgetAsync(() => CallAsync(grain, call))));

        Assert.Equal(SiloCapacity.BudgetIsFull, refusal.Message);
        await CallAsync(grain, call);
        await grain.EvictAsync();
        await grain.DisposeAsync();
        Assert.Equal(0, Memory.Charged);
    });

    [Fact]
    public Task Parallel_reads_replay_one_past_state_at_a_time_and_the_excess_is_refused() => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: Contacts);
        await using var grain = _silo.Activate();
        await CallAsync(grain, "details");
        var (idle, reads) = (Memory.Charged, _silo.Reads);
        SetLatency(TimeSpan.FromMilliseconds(20));

        var first = CallAsync(grain, "details");
        var (one, readsOfOne) = (Memory.Charged, _silo.Reads - reads);
        var calls = Enumerable.Range(1, ReplayQueue.MaximumReads - 1).Select(_ => CallAsync(grain, "details")).Append(first).ToList();

        Assert.Equal(InvalidReason.HistoryReadLimit, (await Assert.ThrowsAsync<InvalidException>(() => CallAsync(grain, "details"))).Reason);
        Assert.InRange(one - idle, Contacts * 1_000, Budget);
        Assert.Equal((one, readsOfOne), (Memory.Charged, _silo.Reads - reads));
        SetLatency(TimeSpan.Zero);
        await _cluster.DriveAsync(Task.WhenAll(calls));
        Assert.Equal(idle, Memory.Charged);
    });

    [Fact]
    public Task Replay_reserves_for_a_past_that_was_larger_than_the_present() => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: Contacts);
        await using var grain = _silo.Activate();
        await DeleteAsync(_silo, grain, Contacts);
        await grain.OnDeactivateAsync(default, Never);
        await grain.DisposeAsync();
        await using var next = _silo.Activate();
        await CallAsync(next, "details");
        var idle = Memory.Charged;
        SetLatency(TimeSpan.FromMilliseconds(20));

        var call = CallAsync(next, "details");

        Assert.InRange(Memory.Charged - idle, Contacts * 1_000, Budget);
        await _cluster.DriveAsync(call);
    });

    [Theory, InlineData(2_000, 2_000), InlineData(4_500, 2_000), InlineData(4_500, 450)]
    public Task Long_restore_leaves_room_for_another_large_account_and_its_history(int restored, int other) => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster, Budget / 2);
        await silo.FillAsync("ann", restored);
        await silo.FillAsync("bob", other);
        await using var ann = silo.Activate("ann");
        await using var bob = silo.Activate("bob");
        var before = (await silo.ChangeAsync(ann, SiloWorld.NewContact(restored))).Sequence;
        await DeleteAsync(silo, ann, restored);
        SetLatency(TimeSpan.FromMilliseconds(50));
        var restore = ann.RestoreAsync(new RestoreRequest { Sequence = before }, Never);
        await _cluster.DriveAsync(Task.Delay(TimeSpan.FromMilliseconds(300), _cluster.Time, Never));

        Assert.InRange(await _cluster.DriveAsync(SiloWorld.CountAsync(bob)), 1, other);
        Assert.NotEmpty((await _cluster.DriveAsync(bob.GetHistoryAsync(new HistoryRequest(), Never))).Events);
        Assert.False(restore.IsCompleted);
        SetLatency(TimeSpan.Zero);
        await _cluster.DriveAsync(restore);
    });

    [Fact]
    public Task One_subscriber_at_a_time_replays_more_than_the_budget_counts() => GrainScheduler.RunAsync(async () =>
    {
        using var ann = NewResidency();
        using var bob = NewResidency();
        var (read, restore) = (await ann.BorrowAsync(Budget, OpenPriority.Read), await ann.BorrowAsync(Budget, OpenPriority.Write));
        read.Dispose();

        await Assert.ThrowsAsync<UnavailableException>(() => bob.BorrowAsync(Budget, OpenPriority.Read));

        (await bob.BorrowAsync(Budget / 4, OpenPriority.Read)).Dispose();
        restore.Dispose();
        (await bob.BorrowAsync(Budget, OpenPriority.Read)).Dispose();
    });

    [Fact]
    public Task Recipients_of_shares_cannot_fill_the_queue_of_the_owner() => GrainScheduler.RunAsync(async () =>
    {
        using var residency = NewResidency();
        var turns = Enumerable.Range(0, ReplayQueue.MaximumReads / 2).Select(_ => residency.Replays.StartReadAsync(1_000, isRecipient: true, Never)).ToList();

        await Assert.ThrowsAsync<InvalidException>(() => residency.Replays.StartReadAsync(1_000, isRecipient: true, Never));

        foreach (var turn in turns.Append(residency.Replays.StartReadAsync(1_000, isRecipient: false, Never)))
            (await turn).Dispose();
    });

    private static async Task DeleteAsync(SiloWorld silo, SubscriberGrain grain, int contacts)
    {
        foreach (var some in Enumerable.Range(0, contacts).Select(SiloWorld.NewContact).Chunk(100))
            await silo.ChangeAsync(grain, [.. some.Select(put => new DeleteItem { Collection = put.Collection, Name = put.Name })]);
    }

    private async Task WithFullBudgetAsync(Func<Task> call)
    {
        // These accounts ignore evictions, and are small enough to count in full.
        var others = Enumerable.Range(0, (int)(Budget / Memory.SmallBytes)).Select(_ => new MemoryBudget.Account(_ => { })).ToList();
        others.ForEach(account => Memory.EndEviction(account, Memory.SmallBytes));
        try
        {
            await call();
        }
        finally
        {
            others.ForEach(account => Memory.EndEviction(account, 0));
        }
    }

    private Residency NewResidency() => new(_silo.Capacity, () => 0, () => Pin.None, _ => Task.FromResult(false));

    private void SetLatency(TimeSpan latency)
    {
        foreach (var store in _cluster.Faults)
            store.Latency = latency;
    }

    private Task CallAsync(SubscriberGrain grain, string call) => call switch
    {
        "history" => grain.GetHistoryAsync(new HistoryRequest(), Never),
        "details" => grain.GetDetailsAsync(new DetailsRequest(Span, default, OnlyRemovals: false), Never),
        "undo" => grain.UndoAsync(new UndoRequest { Order = NewId(), Spans = [Span] }, Never),
        "undo preview" => grain.PreviewUndoAsync(new UndoRequest { Order = NewId(), Spans = [Span] }, Never),
        "restore" => grain.RestoreAsync(new RestoreRequest { Sequence = Span.First }, Never),
        "restore preview" => grain.PreviewRestoreAsync(new RestoreRequest { Sequence = Span.First }, Never),
        "revert" => grain.RevertReleaseAsync(new RevertRequest { Release = "0.9" }, Never),
        _ => grain.ReturnDeviceAsync(NewId(), new DeviceId("tablet"), Never),
    };

    private RequestId NewId() => new(_cluster.Ids.NextId());
}
