using OrleansPim.Silo.Vault;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a postponed subscriber is backed up soon, and a lasting cause adds only a few runs. Method: the wait after incomplete runs.</summary>
public sealed class VaultRetryTests
{
    [Theory, InlineData(0, 300), InlineData(1, 15), InlineData(2, 30), InlineData(5, 240), InlineData(6, 300), InlineData(100_000, 300)]
    public void The_wait_after_incomplete_runs_doubles_up_to_the_interval(int runs, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), new VaultState(CompleteAt: null) { IncompleteRuns = runs }.FindDelay(TimeSpan.FromMinutes(5)));

    [Theory, InlineData(false, 100, 200), InlineData(false, 400, 30), InlineData(true, 225, 0)]
    public void Runs_start_an_interval_apart_and_at_once_while_photos_wait(bool hasMore, int elapsed, int pause)
    {
        var state = new VaultState(CompleteAt: null) { HasMore = hasMore };

        Assert.Equal(TimeSpan.FromSeconds(pause), state.FindPause(TimeSpan.FromMinutes(5), TimeSpan.FromSeconds(elapsed)));
    }
}
