using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Leading;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Register.Leading;

/// <summary>Goal: a busy leader's pauses become long enough for any rebuild, and cost little. Method: writes on a fake clock.</summary>
public sealed class LeaderPausesTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);

    private readonly TestClock _time = new();
    private readonly LeaderPauses _pauses;

    public LeaderPausesTests() => _pauses = new LeaderPauses(new ReplicaClock(_time, TimeSpan.FromSeconds(2)));

    [Fact]
    public Task Pauses_double_up_to_a_second_and_take_about_three_percent_of_the_time() => GrainScheduler.RunAsync(async () =>
    {
        var pauses = await WriteAsync(seconds: 200, roundTrip: 5, idle: 0);

        Assert.Equal([31, 62, 125, 250, 500, 1000, 1000, 1000, 1000, 1000], pauses);
    });

    [Fact]
    public Task Pause_lasts_four_round_trips_to_distant_regions_but_at_most_a_second() => GrainScheduler.RunAsync(async () =>
    {
        Assert.Equal([600], await WriteAsync(seconds: 2, roundTrip: 150, idle: 0));
        Assert.Equal([1000], await WriteAsync(seconds: 4, roundTrip: 900, idle: 0));
    });

    [Fact]
    public Task Time_between_writes_counts_as_part_of_a_pause() => GrainScheduler.RunAsync(async () =>
        Assert.Equal([50, 300, 800], await WriteAsync(seconds: 70, roundTrip: 5, idle: 200)));

    [Fact]
    public Task Leader_that_is_idle_for_a_second_between_writes_never_pauses() => GrainScheduler.RunAsync(async () =>
        Assert.Empty(await WriteAsync(seconds: 200, roundTrip: 900, idle: 1000)));

    // Returns the lengths of the pauses. All times except the total are in milliseconds.
    private async Task<List<int>> WriteAsync(int seconds, int roundTrip, int idle)
    {
        var pauses = new List<int>();
        for (var start = _time.GetTimestamp(); _time.GetElapsedTime(start).TotalSeconds < seconds;)
        {
            var pause = _pauses.PauseIfDueAsync(CancellationToken.None);
            var length = 0;
            for (; !pause.IsCompleted; length++)
            {
                _time.Advance(Step);
                await Task.Yield();
            }

            await pause;
            if (length > 0)
                pauses.Add(length);
            var began = _time.GetTimestamp();
            _time.Advance(roundTrip * Step);
            _pauses.NoteWrite(began);
            _time.Advance(idle * Step);
        }

        return pauses;
    }
}
