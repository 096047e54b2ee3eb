using System.Text;
using NodaTime;
using OrleansPim.Silo.Desk.Findings;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>Goal: each usual cause of "an hour off" is named, and what is right is left in peace. Method: events as devices write them, on a day in December.</summary>
public sealed class EventZoneTests
{
    private const string Weekly = "\nRRULE:FREQ=WEEKLY";

    private static readonly DateTimeOffset Now = new(2026, 12, 22, 9, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("DTSTART;TZID=Europe/Stockholm:20270105T090000", "")]
    [InlineData("DTSTART;TZID=Europe/Berlin:20270105T090000" + Weekly, "")]
    [InlineData("DTSTART;TZID=W. Europe Standard Time:20270705T090000", "")]
    [InlineData("DTSTART:20270105T080000Z", "")]
    [InlineData("DTSTART;TZID=Europe/Lisbon:20270105T090000", "Elsewhere 60")]
    [InlineData("DTSTART;TZID=Asia/Kolkata:20270105T090000", "Elsewhere -270")]
    [InlineData("DTSTART;TZID=Africa/Lagos:20270105T090000", "")]
    [InlineData("DTSTART;TZID=Africa/Lagos:20270105T090000" + Weekly, "Elsewhere 60")]
    [InlineData("DTSTART;TZID=Europe/Lisbon:20200105T090000", "")]
    [InlineData("DTSTART:20200105T080000Z" + Weekly, "SeriesInUtc 0")]
    [InlineData("DTSTART;TZID=Etc/UTC:20200105T080000" + Weekly, "SeriesInUtc 0")]
    [InlineData("DTSTART:20200105T080000Z" + Weekly + ";UNTIL=20210101T000000Z", "")]
    [InlineData("DTSTART:20270105T090000", "NoZone 0")]
    [InlineData("DTSTART;TZID=At home:20270105T090000", "UnknownZone 0")]
    [InlineData("DTSTART;TZID=Europe/Lisbon:99991231T230000" + Weekly, "")]
    public void Event_is_judged_for_somebody_in_Stockholm(string lines, string expected) => Assert.Equal(expected, Judge(Events.Write(lines), "Europe/Stockholm"));

    [Fact]
    public void Series_in_UTC_is_right_where_the_clocks_never_change() => Assert.Equal("", Judge(Events.Write("DTSTART:20200105T080000Z" + Weekly), "Asia/Tokyo"));

    /// <summary>Mexico City has had no summer time since 2022.</summary>
    [Theory, InlineData("20270105", ""), InlineData("20270705", "OtherRules 0")]
    public void Outdated_rules_are_found_where_they_give_another_hour(string day, string expected) => Assert.Equal(
        expected, Judge(Events.Write($"DTSTART;TZID=America/Mexico_City:{day}T090000", WithSummerTime("America/Mexico_City")), "America/Mexico_City"));

    [Fact]
    public void Zone_that_only_the_event_describes_is_compared_and_its_name_is_not_kept()
    {
        var body = Events.Write("DTSTART;TZID=Customized:20270705T090000", WithSummerTime("Customized"));

        Assert.Equal(("", "Elsewhere -60"), (Judge(body, "America/Chicago"), Judge(body, "America/Mexico_City")));
        Assert.True(EventZone.Of(Encoding.UTF8.GetBytes(body), Now) is { Form: ZoneForm.Own, Zone: null });
    }

    [Fact]
    public void Whole_day_has_no_zone() => Assert.Null(EventZone.Of(Encoding.UTF8.GetBytes(Events.Write("DTSTART;VALUE=DATE:20270105")), Now));

    private static string WithSummerTime(string id) => $"""
        BEGIN:VTIMEZONE
        TZID:{id}
        BEGIN:DAYLIGHT
        DTSTART:20020407T020000
        TZOFFSETFROM:-0600
        TZOFFSETTO:-0500
        RRULE:FREQ=YEARLY;BYMONTH=4;BYDAY=1SU
        END:DAYLIGHT
        BEGIN:STANDARD
        DTSTART:20021027T020000
        TZOFFSETFROM:-0500
        TZOFFSETTO:-0600
        RRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU
        END:STANDARD
        END:VTIMEZONE

        """;

    private static string Judge(string body, string home) =>
        EventZone.Of(Encoding.UTF8.GetBytes(body), Now)!.Judge(DateTimeZoneProviders.Tzdb[home]) is var (cause, shift) ? $"{cause} {shift.TotalMinutes}" : "";
}
