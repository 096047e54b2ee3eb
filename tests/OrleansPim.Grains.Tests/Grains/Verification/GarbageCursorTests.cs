using System.Text;
using OrleansPim.Grains.Verification;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Verification;

/// <summary>Goal: the cursor saves work, and never hides a subscriber. Method: interrupt runs, fail subscribers, and damage the register.</summary>
public sealed class GarbageCursorTests
{
    private const long Limit = 1_000;
    private static readonly DateTimeOffset Monday = new(2026, 5, 4, 2, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Tuesday = Monday.AddDays(1);
    private static readonly CancellationToken Stop = CancellationToken.None;

    private static readonly GarbageCursor Done = Begin(new GarbageCursor(), Monday).Advance(end: null, [], []);

    [Fact]
    public void Interrupted_run_is_resumed_and_the_next_one_covers_the_time_since_it_began()
    {
        var interrupted = Begin(Done, Tuesday).Advance("m", [], []);

        var resumed = Begin(interrupted, Tuesday.AddDays(3));

        Assert.Equal(("m", Monday, Tuesday), (resumed.After, resumed.Since, resumed.Started));
        Assert.Equal(Tuesday, Begin(resumed.Advance(end: null, [], []), Tuesday.AddDays(4)).Ask("ann").Since);
    }

    [Fact]
    public void Run_is_a_success_once_it_is_complete_unless_a_subscriber_fails_again()
    {
        var failedOnce = Begin(Done, Tuesday).Record(["ann"], []).Advance(end: null, ["ann"], []);
        var failedAgain = Begin(failedOnce, Tuesday.AddDays(1)).Record(["ann"], []).Advance("m", ["ann"], []).Record([], []).Advance(end: null, [], []);
        var healed = Begin(failedAgain, Tuesday.AddDays(2)).Record([], []).Advance(end: null, [], []);

        Assert.Null(Begin(new GarbageCursor(), Monday).Advance("m", [], []).LastSuccess);
        Assert.Equal([Tuesday, Tuesday, Tuesday.AddDays(2)], [failedOnce.LastSuccess, failedAgain.LastSuccess, healed.LastSuccess]);
    }

    [Fact]
    public void Success_of_an_older_version_counts_also_during_a_full_run() =>
        Assert.Equal(Monday, (Done with { Succeeded = null }).Continue(after: null, examinesAll: true, Limit, Tuesday).Run.LastSuccess);

    [Fact]
    public void Erasure_becomes_overdue_without_a_further_run_and_stays_so_until_a_complete_run_finds_it_done()
    {
        var seen = Begin(Done, Tuesday).Record([], [null, Tuesday, Monday]).Advance("m", [], []).Record([], []).Advance(end: null, [], []);
        var late = Monday.AddDays(36);
        var next = Begin(seen, late).Record([], []);

        Assert.Equal((false, true), (seen.IsErasureOverdue(Monday.AddDays(35)), seen.IsErasureOverdue(late)));
        Assert.Equal((true, false), (next.Advance("m", [], []).IsErasureOverdue(late), next.Advance(end: null, [], []).IsErasureOverdue(late)));
    }

    [Theory, InlineData(true, Limit), InlineData(false, Limit - 1)]
    public void Full_run_or_lower_limit_begins_again_with_every_subscriber_due(bool examinesAll, long limit)
    {
        var (run, isStored) = Begin(Done, Tuesday).Advance("m", [], []).Continue(after: null, examinesAll, limit, Tuesday);

        Assert.Equal((null, null, true), (run.After, run.Ask("ann").Since, isStored));
    }

    [Fact]
    public void Page_that_does_not_follow_the_cursor_is_not_stored()
    {
        var (run, isStored) = Begin(Done, Tuesday).Advance("m", [], []).Continue("x", examinesAll: false, Limit, Tuesday);

        Assert.Equal(("x", false), (run.After, isStored));
    }

    [Fact]
    public void Failed_subscriber_stays_due_until_its_page_succeeds()
    {
        var run = Begin(Begin(Done, Tuesday).Advance("m", ["ann"], ["bob"]).Advance(end: null, ["zoe"], []), Tuesday.AddDays(1));

        Assert.Equal((null, null, Tuesday, true), (run.Ask("ann").Since, run.Ask("zoe").Since, run.Ask("bob").Since, run.Ask("bob").IsNearLimit));
        Assert.Equal(["zoe"], run.Advance("m", [], []).Unfinished);
    }

    [Fact]
    public void More_failures_than_the_list_holds_make_the_next_run_cover_the_same_time()
    {
        var failed = Enumerable.Range(0, GarbageCursor.MaximumListed + 1).Select(number => $"a{number}");

        var cursor = Begin(Done, Tuesday).Advance("m", failed, []).Advance(end: null, [], []);

        Assert.Equal((Monday, GarbageCursor.MaximumListed), (cursor.Since, cursor.Unfinished.Count));
    }

    [Fact]
    public void New_failures_do_not_displace_a_subscriber_whose_work_is_older_than_the_last_complete_run()
    {
        var failed = Enumerable.Range(0, GarbageCursor.MaximumListed).Select(number => $"a{number}").Append("zoe");
        var earlier = Begin(Done, Tuesday).Advance(end: null, ["zoe"], []);

        var cursor = Begin(earlier, Tuesday.AddDays(1)).Advance(end: null, failed, []);

        Assert.Null(cursor.Ask("zoe").Since);
    }

    [Theory]
    [InlineData("rubbish")]
    [InlineData("null")]
    [InlineData("""{"Since":"9999-01-01T00:00:00Z","Started":"9999-01-01T00:00:00Z"}""")]
    [InlineData("""{"Since":"9999-01-01T00:00:00Z","Started":"1990-01-01T00:00:00Z"}""")]
    [InlineData("""{"Since":"1990-01-01T00:00:00Z","Started":"1990-01-01T00:00:00Z","After":"../"}""")]
    [InlineData("""{"Since":"1990-01-01T00:00:00Z","Started":"1990-01-01T00:00:00Z","Unfinished":null}""")]
    public Task Implausible_cursor_makes_every_subscriber_due(string stored) => GrainScheduler.RunAsync(async () =>
    {
        var settings = new SubscriberWorld(new SimulatedCluster(3, seed: 43)).Ledger.Settings;
        await using var register = settings.NewRegister(GarbageCursorStore.Name);
        await register.AcquireAsync(Stop);
        await register.WriteAsync(Encoding.UTF8.GetBytes(stored), settings.Ids.NextId(), Stop);

        var (cursor, _) = await new GarbageCursorStore(settings).ReadAsync(Stop);

        Assert.Equal((null, null), (cursor.Since, cursor.After));
    });

    [Fact]
    public Task Cursor_that_is_damaged_everywhere_is_replaced_and_a_stale_run_does_not_overwrite_it() => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 43);
        var store = new GarbageCursorStore(new SubscriberWorld(cluster).Ledger.Settings);
        var run = Begin(new GarbageCursor(), cluster.Time.GetUtcNow());
        await cluster.DriveAsync(store.WriteAsync(run.Advance("a", [], []), version: 0, Stop));
        var key = GarbageCursorStore.Name.Key;
        foreach (var region in cluster.Stores)
            await region.TryWriteAsync(key, "rubbish"u8.ToArray(), region.Peek(key)!.Value.Version, Stop);

        var (lost, version) = await cluster.DriveAsync(store.ReadAsync(Stop));
        await cluster.DriveAsync(store.WriteAsync(run.Advance("b", [], []), version, Stop));
        await cluster.DriveAsync(store.WriteAsync(run.Advance("c", [], []), version: 0, Stop));

        Assert.Null(lost.After);
        Assert.Equal("b", (await cluster.DriveAsync(store.ReadAsync(Stop))).Cursor.After);
    });

    private static GarbageCursor Begin(GarbageCursor cursor, DateTimeOffset now) => cursor.Continue(after: null, examinesAll: false, Limit, now).Run;
}
