using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Silo.Rollouts.RolloutPlanTests;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a wrong snapshot or digest stops the rollout if the new version wrote it. Method: the real judge, and a faulty writer's heads.</summary>
public sealed class SnapshotStopTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly JudgeWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(New, 0, true)]
    [InlineData(New, -1, false)]
    [InlineData(Old, 0, false)]
    public Task Judge_finds_a_wrong_snapshot_although_the_response_is_right(string writer, int hours, bool stops) => GrainScheduler.RunAsync(async () =>
    {
        await CompareAfterAsync(async (blobs, head, state) =>
        {
            var (contacts, time) = (state.FindCollection(CollectionId.Contacts)!, _world.Cluster.Time.GetUtcNow().AddHours(hours));
            var wrong = state.With(contacts with { Items = contacts.Items.Bury("a", 1).ForgetTombstones(1) });
            var reference = (await SnapshotWriter.WriteAsync(blobs, wrong, head.Chain, time, Stop)).Reference;
            reference.Digest = head.Digest!.Value.ToStored();
            return head.With(reference).With([], writer, digest: head.Digest);
        });

        AssertStop(stops, "snapshot");
    });

    [Theory]
    [InlineData(New, true)]
    [InlineData(Old, false)]
    public Task Judge_finds_a_digest_with_which_the_old_version_would_hold_the_subscriber(string writer, bool stops) => GrainScheduler.RunAsync(async () =>
    {
        await CompareAfterAsync((_, head, _) => Task.FromResult(head.With([], writer, digest: new LedgerDigest(1, 2))));

        AssertStop(stops, "cannot load");
    });

    [Theory]
    [InlineData(New, true)]
    [InlineData(Old, false)]
    public async Task Silo_that_discards_its_own_snapshot_stops_the_rollout_of_its_version_even_after_an_outage(string version, bool stops)
    {
        await _world.StartAsync();
        var ledgers = new SubscriberWorld(_world.Cluster, release: version).Ledger.Settings;
        var watch = new OwnCheckWatch(ledgers, _world.Watch, _world.Store, NullLogger<OwnCheckWatch>.Instance);
        ledgers.DiscardedSnapshots.Writer.TryWrite(Ann);
        _world.Cluster.Lose(0);
        _world.Cluster.Lose(1);
        var failure = await Record.ExceptionAsync(() => _world.Cluster.DriveAsync(watch.RunAsync(Stop)));
        _world.Cluster.Heal(1);
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(30));

        await _world.Cluster.DriveAsync(watch.RunAsync(Stop));
        await _world.Cluster.DriveAsync(_world.Watch.RefreshAsync(Stop));

        Assert.Equal(stops, failure is not null && watch.IsExpected(failure));
        AssertStop(stops, "discarded");
    }

    public void Dispose() => _world.Dispose();

    private void AssertStop(bool stops, string reason)
    {
        var report = _world.Watch.Report();
        Assert.Equal(stops ? (RolloutState.Stopped, "ann") : (RolloutState.Running, ""), (report.State, string.Concat(report.Affected)));
        Assert.Equal(stops, report.Describe().Contains(reason, StringComparison.Ordinal));
    }

    private async Task CompareAfterAsync(Func<LedgerBlobs, LedgerHead, SubscriberState, Task<LedgerHead>> change)
    {
        await _world.StartAsync();
        var (silo, list) = (new SubscriberWorld(_world.Cluster), new ListRequest { Collection = CollectionId.Contacts });
        await silo.ProvisionAsync();
        await silo.ChangeAsync(StateWorld.NewContact("a"));
        var state = await silo.InspectAsync();
        await using var register = silo.Ledger.Settings.NewRegister(new LedgerKeys(Ann).Head);
        var head = await change(silo.Ledger.Blobs, LedgerHead.Read(Ann, (await register.AcquireAsync(Stop))!.Payload), state);
        await register.WriteAsync(head.Write(), _world.Cluster.Ids.NextId(), Stop);

        await _world.Cluster.DriveAsync(_world.Judge.CompareAsync([ReadSample.Of("ann", list, null, StateReads.List(state, list))!], Stop));
    }
}
