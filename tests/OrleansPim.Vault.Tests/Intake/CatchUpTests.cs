using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reporting;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>
/// Goal: new changes do not wait while all ledgers are examined after a start or a pruning, and no ledger is skipped.
/// Method: each run has time for only one ledger that is not known to have changed. Eve is the last in every listing.
/// </summary>
public sealed class CatchUpTests : IDisposable
{
    private static readonly BacklogPace NoTime = new(TimeSpan.Zero, TimeSpan.Zero);

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VaultedSubscriber Eve => _aged.Subscribers["eve"];

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task After_a_restart_a_new_change_overtakes_the_ledgers_that_are_still_to_be_examined() => LiveAsync(async () =>
    {
        _aged.Kept.Reopen();
        var first = await RunAsync();
        await Eve.ChangeAsync("after the restart");

        var second = await RunAsync();

        Assert.Equal((2, true, false, null), (first.Unexamined, first.HasMore, first.IsComplete, first.CompleteAt));
        Assert.True(await IsBackedUpAsync(Eve));
        Assert.Equal((true, second.StartedAt), (second.IsComplete, second.CompleteAt));
    });

    [Fact]
    public Task The_count_and_the_start_of_a_catch_up_last_through_all_its_runs() => LiveAsync(async () =>
    {
        _aged.Kept.Reopen();
        var steps = new List<IReadOnlyList<WorkStep>>();
        for (var run = 0; run < 3; run++)
        {
            await RunAsync();
            steps.Add(await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Progress.Steps)));
        }

        var first = Assert.Single(steps[0]);
        Assert.Equal((1, 3), (first.Done, first.Total));
        Assert.Equal([first with { Done = 2 }], steps[1]);
        Assert.Empty(steps[2]);
    });

    [Fact]
    public Task A_pruning_reports_each_of_its_passes() => LiveAsync(async () =>
    {
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        var steps = new List<WorkStep?>();
        VaultPruner? pruner = null;
        var vault = new WatchedVault(_aged.Vault.Store) { BeforeRead = RecordAsync, BeforeDelete = RecordAsync };
        pruner = new VaultPruner(vault, _aged.Cluster.Time, TimeSpan.FromDays(366));

        var result = await pruner.RunAsync(isDryRun: false, Stop);

        Assert.Contains(steps, step => step is { Label: "Reading the newest packs", Total: > 1 });
        foreach (var pass in (string[])["Pass 2", "Pass 3"])
            Assert.Contains(steps, step => step is { Total: 3, Done: > 0 } && step.Label.StartsWith(pass, StringComparison.Ordinal));
        Assert.Contains(steps, step => step is { Total: 3 } && step.Label.StartsWith("Pass 1", StringComparison.Ordinal));
        Assert.Equal(("Deleting packs", result.Packs), (pruner.Activity.Current!.Label, pruner.Activity.Current.Done));

        Task RecordAsync(string name)
        {
            lock (steps)
                steps.Add(pruner?.Activity.Current);
            return Task.CompletedTask;
        }
    });

    [Fact]
    public Task A_change_from_before_a_restart_is_backed_up_before_any_run_counts_as_complete() => LiveAsync(async () =>
    {
        await Eve.ChangeAsync("before the restart");
        _aged.Kept.Reopen();

        foreach (var left in (int[])[2, 1])
        {
            var run = await RunAsync();

            Assert.Equal((left, null), (run.Unexamined, run.CompleteAt));
            Assert.False(await IsBackedUpAsync(Eve));
            Assert.True(await _aged.Kept.AskAsync(writer => Task.FromResult(writer.IsChecking)));
        }

        Assert.True((await RunAsync()).IsComplete);
        Assert.True(await IsBackedUpAsync(Eve));
        Assert.Equal(0, (await RunAsync()).Changed);
    });

    [Fact]
    public Task A_change_from_just_before_a_pruning_goes_first() => LiveAsync(async () =>
    {
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        var completeAt = (await RunAsync()).CompleteAt;
        await Eve.ChangeAsync("before the pruning");
        await _aged.PruneAsync();

        var first = await _aged.Kept.AskAsync(writer => RunAsync(writer, photos: NoTime));

        Assert.Equal((3, 1, completeAt), (first.Changed, first.Unexamined, first.CompleteAt));
        Assert.True(await IsBackedUpAsync(Eve));
    });

    [Fact]
    public Task An_unreadable_ledger_does_not_use_up_the_time_of_the_others() => LiveAsync(async () =>
    {
        await Eve.ChangeAsync("before the restart");
        _aged.Kept.Reopen();
        await _aged.Cluster.DriveAsync(_aged.Ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        foreach (var store in _aged.Cluster.Faults)
            store.FailsRead = key => key.Value == $"{LedgerKeys.HeadPrefix}ann";

        VaultRun[] runs = [await RunAsync(), await RunAsync(), await RunAsync()];

        Assert.Equal([2, 1, 0], runs.Select(run => run.Unexamined));
        Assert.All(runs, run => Assert.Equal(["ann"], run.Postponed.Keys));
        Assert.True(await IsBackedUpAsync(Eve));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task The_reported_time_waits_for_ledgers_that_are_unexamined_or_unreadable(bool isUnreadable) => LiveAsync(async () =>
    {
        var before = (await _aged.Vault.AuditAsync()).Time!.AsOf;
        _aged.Kept.Reopen();
        await _aged.Cluster.DriveAsync(Eve.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        foreach (var store in _aged.Cluster.Faults)
            store.FailsRead = key => isUnreadable && key.Value == $"{LedgerKeys.HeadPrefix}eve";
        var isUnchanged = new List<bool>();
        await RunAsync();

        for (var run = 0; run < 3; run++)
        {
            await _aged.Ann.ChangeAsync($"friend{run}");
            await RunAsync();
            isUnchanged.Add((await _aged.Vault.AuditAsync()).Time!.AsOf == before);
        }

        Assert.Equal([true, isUnreadable, isUnreadable], isUnchanged);
    });

    [Fact]
    public Task The_end_of_a_catch_up_without_changes_is_recorded_once() => LiveAsync(async () =>
    {
        _aged.Kept.Reopen();
        await RunAsync();
        await _aged.Ann.ChangeAsync("during the catch-up");
        var last = await RunAsync();
        while (!last.IsComplete)
            last = await RunAsync();

        var idle = await RunAsync();

        var time = (await _aged.Vault.AuditAsync()).Time!;
        Assert.Equal((last.StartedAt, null, 0), (time.AsOf, time.Warning, idle.Packs));
        Assert.Empty((await _aged.Vault.ReadIndexAsync()).Packs[^1].Footer.Pieces);
        await _aged.PassAsync(days: 2);
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        await _aged.PruneAsync();
        Assert.Empty((await _aged.Vault.AuditAsync()).Gaps);
        var restored = await new RestoredRegions(_aged.Vault.Store).RunAsync();
        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await restored.ReadContentsAsync());
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task An_outage_ends_the_catch_up_and_leaves_most_ledgers_to_later_runs(bool checksContent) => LiveAsync(async () =>
    {
        foreach (var number in Enumerable.Range(0, 300))
            await _aged.Cluster.DriveAsync(new VaultedSubscriber(_aged.Cluster, _aged.Vault.Store, $"k{number}").World.ProvisionAsync());
        await _aged.Kept.RunAsync();
        if (checksContent)
            await LosePackAsync();
        _aged.Kept.Reopen();
        foreach (var store in _aged.Cluster.Faults)
            store.FailsRead = key => key.Value.StartsWith(LedgerKeys.HeadPrefix, StringComparison.Ordinal);

        var failed = await _aged.Kept.AskAsync(writer => writer.RunAsync(new Dictionary<string, byte[]>(), Stop));
        foreach (var store in _aged.Cluster.Faults)
            store.FailsRead = null;
        var next = await RunAsync();

        // The next run waits, as it does after any postponement.
        Assert.Equal((256, 47, false), (failed.Postponed.Count, failed.Unexamined, failed.HasMore));
        Assert.Equal(checksContent ? 303 : 0, failed.Unchecked);
        Assert.Empty(next.Postponed);
        Assert.True(checksContent || next.Unexamined == 46);
    });

    [Fact]
    public Task Closing_the_gaps_of_a_lost_pack_does_not_rebuild_the_index_in_each_run() => LiveAsync(async () =>
    {
        await LosePackAsync();

        var indexes = new HashSet<VaultIndex>();
        for (var run = 0; run < 10; run++)
        {
            await RunAsync();
            indexes.Add(await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Index)));
        }

        Assert.Equal(2, indexes.Count);
        Assert.True((await RunAsync()).IsComplete);
    });

    [Fact]
    public Task A_stop_ends_the_catch_up_that_closes_gaps() => LiveAsync(async () =>
    {
        await LosePackAsync();

        var (run, isExact) = await _aged.Kept.AskAsync(async writer =>
        {
            writer.CatchUp = NoTime with { Pause = new CancellationToken(canceled: true) };
            return (await writer.RunAsync(new Dictionary<string, byte[]>(), Stop), writer.Index.Tips.IsExact);
        });

        Assert.Equal((1, false), (run.Unexamined, isExact));
    });

    [Fact]
    public Task After_the_rebuild_of_a_region_only_the_changed_ledger_is_urgent() => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 42, isFormed: false);
        var supervisor = new RegionSupervisor(cluster.Regions, cluster.Ids, cluster.Time, cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        await cluster.DriveAsync(supervisor.FormAsync(Stop));
        List<SubscriberWorld> all = [.. Enumerable.Range(0, 20).Select(number => new SubscriberWorld(cluster, id: $"k{number}"))];
        foreach (var subscriber in all)
        {
            await cluster.DriveAsync(subscriber.ProvisionAsync());
            await cluster.DriveAsync(subscriber.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        }

        var watch = new HeadWatch();
        foreach (var change in await watch.FindAsync(all[0].Ledger.Settings, Stop))
            watch.Take(change.Ledger);

        cluster.Wipe(0);
        for (var turn = 0; turn < 3; turn++)
        {
            await cluster.DriveAsync(supervisor.InspectAsync(Stop));
            await cluster.DriveAsync(supervisor.WaitForRebuildAsync());
        }

        await cluster.DriveAsync(all[7].ChangeAsync(StateWorld.NewContact("new", body: "new")));
        var changes = await watch.FindAsync(all[0].Ledger.Settings, Stop);

        Assert.Equal((true, all.Count), (cluster.Regions.AllVote, changes.Count));
        Assert.Equal(["k7"], changes.Where(change => change.IsUrgent).Select(change => change.Ledger.Value));
    });

    [Fact]
    public void The_catch_up_gets_as_much_time_as_a_slow_listing_took()
    {
        var time = _aged.Cluster.Time;
        var runStartedAt = time.GetTimestamp();
        time.Advance(TimeSpan.FromMinutes(10));
        var isTimeUp = BacklogPace.ForCatchUp(TimeSpan.FromMinutes(5)).Start(time, runStartedAt);

        time.Advance(TimeSpan.FromMinutes(9));
        Assert.False(isTimeUp());
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(isTimeUp());
    }

    private static Task<VaultRun> RunAsync(VaultWriter writer, BacklogPace photos)
    {
        writer.CatchUp = NoTime;
        writer.Photos = photos;
        return writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
    }

    private Task LiveAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        foreach (var subscriber in _aged.Subscribers.Values)
            await _aged.Cluster.DriveAsync(subscriber.World.ProvisionAsync());
        await _aged.PassAsync(days: 1);
        await test();
    });

    private Task<VaultRun> RunAsync()
    {
        _aged.Cluster.Time.Advance(TimeSpan.FromMinutes(5));
        return _aged.Kept.AskAsync(writer => RunAsync(writer, BacklogPace.Unlimited));
    }

    private async Task LosePackAsync()
    {
        await _aged.PassAsync(days: 1);
        var lost = _aged.FilesIn(PackName.Folder)[^1];
        for (var round = 0; round < 6; round++)
        {
            foreach (var subscriber in _aged.Subscribers.Values)
                await subscriber.ChangeManyTimesAsync(40);
            await _aged.Kept.RunAsync();
        }

        foreach (var file in _aged.FilesIn(Checkpoint.Folder).Append(lost))
            File.Delete(file);
        _aged.Kept.Reopen();
    }

    private async Task<bool> IsBackedUpAsync(VaultedSubscriber subscriber)
    {
        var history = await _aged.Vault.ReadHistoryAsync(subscriber.World.Ledger.Blobs.Keys.Id.Value);
        var state = await subscriber.ReadAsync();
        return history.Tip.Sequence == state.Sequence;
    }
}
