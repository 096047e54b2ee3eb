using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.AdminApi;

/// <summary>Goal: a list of processes that has just restarted does not pass for a complete one. Method: the real list, with a test clock.</summary>
public sealed class ResizeCheckTests
{
    [Theory, InlineData(3, true), InlineData(5, false)]
    public async Task Resize_waits_for_a_process_that_has_not_reported_to_a_new_list(int regions, bool isRefused)
    {
        var stop = TestContext.Current.CancellationToken;
        var time = new TestClock();
        var list = new ProcessListGrain(time, silos: null!);
        var gateway = new ProcessNote("gateway", "west", "http://west:8081", null, "0.7.0", time.GetUtcNow()) { Regions = regions };

        var check = new ResizeCheck(list, NodeRole.Silo, time).FindObstacleAsync(stop);
        await list.NoteAsync(gateway, stop);
        Assert.False(check.IsCompleted);
        time.Advance(2 * ProcessListGrain.HeartbeatInterval);
        var refusal = await check;

        Assert.Equal(isRefused, refusal is not null);
        Assert.True(refusal is null || refusal.Contains("would stop serving: the gateway at http://west:8081", StringComparison.Ordinal), refusal);
    }

    [Fact]
    public async Task Resize_is_refused_while_the_list_stays_incomplete()
    {
        var stop = TestContext.Current.CancellationToken;
        var time = new TestClock();
        var alwaysNew = new ProcessListGrain(new TestClock(), silos: null!);

        var check = new ResizeCheck(alwaysNew, NodeRole.Silo, time).FindObstacleAsync(stop);
        await time.AdvanceUntilAsync(ProcessListGrain.HeartbeatInterval, "the check ends", () => check.IsCompleted);

        Assert.StartsWith("The list of processes is incomplete", await check, StringComparison.Ordinal);
    }
}
