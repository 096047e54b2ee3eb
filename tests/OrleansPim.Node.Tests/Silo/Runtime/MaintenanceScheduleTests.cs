using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Runtime;

/// <summary>Goal: scheduled deletions run on time, but not at once after a jump of the clock. Method: ask every minute on a fake clock.</summary>
public sealed class MaintenanceScheduleTests
{
    private readonly TestClock _time = new(new DateTimeOffset(2026, 5, 4, 2, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData(null, false, 10), InlineData(25, false, 10), InlineData(23, false, 60), InlineData(1, true, 10)]
    [InlineData(8 * 24 - 1, false, 10), InlineData(40 * 24, false, 360), InlineData(40 * 24, true, 360)]
    public void First_run_after_a_start_follows_the_stored_time(int? hoursAgo, bool isInterrupted, int minutes) =>
        Assert.Equal(minutes, MinutesUntilRun(NewSchedule(), hoursAgo is { } hours ? _time.GetUtcNow().AddHours(-hours) : null, isInterrupted));

    [Fact]
    public void Run_that_stays_due_is_repeated_once_an_hour()
    {
        var schedule = NewSchedule();

        Assert.Equal((10, 60), (MinutesUntilRun(schedule, lastRun: null), MinutesUntilRun(schedule, lastRun: null)));
    }

    [Fact]
    public void Jump_of_the_clock_in_a_running_node_starts_no_run_for_six_hours()
    {
        var schedule = NewSchedule();
        Assert.Equal(24 * 60, MinutesUntilRun(schedule, _time.GetUtcNow()));

        Assert.Equal(360, MinutesUntilRun(schedule, _time.GetUtcNow().AddYears(-1)));
    }

    private MaintenanceSchedule NewSchedule() => new("job", TimeSpan.FromDays(1), _time, NullLogger.Instance);

    private int MinutesUntilRun(MaintenanceSchedule schedule, DateTimeOffset? lastRun, bool isInterrupted = false)
    {
        var minutes = 0;
        for (; minutes < 10_000 && !schedule.TryBegin(lastRun, isInterrupted); minutes++)
            _time.Advance(MaintenanceSchedule.CheckInterval);
        return minutes;
    }
}
