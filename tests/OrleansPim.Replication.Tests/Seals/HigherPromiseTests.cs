using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Seals;

/// <summary>Rule B5: a leader that reads a higher promise continues only under a ballot above it, and no request fails because of that.</summary>
public sealed class HigherPromiseTests
{
    private static readonly BlobKey Head = new(LedgerWorld.HeadKey);
    private readonly LedgerWorld _world = new(seed: 52);

    private SimulatedCluster Cluster => _world.Cluster;

    [Fact]
    public Task Acknowledged_entry_survives_a_failed_write_that_one_region_hides_and_shows_again() => GrainScheduler.RunAsync(async () =>
    {
        var ledger = await _world.CreateAsync();
        await _world.AppendAsync(ledger, "before");
        var old = RecordAt(0);

        // The rival's promise reaches regions 0 and 2, and its value only region 0.
        Cluster.Lose(1);
        var rival = await _world.CreateAsync();
        Cluster.Lose(2);
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => _world.DriveAsync(_world.AppendAsync(rival, "failed")));
        Cluster.Heal(1);
        Cluster.Heal(2);
        var hidden = RecordAt(0);
        Replay(0, old);

        await ledger.ConfirmAsync(CancellationToken.None);
        await _world.DriveAsync(_world.AppendAsync(ledger, "acknowledged"));
        await ledger.DisposeAsync();
        Replay(0, hidden);

        Assert.Equal(["before", "acknowledged"], (await _world.DriveAsync(_world.OpenAsync())).Committed.Contents);
    });

    [Fact]
    public Task Ledger_that_confirms_after_the_promises_of_a_rebuild_commits_without_a_failure() => GrainScheduler.RunAsync(async () =>
    {
        var ledger = await _world.CreateAsync();
        await _world.AppendAsync(ledger, "first");
        await using var rebuild = Cluster.NewRegister(LedgerWorld.HeadKey);
        await rebuild.FenceAsync(CancellationToken.None);

        await ledger.ConfirmAsync(CancellationToken.None);
        await _world.AppendAsync(ledger, "second");

        Assert.False(ledger.IsDropped);
        Assert.Equal(["first", "second"], (await _world.OpenAsync()).Committed.Contents);
    });

    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public Task Higher_promise_in_any_one_region_ends_the_leadership(int region) => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await LeadBesideHigherPromiseAsync(region);

        Assert.Equal(1, (await leader.ReadAsync(CancellationToken.None))!.Version);

        await Assert.ThrowsAsync<FencedException>(() => WriteAsync(leader));
    });

    [Fact]
    public Task Read_without_a_quorum_heeds_a_higher_promise_too() => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await LeadBesideHigherPromiseAsync(2);
        Cluster.Lose(0);
        Cluster.Lose(1);

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => leader.ReadAsync(CancellationToken.None).AsTask());

        Assert.False(leader.IsLeader);
    });

    [Fact]
    public Task Higher_promise_in_a_region_that_is_always_late_costs_one_acquisition() => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await LeadBesideHigherPromiseAsync(2);
        Cluster.Faults[2].Latency = Cluster.Options.ReplicaTimeout / 2;
        var acquisitions = 0;

        for (var round = 0; round < 4; round++)
        {
            await _world.DriveAsync(leader.ReadAsync(CancellationToken.None).AsTask());
            await _world.DriveAsync(PassAsync(Cluster.Options.ReplicaTimeout));
            if (leader.IsLeader)
                continue;
            acquisitions++;
            await _world.DriveAsync(leader.AcquireAsync(CancellationToken.None).AsTask());
        }

        Assert.Equal(1, acquisitions);
        Assert.Equal(2, await _world.DriveAsync(WriteAsync(leader)));
    });

    [Fact]
    public Task Late_response_with_a_higher_promise_lets_the_write_in_flight_finish() => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await LeadBesideHigherPromiseAsync(2);
        Cluster.Faults[2].Latency = Cluster.Options.ReplicaTimeout * 0.6;
        await _world.DriveAsync(leader.ReadAsync(CancellationToken.None).AsTask());
        Assert.True(leader.IsLeader);

        // The write takes three round trips, because the replays changed the version tokens. The late response arrives during the second.
        Cluster.Faults[0].Latency = Cluster.Faults[1].Latency = Cluster.Options.ReplicaTimeout * 0.2;

        Assert.Equal(2, await _world.DriveAsync(WriteAsync(leader)));
        Assert.False(leader.IsLeader);
    });

    // The promise is many rounds above the leader's ballot, so acquisitions that do not know it stay below it.
    private async Task<QuorumRegister> LeadBesideHigherPromiseAsync(int region)
    {
        var leader = Cluster.NewRegister(LedgerWorld.HeadKey);
        await leader.AcquireAsync(CancellationToken.None);
        await WriteAsync(leader);
        await leader.FlushAsync(Cluster.Options.ReplicaTimeout);
        var others = Enumerable.Range(0, 3).Where(other => other != region).ToDictionary(other => other, RecordAt);
        await using var rival = Cluster.NewRegister(LedgerWorld.HeadKey);
        for (var round = 0; round < 10; round++)
            await rival.AcquireAsync(CancellationToken.None);
        foreach (var (other, record) in others)
            Replay(other, record);
        return leader;
    }

    private async Task<bool> PassAsync(TimeSpan time)
    {
        await Task.Delay(time, Cluster.Time);
        return true;
    }

    private Task<long> WriteAsync(QuorumRegister register) => register.WriteAsync("value"u8.ToArray(), Cluster.Ids.NextId(), CancellationToken.None).AsTask();

    private byte[] RecordAt(int region) => Cluster.Stores[region].Peek(Head)!.Value.Content.ToArray();

    private void Replay(int region, byte[] record) => Cluster.Stores[region].Damage(Head, _ => record);
}
