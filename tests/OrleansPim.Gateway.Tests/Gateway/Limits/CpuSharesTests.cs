using OrleansPim.Contracts.Limits;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: a heavy subscriber waits only while others need a busy process. Method: requests that advance a test clock as they compute.</summary>
public sealed class CpuSharesTests
{
    private static readonly CpuPayer Ann = new("ann", CpuPayerKind.Devices), Eve = new("eve", CpuPayerKind.Devices);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TestClock _clock = new();
    private readonly CpuShares _shares;

    public CpuSharesTests() => _shares = new CpuShares(_clock, processors: 2);

    [Fact]
    public async Task Request_pays_for_its_work_but_not_for_waiting_or_for_work_that_outlives_it()
    {
        var (answer, later) = (new TaskCompletionSource(), new TaskCompletionSource());
        var background = Task.CompletedTask;
        var request = RequestAsync();
        _clock.Advance(TimeSpan.FromSeconds(10));
        answer.SetResult();
        await request;
        Assert.Equal(0.3, _shares.DebtOf(Ann), precision: 3);

        later.SetResult();
        await background;
        Assert.Equal(0.3 - CpuShares.Share, _shares.DebtOf(Ann), precision: 3);

        async Task RequestAsync()
        {
            using var use = _shares.Begin();
            use.Payer = Ann;
            background = ComputeAsync(later.Task, seconds: 1);
            await ComputeAsync(answer.Task, seconds: 0.3);
        }

        async Task ComputeAsync(Task start, double seconds)
        {
            await start;
            _clock.Advance(TimeSpan.FromSeconds(seconds));
        }
    }

    [Fact]
    public void Heavy_subscriber_never_waits_while_nobody_else_is_served()
    {
        for (var request = 0; request < 100; request++)
        {
            Assert.True(SendAsync(Eve with { Kind = CpuPayerKind.GrainCalls }).IsCompleted);
            Assert.True(SendAsync(Eve, seconds: 0.5).IsCompleted);
        }

        Assert.InRange(_shares.DebtOf(Eve), CpuShares.HeavyDebt, 2);
    }

    [Fact]
    public async Task Subscribers_that_are_all_heavy_do_not_wait_for_each_other()
    {
        _shares.Charge(Ann, TimeSpan.FromSeconds(2));
        _shares.Charge(Eve, TimeSpan.FromSeconds(2));

        Assert.True(await SendAsync(Ann with { Kind = CpuPayerKind.GrainCalls }));

        Assert.True(SendAsync(Eve).IsCompleted);
    }

    [Fact]
    public void Heavy_subscriber_never_waits_while_the_process_has_processors_to_spare()
    {
        for (var request = 0; request < 200; request++)
        {
            Assert.True(SendAsync(Ann).IsCompleted);
            Assert.True(SendAsync(Eve, seconds: 0.04).IsCompleted);
            _clock.Advance(TimeSpan.FromSeconds(0.06));
        }

        Assert.InRange(_shares.DebtOf(Eve), CpuShares.HeavyDebt, 2);
    }

    [Fact]
    public async Task Heavy_subscriber_of_a_busy_process_runs_one_request_at_a_time_and_a_long_poll_does_not_block_it()
    {
        await MakeHeavyAsync();
        var poll = new TaskCompletionSource();
        var (first, second) = (new TaskCompletionSource(), new TaskCompletionSource());
        var requests = Task.WhenAll(SendAsync(Eve, started: first, end: poll.Task), SendAsync(Eve, started: second));
        Assert.False(first.Task.IsCompleted);
        Assert.True(SendAsync(Ann).IsCompleted);
        Assert.True(SendAsync(Eve with { Kind = CpuPayerKind.Portal }).IsCompleted);

        _clock.Advance(TimeSpan.FromSeconds(0.4));
        await first.Task;
        Assert.False(second.Task.IsCompleted);
        _clock.Advance(CpuShares.LongestTurn);
        await second.Task;

        poll.SetResult();
        Assert.DoesNotContain(false, await requests);
    }

    [Fact]
    public async Task Requests_beyond_the_longest_queue_are_refused_and_the_others_start_when_the_process_is_idle()
    {
        await MakeHeavyAsync();
        var waiting = Enumerable.Range(0, CpuShares.MaximumWaiting).Select(_ => SendAsync(Eve)).ToList();

        Assert.False(await SendAsync(Eve));

        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.DoesNotContain(false, await Task.WhenAll(waiting));
    }

    private async Task MakeHeavyAsync()
    {
        await SendAsync(Eve, seconds: 2);
        await SendAsync(Ann);
    }

    private async Task<bool> SendAsync(CpuPayer payer, double seconds = 0, TaskCompletionSource? started = null, Task? end = null)
    {
        using var use = _shares.Begin();
        if (!await _shares.TryAdmitAsync(use, payer, Patience, TestContext.Current.CancellationToken))
            return false;
        started?.SetResult();
        if (seconds > 0)
            _clock.Advance(TimeSpan.FromSeconds(seconds));
        await (end ?? Task.CompletedTask);
        return true;
    }
}
