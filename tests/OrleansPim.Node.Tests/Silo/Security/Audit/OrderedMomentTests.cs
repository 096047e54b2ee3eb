using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Tests.Silo.Security.Audit;

/// <summary>Goal: nobody's data goes back to another time than the operator meant. Method: times as people type them.</summary>
public sealed class OrderedMomentTests
{
    private static readonly StoppedClock Clock = new();
    private static readonly TimeZoneInfo Berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    [Theory]
    [InlineData("2026-03-01T12:00:00Z")]
    [InlineData("2026-03-01 12:00:00Z")]
    [InlineData("2026-03-01T13:00+01:00")]
    [InlineData("2026-03-01 12:00")]
    public void Time_with_the_year_first_is_read_as_UTC_unless_it_says_otherwise(string text) =>
        Assert.Equal(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero), OrderedMoment.ReadTime(text, Clock));

    [Theory]
    [InlineData("2026-12-01 08:00", "2026-12-01T08:00:00+01:00")]
    [InlineData("2026-07-01T08:00:30", "2026-07-01T08:00:30+02:00")]
    [InlineData("2026-07-01 8:00", "2026-07-01T08:00:00+02:00")]
    [InlineData("2026-07-01T08:00:30Z", "2026-07-01T08:00:30+00:00")]
    [InlineData("2026-07-01T08:00:30-05:00", "2026-07-01T08:00:30-05:00")]
    public void A_time_without_an_offset_gets_that_of_its_place(string typed, string meant) =>
        Assert.Equal(DateTimeOffset.Parse(meant, System.Globalization.CultureInfo.InvariantCulture), RestoreTime.Read(typed, Berlin));

    [Theory]
    [InlineData("11/12/2026")]
    [InlineData("11.12.2026")]
    [InlineData("12.5")]
    [InlineData("1,234")]
    [InlineData("Dec 5")]
    [InlineData("")]
    [InlineData("2026-12-21 09:06")]
    public void Time_that_people_read_differently_or_that_has_not_come_is_refused(string text) =>
        Assert.Throws<InvalidException>(() => OrderedMoment.ReadTime(text, Clock));

    [Fact]
    public void A_clock_may_be_a_little_ahead() => Assert.Equal(Clock.GetUtcNow().AddMinutes(5), OrderedMoment.ReadTime("2026-12-21 09:05", Clock));

    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2026, 12, 21, 9, 0, 0, TimeSpan.Zero);
    }
}
