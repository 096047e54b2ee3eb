using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Runtime;

/// <summary>Goal: scheduled deletions run on time, but not after a jump of the clock. Method: ask every minute on a fake clock.</summary>
public sealed class MaintenanceScheduleTests
{
    private const int RetentionMinutes = 2 * 24 * 60;

    private readonly TestClock _time = new(new DateTimeOffset(2026, 5, 4, 2, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData(null, false, 10), InlineData(25, false, 10), InlineData(23, false, 60), InlineData(1, true, 10)]
    [InlineData(8 * 24 - 1, false, 10), InlineData(40 * 24, false, RetentionMinutes), InlineData(40 * 24, true, RetentionMinutes)]
    public void First_run_after_a_start_follows_the_stored_time(int? hoursAgo, bool isInterrupted, int minutes) =>
        Assert.Equal(minutes, MinutesUntilRun(NewSchedule(), hoursAgo is { } hours ? _time.GetUtcNow().AddHours(-hours) : null, isInterrupted));

    [Fact]
    public void Run_that_stays_due_is_repeated_once_an_hour()
    {
        var schedule = NewSchedule();

        Assert.Equal((10, 60), (MinutesUntilRun(schedule, lastRun: null), MinutesUntilRun(schedule, lastRun: null)));
    }

    [Fact]
    public void Job_that_fails_for_weeks_is_still_repeated_once_an_hour()
    {
        var (schedule, lastRun) = (NewSchedule(), _time.GetUtcNow());
        MinutesUntilRun(schedule, lastRun);

        Assert.All(Enumerable.Range(0, 14 * 24), _ => Assert.Equal(60, MinutesUntilRun(schedule, lastRun)));
    }

    [Fact]
    public void Jump_of_the_clock_starts_no_run_until_the_data_from_before_has_expired()
    {
        var (schedule, lastRun) = (NewSchedule(), _time.GetUtcNow());
        Assert.Equal(24 * 60, MinutesUntilRun(schedule, lastRun));

        _time.AdjustTime(lastRun.AddYears(1));

        Assert.Equal(RetentionMinutes, MinutesUntilRun(schedule, lastRun));
    }

    [Fact]
    public void Run_by_an_operator_resumes_the_schedule()
    {
        var schedule = NewSchedule();
        Assert.False(schedule.TryBegin(_time.GetUtcNow().AddYears(-1)));

        Assert.Equal(24 * 60, MinutesUntilRun(schedule, _time.GetUtcNow()));
    }

    private MaintenanceSchedule NewSchedule() => new("job", TimeSpan.FromDays(1), TimeSpan.FromMinutes(RetentionMinutes), _time, NullLogger.Instance);

    private int MinutesUntilRun(MaintenanceSchedule schedule, DateTimeOffset? lastRun, bool isInterrupted = false)
    {
        var minutes = 0;
        for (; minutes < 10_000 && !schedule.TryBegin(lastRun, isInterrupted); minutes++)
            _time.Advance(MaintenanceSchedule.CheckInterval);
        return minutes;
    }
}
