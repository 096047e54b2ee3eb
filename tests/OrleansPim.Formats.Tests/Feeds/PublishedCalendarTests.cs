using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Feeds;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Tests.Formats.Feeds;

/// <summary>Goal: the file behind a secret URL is valid and needs no zone database. Method: read its times by its own definitions only.</summary>
public sealed class PublishedCalendarTests
{
    [Theory]
    [InlineData("Europe/Vienna", 16), InlineData("W. Europe Standard Time", 16), InlineData("/mozilla.org/20070129_1/America/New_York", 22)]
    [InlineData("Asia/Kolkata", 12), InlineData("America/Sao_Paulo", 21), InlineData("Asia/Jerusalem", 15), InlineData("UTC", 18)]
    public void Zone_that_an_event_only_names_is_defined(string zone, int hour) =>
        Assert.Equal([hour], HoursOf(Publish(Event($"DTSTART;TZID={zone}:20310506T180000"))));

    [Theory, InlineData("DTEND"), InlineData("EXDATE"), InlineData("RDATE"), InlineData("RECURRENCE-ID"), InlineData("DUE")]
    public void Zone_that_any_date_names_is_defined(string name) => Assert.Equal(
        ["Asia/Tokyo"], ZonesOf(Publish(Event($"DTSTART:20310506T180000Z\r\n{name};TZID=Asia/Tokyo:20310507T180000"))));

    [Theory, InlineData("Customized Time Zone"), InlineData("(UTC+05:30) Chennai, Mumbai"), InlineData("Europe/Berlin"), InlineData("Eastern Standard Time")]
    public void Different_definitions_of_one_name_keep_each_event_at_its_own_time(string name)
    {
        var start = $"DTSTART;TZID=\"{name}\":20310610T150000";

        var file = Publish(Event(start, Zone(name, "+0530")), Event(start, Zone(name, "-0700")), Event(start, Zone(name, "+0530", "TZNAME:IST\r\n")));

        Assert.Equal([9, 22, 9], HoursOf(file));
        Assert.Equal(2, ZonesOf(file).Distinct().Count());
        Assert.All(ZonesOf(file), zone => Assert.Null(DatabaseClock.Find(zone)));
    }

    [Fact]
    public void Shortened_or_redefined_copy_of_a_known_zone_does_not_count_for_other_events()
    {
        const string Berlin = "Europe/Berlin", Start = "DTSTART;TZID=Europe/Berlin:20310610T150000";

        var file = Publish(Event(Start, Zone(Berlin, "+0500")), Event(Start, Zone(Berlin, "+0100")), Event(Start));

        Assert.Equal([10, 13, 13], HoursOf(file));
        Assert.Equal(2, ZonesOf(file).Count);
    }

    [Fact]
    public void Zone_that_no_published_date_needs_is_left_out() =>
        Assert.Empty(ZonesOf(Publish(Event("DTSTART:20310506T180000Z", Zone("Holiday home", "+0100")))));

    [Theory]
    [InlineData("DTSTART;TZID=Nowhere:20310506T180000", "DTSTART:20310506T180000")]
    [InlineData("DTSTART;TZID=Europe/Vienna:20310506T180000Z", "DTSTART:20310506T180000Z")]
    [InlineData("DTSTART;TZID=Europe/Vienna:20310506\r\nRRULE:\r\nEXDATE:", "DTSTART;VALUE=DATE:20310506")]
    [InlineData("DTSTART:20310506T180000Z\nDTSTART:20310506T180000Z\nSUMMARY:a\nSUMMARY:b", "DTSTART:20310506T180000Z\r\nSUMMARY:a")]
    [InlineData("DTSTART:20310506T180000Z\r\nDURATION:PT1H\r\nDTEND:20310506T200000Z", "DTSTART:20310506T180000Z\r\nDTEND:20310506T200000Z")]
    public void Careless_event_is_published_as_a_valid_one(string stored, string published) => Assert.EndsWith(
        $"PT1H\r\nNAME:Mine\r\nX-WR-CALNAME:Mine\r\nBEGIN:VEVENT\r\nUID:a\r\n{published}\r\n{MadeEvent.Stamp}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n",
        Publish(Event(stored)),
        StringComparison.Ordinal);

    [Fact]
    public void Long_line_is_folded() => Assert.All(
        Publish(Event($"DTSTART:20310506T180000Z\r\nSUMMARY:{new string('é', 200)}")).Split("\r\n"),
        line => Assert.InRange(Encoding.UTF8.GetByteCount(line), 0, 75));

    [Theory, InlineData(null, "UTC"), InlineData("Romance Standard Time", "Europe/Paris"), InlineData("Nowhere", "UTC")]
    public void Empty_calendar_has_a_component_and_defines_its_own_zone(string? zone, string defined)
    {
        var file = PublishIn(zone is null ? null : Zone(zone, "+0100"));

        Assert.Equal([defined], ZonesOf(file));
        Assert.Equal(defined == "UTC" ? null : defined, Read(file).Find("X-WR-TIMEZONE")?.Value);
    }

    private static string Event(string lines, string zone = "") =>
        $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{zone}BEGIN:VEVENT\r\nUID:a\r\n{lines}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    private static string Zone(string name, string offset, string more = "") => $"BEGIN:VTIMEZONE\r\nTZID:{name}\r\nBEGIN:STANDARD\r\n{more}"
        + $"DTSTART:16010101T000000\r\nTZOFFSETFROM:{offset}\r\nTZOFFSETTO:{offset}\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

    private static string Publish(params string[] events) => PublishIn(null, events);

    private static string PublishIn(string? zone, params string[] events)
    {
        var calendar = new PublishedCalendar(showsDetails: true, [1], new DateTime(2030, 1, 1));
        ReadOnlyMemory<byte>[] parts =
            [PublishedCalendar.Begin("Mine", null, zone), .. events.Select(one => calendar.Add(Encoding.UTF8.GetBytes(one))), calendar.Finish(zone)];
        return string.Concat(parts.Select(part => Encoding.UTF8.GetString(part.Span)));
    }

    private static Component Read(string file) => ComponentReader.Read(Encoding.UTF8.GetBytes(file));

    private static List<string> ZonesOf(string file) => [.. Read(file).Components.Select(part => part.Find("TZID")?.Value).OfType<string>()];

    private static List<int> HoursOf(string file)
    {
        var parts = Read(file).Components;
        return [.. parts.Where(part => part.Name == "VEVENT").Select(part => ComponentTiming.Date(part, "DTSTART")!.Value).Select(start =>
            new ObservanceClock(parts.Single(zone => zone.Find("TZID")?.Value == start.ZoneId), new(StepBudget.ForRequest)).ToUtc(start.Local).Hour)];
    }
}
