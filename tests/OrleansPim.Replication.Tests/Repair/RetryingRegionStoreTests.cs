using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair;

public sealed class RetryingRegionStoreTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly BlobKey Key = new("heads/s");
    private static readonly byte[] Ours = Encoding.UTF8.GetBytes("ours");

    private readonly SimulatedCluster _cluster = new(3, seed: 7);
    private readonly HookedRegionStore _hooks;
    private readonly RetryingRegionStore _store;
    private int _asked;

    public RetryingRegionStoreTests()
    {
        _hooks = new HookedRegionStore(_cluster.Faults[0]);
        _store = new RetryingRegionStore(new Region(new RegionName("r0"), _hooks), NewContext());
    }

    [Fact]
    public async Task A_write_whose_answer_was_lost_is_recognised_as_our_own()
    {
        _cluster.Faults[0].LosesAnswers = true;
        var write = _store.TryWriteAsync(Key, Ours, null, Stop).AsTask();
        _cluster.Faults[0].LosesAnswers = false;

        var version = await _cluster.DriveAsync(write);

        Assert.Equal(_cluster.Stores[0].TakeSnapshot()![Key].Version, version);
    }

    [Fact]
    public async Task Another_writers_blob_is_a_lost_race_however_often_it_was_tried()
    {
        _cluster.Faults[0].DropsWrites = true;
        var write = _store.TryWriteAsync(Key, Ours, null, Stop).AsTask();
        await _cluster.Stores[0].TryWriteAsync(Key, Encoding.UTF8.GetBytes("theirs"), null, Stop);
        _cluster.Faults[0].DropsWrites = false;

        Assert.Null(await _cluster.DriveAsync(write));
        Assert.Equal("theirs", Encoding.UTF8.GetString(_cluster.Stores[0].TakeSnapshot()![Key].Content.Span));
    }

    [Theory, InlineData(RegionFailure.Denied), InlineData(RegionFailure.Missing), InlineData(RegionFailure.Full), InlineData(RegionFailure.Corrupt)]
    [InlineData(RegionFailure.Locked)]
    public async Task What_will_not_pass_is_not_tried_again(RegionFailure failure)
    {
        _hooks.BeforeRead = _ => Task.FromResult(_asked++);
        _cluster.Faults[0].Outage = failure;

        Assert.Equal(failure, (await Assert.ThrowsAsync<RegionUnavailableException>(() => _store.ReadAsync(Key, Stop).AsTask())).Reason);

        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task A_region_that_is_gone_costs_its_time_once_and_not_with_every_request()
    {
        _hooks.BeforeRead = _ => Task.FromResult(_asked++);
        _cluster.Lose(0);
        var began = _cluster.Time.GetUtcNow();
        await Assert.ThrowsAsync<RegionUnavailableException>(() => _cluster.DriveAsync(_store.ReadAsync(Key, Stop).AsTask()));
        Assert.InRange(_cluster.Time.GetUtcNow() - began, TimeSpan.Zero, 1.5 * _cluster.Options.ReplicaTimeout);

        _cluster.Time.Advance(_cluster.Options.ReplicaTimeout);
        _asked = 0;
        for (var request = 1; request <= 10; request++)
            Assert.True(_store.ReadAsync(Key, Stop).AsTask().IsFaulted);
        Assert.Equal(10, _asked);

        _cluster.Heal(0);
        Assert.Null(await _store.ReadAsync(Key, Stop));
    }

    [Fact]
    public async Task A_page_that_takes_longer_than_a_replica_may_is_waited_for_and_asked_for_once()
    {
        _hooks.BeforeList = _ =>
        {
            _asked++;
            return Task.Delay(5 * _cluster.Options.ReplicaTimeout, _cluster.Time);
        };

        var page = await _cluster.DriveAsync(_store.ListAsync(string.Empty, null, 10, Stop).AsTask());

        Assert.Single(page.Blobs);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task A_listing_of_a_store_that_answers_nothing_ends_with_the_replica_timeout()
    {
        _cluster.Faults[0].Latency = TimeSpan.FromDays(1);
        var began = _cluster.Time.GetUtcNow();
        var times = new List<TimeSpan>();
        _hooks.BeforeList = _ =>
        {
            times.Add(_cluster.Time.GetUtcNow() - began);
            return Task.CompletedTask;
        };

        var failure = await Assert.ThrowsAsync<RegionUnavailableException>(
            () => _cluster.DriveAsync(_store.ListAsync(string.Empty, null, 10, Stop).AsTask()));

        Assert.Equal(RegionFailure.TimedOut, failure.Reason);
        Assert.Equal(2, times.Count);
        Assert.InRange(times[1], _cluster.Options.ReplicaTimeout, 1.2 * _cluster.Options.ReplicaTimeout);
    }

    private RepairContext NewContext() => new(
        _cluster.Ids, _cluster.Time, _cluster.Options, new ReplicaClock(_cluster.Time, _cluster.Options.ReplicaTimeout), NullLogger.Instance);
}
