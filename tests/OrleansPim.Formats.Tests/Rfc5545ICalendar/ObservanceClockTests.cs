using System.Diagnostics;
using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Tests.Formats.Rfc5545ICalendar;

/// <summary>Goal: no zone definition makes the conversion of many dates expensive. Method: definitions with very many onsets.</summary>
public sealed class ObservanceClockTests
{
    [Fact]
    public void Conversion_does_not_scan_the_onsets_of_a_zone_that_changes_every_minute()
    {
        var clock = ClockOf("RRULE:FREQ=MINUTELY", new StepBudget(10 * StepBudget.ForObject));
        var (local, watch, count) = (new DateTime(2031, 6, 1), Stopwatch.StartNew(), 0);

        // These conversions take milliseconds with a search, and minutes with a scan.
        for (; count < 200_000 && watch.Elapsed < TimeSpan.FromSeconds(20); count++)
            clock.ToUtc(local);

        Assert.Equal((200_000, local.AddHours(-2)), (count, clock.ToUtc(local)));
    }

    [Fact]
    public void Listed_onsets_cost_steps_for_every_year()
    {
        var budget = new StepBudget(StepBudget.ForObject);
        var clock = ClockOf($"RDATE:{string.Join(',', Enumerable.Range(2031, 250).Select(year => $"{year}0101T000000"))}", budget);

        for (var local = new DateTime(2031, 6, 1); local.Year < 2531; local = local.AddYears(1))
            Assert.Equal(local.AddHours(-2), clock.ToUtc(local));

        Assert.True(budget.IsExhausted);
    }

    private static ObservanceClock ClockOf(string onsets, StepBudget budget)
    {
        var observance = $"BEGIN:STANDARD\r\nDTSTART:20300101T000000\r\n{onsets}\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\nEND:STANDARD\r\n";
        return new(ComponentReader.Read(Encoding.UTF8.GetBytes($"BEGIN:VTIMEZONE\r\nTZID:Odd\r\n{observance}END:VTIMEZONE\r\n")), budget);
    }
}
