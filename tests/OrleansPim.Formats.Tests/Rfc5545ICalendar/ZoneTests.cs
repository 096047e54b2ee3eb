using System.Globalization;
using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Tests.Formats.Rfc5545ICalendar;

/// <summary>Whose word counts on when a time is: the object's own, or that of the database of all zones.</summary>
public sealed class ZoneTests
{
    private const string Summer = "BEGIN:DAYLIGHT\r\nDTSTART:16010101T020000\r\nTZOFFSETFROM:{0}\r\nTZOFFSETTO:{1}\r\nRRULE:FREQ=YEARLY;BYDAY=2SU;BYMONTH=3\r\nEND:DAYLIGHT\r\n";
    private const string Winter = "BEGIN:STANDARD\r\nDTSTART:16010101T020000\r\nTZOFFSETFROM:{1}\r\nTZOFFSETTO:{0}\r\nRRULE:FREQ=YEARLY;BYDAY=1SU;BYMONTH=11\r\nEND:STANDARD\r\n";

    [Theory]
    [InlineData("Customized Time Zone", "-0800", "-0700", 17)]
    [InlineData("Eastern Standard Time", "-0500", "-0500", 15)]
    [InlineData("Eastern Standard Time", "-0500", "-0400", 14)]
    [InlineData("America/New_York", "-0500", "-0500", 15)]
    [InlineData("America/New_York", "-0500", "-0400", 14)]
    [InlineData("Europe/Berlin", "+0300", "+0300", 7)]
    [InlineData("Europe/Moscow", "+0300", "+0400", 7)]
    public void Zone_that_an_object_defines_in_its_own_way_means_that(string name, string winter, string summer, int hour) =>
        Assert.Equal(hour, HourOf(name, string.Format(CultureInfo.InvariantCulture, Summer + Winter, winter, summer)));

    /// <summary>Small programs describe the half of the year that they need, under a name that everybody knows.</summary>
    [Theory]
    [InlineData("Europe/Berlin", "+0100", 8)]
    [InlineData("Eastern Standard Time", "-0500", 15)]
    public void Half_a_definition_is_a_copy_where_the_name_is_that_of_the_database(string name, string offset, int hour) => Assert.Equal(
        hour, HourOf(name, $"BEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:{offset}\r\nTZOFFSETTO:{offset}\r\nEND:STANDARD\r\n"));

    [Theory]
    [InlineData("Europe/Brussels")]
    [InlineData("America/New_York")]
    [InlineData("Australia/Sydney")]
    [InlineData("Asia/Kolkata")]
    [InlineData("Europe/Moscow")]
    [InlineData("America/Santiago")]
    public void Definition_that_is_written_for_a_zone_says_the_same_as_the_database(string zone)
    {
        var definition = string.Join("\r\n", ZoneDefinition.Write(zone, 2026)!) + "\r\n";
        var own = new ObservanceClock(ComponentReader.Read(Encoding.UTF8.GetBytes(definition)), new StepBudget(StepBudget.ForRequest));

        for (var day = new DateTime(2026, 1, 1, 12, 0, 0); day.Year < 2029; day = day.AddDays(1))
            Assert.Equal(DatabaseClock.Find(zone)!.ToUtc(day), own.ToUtc(day));
    }

    [Theory]
    [InlineData("Europe/Berlin"), InlineData("America/New_York"), InlineData("America/Sao_Paulo"), InlineData("America/Santiago"), InlineData("Europe/Dublin")]
    [InlineData("Asia/Jerusalem"), InlineData("Africa/Cairo"), InlineData("Africa/Casablanca"), InlineData("Europe/Istanbul"), InlineData("Asia/Tehran")]
    public void Definition_follows_a_zone_through_changed_abolished_and_irregular_rules(string zone)
    {
        var definition = string.Join("\r\n", ZoneDefinition.Write(zone, 1971)!) + "\r\n";
        var own = new ObservanceClock(ComponentReader.Read(Encoding.UTF8.GetBytes(definition)), new StepBudget(int.MaxValue));
        var known = DatabaseClock.Find(zone)!;

        for (var day = new DateTime(1971, 1, 1, 12, 0, 0); day.Year <= 2050; day = day.AddDays(3))
            Assert.Equal(known.ToUtc(day), own.ToUtc(day));
    }

    private static int HourOf(string name, string observances)
    {
        var body = $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VTIMEZONE\r\nTZID:{name}\r\n{observances}END:VTIMEZONE\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTART;TZID={name}:20260715T100000\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";
        var calendar = CalendarObject.Read(Encoding.UTF8.GetBytes(body));
        return new CalendarTimeline(calendar, DatabaseClock.Utc, new StepBudget(StepBudget.ForRequest)).Between(DateTime.MinValue, DateTime.MaxValue).Single().StartUtc!.Value.Hour;
    }
}
