using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Vault.Reporting;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a long job prints its step and the time left, and a short one nothing. Method: jobs that the test ends, on a simulated clock.</summary>
public sealed class ProgressTextTests
{
    private readonly TestClock _clock = new();

    [Fact]
    public void Step_has_only_its_known_parts()
    {
        var progress = new WorkProgress(_clock);
        progress.Begin("Reading the keys", total: 0);
        Assert.Equal("Reading the keys.", ProgressText.Describe(progress.Current!, _clock));

        progress.Begin("Deleting packs", total: 100);
        progress.Add(10);
        _clock.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal("Deleting packs: 10 of about 100; about 45 s left.", ProgressText.Describe(progress.Current!, _clock));
    }

    [Fact]
    public async Task Long_job_prints_its_step_and_passes_on_its_failure()
    {
        using var output = new StringWriter();
        var job = new TaskCompletionSource<int>();
        var progress = new WorkProgress(_clock);
        progress.Begin("Reading the keys", total: 0);
        var following = ProgressText.FollowAsync(() => job.Task, progress, output, _clock);

        _clock.Advance(TimeSpan.FromSeconds(2));
        await Eventually.HoldsAsync("the step is printed", () => output.GetStringBuilder().Length > 0);
        job.SetException(new TimeoutException("The job's own."));

        Assert.Equal("The job's own.", (await Assert.ThrowsAsync<TimeoutException>(() => following)).Message);
        Assert.Equal("Reading the keys.", output.ToString().Trim());
    }

    [Fact]
    public async Task Short_job_prints_nothing()
    {
        using var output = new StringWriter();
        var progress = new WorkProgress(_clock);
        progress.Begin("Reading the keys", total: 0);

        Assert.Equal(7, await ProgressText.FollowAsync(() => Task.FromResult(7), progress, output, _clock));
        Assert.Empty(output.ToString());
    }
}
