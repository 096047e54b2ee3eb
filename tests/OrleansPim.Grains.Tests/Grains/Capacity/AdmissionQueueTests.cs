using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Capacity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: writes go before polls before background work, and overflow is refused at once. Method: a full queue on a fake clock.</summary>
public sealed class AdmissionQueueTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 43);

    [Fact]
    public void Writes_go_before_reads_before_background_work_unless_a_write_waits_for_that()
    {
        var queue = new AdmissionQueue(1, _cluster.Time);
        var running = queue.TryEnter(OpenPriority.Background, 1)!;
        OpenPriority[] priorities = [OpenPriority.Background, OpenPriority.Read, OpenPriority.Write, OpenPriority.Read, OpenPriority.Background];
        var tickets = priorities.Select(priority => queue.TryEnter(priority, 1)!).ToList();
        queue.Promote(tickets[4], OpenPriority.Write);

        var order = new List<int>();
        while (queue.Length > 0)
        {
            queue.Leave(running);
            running = tickets.Single(ticket => ticket.Admitted.Task.IsCompleted && !order.Contains(tickets.IndexOf(ticket)));
            order.Add(tickets.IndexOf(running));
        }

        Assert.Equal([2, 4, 1, 3, 0], order);
    }

    [Theory, InlineData(0, 1 + AdmissionQueue.MaximumLength), InlineData(100, 17), InlineData(4_000, 1 + AdmissionQueue.GuaranteedBacklog)]
    public void Backlog_is_bounded_by_the_predicted_wait_and_polls_leave_room_for_writes(int milliseconds, int accepted)
    {
        var queue = new AdmissionQueue(1, _cluster.Time);
        var first = queue.TryEnter(OpenPriority.Read, 1)!;
        _cluster.Time.Advance(TimeSpan.FromMilliseconds(milliseconds * 0.99));
        queue.Leave(first);

        Assert.Equal(accepted, Enumerable.Range(0, 2_000).Count(_ => queue.TryEnter(OpenPriority.Read, 1) is not null));
        Assert.Null(queue.TryEnter(OpenPriority.Background, 1));
        Assert.NotNull(queue.TryEnter(OpenPriority.Write, 1));
    }

    [Fact]
    public async Task Work_that_waited_too_long_is_refused_and_gives_up_its_place()
    {
        var queue = new AdmissionQueue(1, _cluster.Time);
        queue.TryEnter(OpenPriority.Write, 1);
        var waiting = queue.TryEnter(OpenPriority.Background, 1)!;

        var wait = queue.WaitAsync(waiting).AsTask();
        _cluster.Time.Advance(AdmissionQueue.Timeout);

        Assert.False(await wait);
        queue.Leave(waiting);
        Assert.Equal(0, queue.Length);
    }

    [Fact]
    public Task Overloaded_silo_refuses_without_reading_a_region_and_spreads_the_retries() => GrainScheduler.RunAsync(async () =>
    {
        var silo = new SiloWorld(_cluster);
        var (password, _) = await silo.FillAsync();
        var tickets = Enumerable.Range(0, 2_000).Select(_ => silo.Capacity.Queue.TryEnter(OpenPriority.Write, 1)).OfType<AdmissionQueue.Ticket>().ToList();
        var (grain, reads, waits) = (silo.Activate(), silo.Reads, new HashSet<double>());

        for (var poll = 0; poll < 50; poll++)
            waits.Add((await Assert.ThrowsAsync<UnavailableException>(() => grain.AuthenticateAsync(password, CancellationToken.None))).RetryAfter!.Value.TotalSeconds);
        await Assert.ThrowsAsync<UnavailableException>(() => SiloWorld.PutAsync(grain, _cluster.Ids.NextId(), StateWorld.NewContact("new")));

        Assert.Equal(reads, silo.Reads);
        Assert.InRange(waits.Count, 10, 50);
        Assert.All(waits, wait => Assert.InRange(wait, SiloCapacity.ShortestRetry, SiloCapacity.LongestRetry));
        Assert.Equal((50, 1), (silo.Meters.Read("pim.overload_refusals", "priority=read"), silo.Meters.Read("pim.overload_refusals", "priority=write")));
        tickets.ForEach(silo.Capacity.Queue.Leave);
        Assert.NotNull((await grain.AuthenticateAsync(password, CancellationToken.None)).Device);
    });
}
