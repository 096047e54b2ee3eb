using System.Text;
using NodaTime;
using OrleansPim.Formats;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Tests.Formats.Fields;

/// <summary>Goal: a moment is converted to the time that a zone's clocks show. Method: compare with NodaTime around each change of the clocks.</summary>
public sealed class EventSeriesTests
{
    private const string OwnZone = "BEGIN:VTIMEZONE\r\nTZID:Own\r\n"
        + "BEGIN:STANDARD\r\nDTSTART:19701025T030000\r\nRRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\n"
        + "BEGIN:DAYLIGHT\r\nDTSTART:19700329T020000\r\nRRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\nEND:DAYLIGHT\r\n"
        + "END:VTIMEZONE\r\n";

    [Theory]
    [InlineData("Europe/Berlin"), InlineData("America/New_York"), InlineData("America/Santiago"), InlineData("Australia/Lord_Howe"), InlineData("Own")]
    public void Moment_near_a_change_of_the_clocks_gets_the_time_that_they_show(string id)
    {
        var body = $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{OwnZone}BEGIN:VEVENT\r\nUID:u\r\nDTSTART:20250101T000000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";
        var series = new EventSeries(Encoding.UTF8.GetBytes(body), DatabaseClock.Utc);
        var zone = DateTimeZoneProviders.Tzdb[id == "Own" ? "Europe/Berlin" : id];
        var changes = zone.GetZoneIntervals(Instant.FromUtc(2025, 1, 1, 0, 0), Instant.FromUtc(2026, 1, 1, 0, 0)).Skip(1).Select(interval => interval.Start);

        foreach (var moment in changes.SelectMany(change => Enumerable.Range(-200, 400).Select(step => change + Duration.FromMinutes(15 * step))))
        {
            foreach (var source in (string[])["UTC", "Asia/Tokyo", "Pacific/Honolulu"])
            {
                var date = new ICalendarDate(moment.InZone(DateTimeZoneProviders.Tzdb[source]).ToDateTimeUnspecified(), IsDate: false, IsUtc: false, source);
                Assert.Equal(moment.InZone(zone).ToDateTimeUnspecified(), series.InFormOf(date, date with { ZoneId = id }).Local);
            }
        }
    }
}
