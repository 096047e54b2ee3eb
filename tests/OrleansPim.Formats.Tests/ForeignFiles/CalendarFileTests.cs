using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.ForeignFiles;

public sealed class CalendarFileTests
{
    private const string Start = "BEGIN:VCALENDAR\r\nPRODID:-//Example//EN\r\nVERSION:2.0\r\nCALSCALE:GREGORIAN\r\nMETHOD:PUBLISH\r\nX-WR-CALNAME:Mine\r\n";
    private const string Berlin = "BEGIN:VTIMEZONE\r\nTZID:Europe/Berlin\r\nBEGIN:STANDARD\r\nDTSTART:19701025T030000\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";
    private const string End = "END:VCALENDAR\r\n";

    /// <summary>Goal: an exported calendar becomes what a phone would have stored. Method: overrides apart from their event, a task of the same UID, a zone for one of them.</summary>
    [Fact]
    public void Every_event_has_its_overrides_and_its_time_zones_and_nothing_else()
    {
        var first = Event("a", "DTSTART;TZID=Europe/Berlin:20260105T090000\r\nRRULE:FREQ=DAILY");
        var other = Event("b", "DTSTART:20260106T090000Z");
        var moved = Event("a", "RECURRENCE-ID;TZID=Europe/Berlin:20260106T090000\r\nDTSTART;TZID=Europe/Berlin:20260106T100000");
        const string Task = "BEGIN:VTODO\r\nUID:a\r\nSUMMARY:Do\r\nEND:VTODO\r\n";

        var bodies = Split(Start + Berlin + first + other + moved + Task + End);

        const string Header = "BEGIN:VCALENDAR\r\nPRODID:-//Example//EN\r\nVERSION:2.0\r\nCALSCALE:GREGORIAN\r\n";
        Assert.Equal([Header + Berlin + first + moved + End, Header + other + End, Header + Task + End], bodies);
        Assert.Equal(["a", "b", "a"], bodies.Select(body => CalendarObject.Read(Encoding.UTF8.GetBytes(body)).Uid));
    }

    /// <summary>Goal: an event that Outlook exports stays at its time. Method: the names of its zones hold commas, which are escaped in one place and quoted in the other.</summary>
    [Theory]
    [InlineData("(UTC+01:00) Amsterdam\\, Berlin", "\"(UTC+01:00) Amsterdam, Berlin\"")]
    [InlineData("(UTC+01:00) Amsterdam, Berlin", "\"(UTC+01:00) Amsterdam, Berlin\"")]
    [InlineData("(UTC+01:00) Amsterdam\\, Berlin", "\"(UTC+01:00) Amsterdam\\, Berlin\"")]
    public void A_time_zone_is_found_however_its_name_is_written(string name, string reference)
    {
        var zone = Berlin.Replace("Europe/Berlin", name, StringComparison.Ordinal);

        Assert.Contains(zone, Split(Start + zone + Event("a", $"DTSTART;TZID={reference}:20260105T090000") + End).Single(), StringComparison.Ordinal);
    }

    /// <summary>Goal: no event is left out. Method: one that is there twice, and others that a careless program gave the same UID, or none.</summary>
    [Fact]
    public void Events_that_share_a_UID_are_all_there_and_none_twice()
    {
        var first = Event("a", "DTSTART:20260105T090000Z");
        var other = Event("a", "DTSTART:20260106T090000Z");
        var nameless = Event(string.Empty, "DTSTART:20260107T090000Z");
        var next = Event(string.Empty, "DTSTART:20260108T090000Z");

        var bodies = Split(Start + first + first + other + other + nameless + nameless + next + End);

        Assert.Equal(4, bodies.Select(body => CalendarObject.Read(Encoding.UTF8.GetBytes(body)).Uid).Distinct().Count());
        Assert.Equal(["05", "06", "07", "08"], bodies.Select(body => body.Split("DTSTART:202601").Last()[..2]));
        Assert.Contains(first, bodies[0], StringComparison.Ordinal);
        Assert.Equal(bodies, Split(Start + first + first + other + other + nameless + nameless + next + End));
    }

    /// <summary>Goal: an event that a service exported twice is there once, as it is now. Method: the newer version first, then last.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Of_two_versions_of_an_event_the_newer_one_is_kept(bool isNewerLast)
    {
        var older = Event("a", "CREATED:20260101T000000Z\r\nLAST-MODIFIED:20260102T000000Z\r\nDTSTART:20260105T090000Z\r\nSUMMARY:Older");
        var newer = Event("a", "CREATED:20260101T000000Z\r\nLAST-MODIFIED:20260103T000000Z\r\nDTSTART:20260106T090000Z\r\nSUMMARY:Newer");
        var remarks = new List<string>();

        var body = CalendarFile.Split(Encoding.UTF8.GetBytes(Start + (isNewerLast ? older + newer : newer + older) + End), remarks.Add).Single();

        Assert.Contains("Newer", Encoding.UTF8.GetString(body), StringComparison.Ordinal);
        Assert.Single(remarks);
    }

    /// <summary>Goal: an event is not refused because a service exported one of its exceptions twice. Method: the newer one first, then last.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Of_two_versions_of_an_exception_the_newer_one_is_kept(bool isNewerLast)
    {
        const string Instance = "RECURRENCE-ID:20260106T090000Z\r\nDTSTART:20260106T100000Z\r\n";
        var series = Event("a", "DTSTART:20260105T090000Z\r\nRRULE:FREQ=DAILY");
        var (older, newer) = (Event("a", Instance + "SEQUENCE:1\r\nSUMMARY:Older"), Event("a", Instance + "SEQUENCE:2\r\nSUMMARY:Newer"));

        var body = Split(Start + (isNewerLast ? older + series + newer : newer + series + older) + End).Single();

        Assert.Equal(2, CalendarObject.Read(Encoding.UTF8.GetBytes(body)).Instances.Count());
        Assert.Contains("Newer", body, StringComparison.Ordinal);
    }

    [Fact]
    public void Times_without_a_zone_are_in_that_of_the_file()
    {
        var floating = Event("a", "DTSTART:20261006T150000\r\nEXDATE:20261007T150000\r\nRRULE:FREQ=DAILY");
        var day = Event("b", "DTSTART;VALUE=DATE:20261006");

        var bodies = Split(Start + "X-WR-TIMEZONE:Europe/Brussels\r\n" + floating + day + End);

        Assert.Contains("DTSTART;TZID=Europe/Brussels:20261006T150000\r\nEXDATE;TZID=Europe/Brussels:20261007T150000\r\n", bodies[0], StringComparison.Ordinal);
        Assert.Contains("BEGIN:VTIMEZONE\r\nTZID:Europe/Brussels\r\n", bodies[0], StringComparison.Ordinal);
        Assert.Contains(day, bodies[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Line_that_goes_on_without_saying_so_is_text_and_is_told_of()
    {
        var remarks = new List<string>();

        var body = Encoding.UTF8.GetString(CalendarFile.Split(Encoding.UTF8.GetBytes(Start + Event("a", "DTSTART:20261006T150000Z\r\nSUMMARY:Cinema\r\nDESCRIPTION:one\r\ntwo") + End), remarks.Add).Single());

        Assert.Contains("DESCRIPTION:one\r\n \\ntwo\r\n", body, StringComparison.Ordinal);
        Assert.Contains("\"Cinema\"", Assert.Single(remarks), StringComparison.Ordinal);
    }

    [Fact]
    public void An_event_without_a_UID_gets_the_same_one_every_time()
    {
        const string File = Start + "BEGIN:VEVENT\r\nDTSTART:20260106T090000Z\r\nEND:VEVENT\r\n" + End;

        var uid = CalendarObject.Read(Encoding.UTF8.GetBytes(Split(File).Single())).Uid;

        Assert.Equal(uid, CalendarObject.Read(Encoding.UTF8.GetBytes(Split(File).Single())).Uid);
        Assert.Equal(32, uid.Length);
    }

    [Fact]
    public void What_is_malformed_is_left_to_who_checks_it_and_costs_nothing_else()
    {
        var bodies = Split(Start + "BEGIN:VEVENT\r\nno value\r\nEND:VEVENT\r\n" + Event("b", "DTSTART:20260106T090000Z") + End + Start + Event("c", "DTSTART:20260107T090000Z") + End);

        Assert.Equal(3, bodies.Count);
        Assert.Throws<ContentFormatException>(() => CalendarObject.Read(Encoding.UTF8.GetBytes(bodies[0])));
        Assert.Equal(["b", "c"], bodies.Skip(1).Select(body => CalendarObject.Read(Encoding.UTF8.GetBytes(body)).Uid));
    }

    [Fact]
    public void Malformed_name_of_the_calendar_costs_no_event() =>
        Assert.Single(Split(Start + "X-WR-CALNAME\r\n" + Event("a", "DTSTART:20260106T090000Z") + End));

    [Theory]
    [InlineData("no calendar")]
    [InlineData("END:VCALENDAR\r\n")]
    [InlineData(Start + "BEGIN:VEVENT\r\nUID:a\r\n")]
    public void A_file_that_is_no_calendar_or_not_whole_is_refused(string file) => Assert.Throws<ContentFormatException>(() => Split(file));

    /// <summary>Goal: a short file cannot keep a server busy for long. Method: many events that all take a long time zone along.</summary>
    [Fact]
    public void Time_zones_cannot_make_much_of_little()
    {
        var zone = Berlin.Replace("END:VTIMEZONE", $"X-LONG:{new string('x', 4_000_000)}\r\nEND:VTIMEZONE", StringComparison.Ordinal);
        var events = string.Concat(Enumerable.Range(0, 200).Select(number => Event($"{number}", "DTSTART;TZID=Europe/Berlin:20260105T090000")));

        Assert.Throws<ContentFormatException>(() => CalendarFile.Split(Encoding.UTF8.GetBytes(Start + zone + events + End)).Count());
    }

    /// <summary>Goal: a file is not turned into a hundred times as much memory. Method: more events than anybody can have, each as short as it gets.</summary>
    [Fact]
    public void A_file_of_too_many_events_is_refused()
    {
        var events = string.Concat(Enumerable.Range(0, CalendarFile.MaximumComponents + 1).Select(number => $"BEGIN:VEVENT\nUID:{number}\nEND:VEVENT\n"));

        Assert.Throws<ContentFormatException>(() => CalendarFile.Split(Encoding.UTF8.GetBytes(Start + events + End)).Count());
    }

    /// <summary>Phones look for the exception of a whole day by its day, and find none by a moment.</summary>
    [Theory]
    [InlineData("DTSTART;VALUE=DATE:20260602\r\nEXDATE;TZID=Europe/Berlin:20260603T000000,20260604T000000", "DTSTART;VALUE=DATE:20260602\r\nEXDATE;VALUE=DATE:20260603,20260604")]
    [InlineData("DTSTART;VALUE=DATE:20260616Z\r\nDTEND;VALUE=DATE:20260617Z", "DTSTART;VALUE=DATE:20260616\r\nDTEND;VALUE=DATE:20260617")]
    [InlineData("DTSTART:20260616T000000\r\nDTEND:20260617T000000\r\nX-MICROSOFT-CDO-ALLDAYEVENT:TRUE", "DTSTART;VALUE=DATE:20260616\r\nDTEND;VALUE=DATE:20260617")]
    [InlineData("DTSTART:20260616T090000\r\nEXDATE:20260617T090000", "DTSTART:20260616T090000\r\nEXDATE:20260617T090000")]
    public void Dates_of_whole_days_are_days(string lines, string expected) => Assert.Contains(
        $"\r\n{expected}\r\n",
        Encoding.UTF8.GetString(Assert.Single(CalendarFile.Split(Encoding.UTF8.GetBytes($"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:a\r\n{lines}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n")))),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("DTSTART;VALUE=DATE:20211231\r\nDTEND:20211231T050001Z", "DTEND;VALUE=DATE:20220101")]
    [InlineData("DTSTART;VALUE=DATE:20211231\r\nDTEND;VALUE=DATE:20211231", "DTEND;VALUE=DATE:20220101")]
    [InlineData("DTSTART;VALUE=DATE:20211231\r\nDTEND;TZID=Europe/Berlin:20211230T100000", "DTEND;VALUE=DATE:20220101")]
    [InlineData("DTSTART;VALUE=DATE:20260616\r\nDTEND:20260618T235959", "DTEND;VALUE=DATE:20260619")]
    [InlineData("DTSTART;VALUE=DATE:20260616\r\nDUE:20260616T170000Z", "DUE:20260616T170000Z")]
    [InlineData("DTSTART;VALUE=DATE:20260616T000000\r\nDURATION:PT23H59M", "DURATION:P1D")]
    [InlineData("DTSTART;VALUE=DATE:20260616T000000\r\nRRULE:FREQ=DAILY;UNTIL=20260619T220000Z;WKST=MO", "RRULE:FREQ=DAILY;UNTIL=20260620;WKST=MO")]
    [InlineData("DTSTART;VALUE=DATE:20260616T000000\r\nRRULE:FREQ=DAILY;UNTIL=20260620T235959Z", "RRULE:FREQ=DAILY;UNTIL=20260620")]
    [InlineData("DTSTART:20260616T090000\r\nRRULE:FREQ=DAILY;UNTIL=20260620T090000", "RRULE:FREQ=DAILY;UNTIL=20260620T070000Z")]
    public void Repair_gives_no_value_that_the_RFC_forbids(string lines, string expected) => Assert.Contains(
        $"\r\n{expected}\r\n", Assert.Single(Split($"{Start}X-WR-TIMEZONE:Europe/Berlin\r\n{Event("a", lines)}{End}")), StringComparison.Ordinal);

    [Fact]
    public void Blanks_before_the_calendar_are_skipped() => Assert.Single(Split($"\uFEFF\r\n  {Start}{Event("a", "DTSTART:20260105T090000Z")}{End}"));

    private static string Event(string uid, string lines) => $"BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:20260101T000000Z\r\n{lines}\r\nEND:VEVENT\r\n";

    private static List<string> Split(string file) => [.. CalendarFile.Split(Encoding.UTF8.GetBytes(file)).Select(Encoding.UTF8.GetString)];
}
