using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: an organizer's change sends exactly the messages of RFC 6638 section 3.2.1. Method: tables of bodies before and after.</summary>
public sealed class OrganizerPlanTests
{
    private const string Server = "ATTENDEE;SCHEDULE-AGENT=SERVER:mailto:bob@x.org", Client = "ATTENDEE;SCHEDULE-AGENT=CLIENT:mailto:bob@x.org";
    private const string Nobody = "ATTENDEE;SCHEDULE-AGENT=none:mailto:bob@x.org", Unknown = "ATTENDEE;SCHEDULE-AGENT=X-ROBOT:mailto:bob@x.org";
    private const string Both = $"{ToBob} {ToCat}", Series = $"{Weekly} {Both}";

    [Theory]
    [InlineData("", "", "")]
    [InlineData("", ToBob, "Request:bob")]
    [InlineData("", Server, "Request:bob")]
    [InlineData("", Client, "")]
    [InlineData("", Nobody, "")]
    [InlineData("", Unknown, "")]
    [InlineData(Client, "", "")]
    [InlineData(Client, ToBob, "Request:bob")]
    [InlineData(Client, Nobody, "")]
    [InlineData(Nobody, Server, "Request:bob")]
    [InlineData(Server, "", "Cancel:bob")]
    [InlineData(Server, ToBob, "")]
    [InlineData(ToBob, Client, "Cancel:bob")]
    [InlineData(ToBob, Nobody, "Cancel:bob")]
    [InlineData(ToBob, Both, "Request:cat")]
    [InlineData(ToBob, ToCat, "Cancel:bob Request:cat")]
    [InlineData(ToBob, "ATTENDEE;CN=Bob:MAILTO:Bob@X.org", "")]
    [InlineData("", $"{ToBob} {ToBob} ATTENDEE:mailto:ANN@x.org ATTENDEE:/dav/principals/ann/", "Request:bob")]
    [InlineData("", "ATTENDEE;EMAIL=bob@x.org:urn:uuid:1", "Request:bob")]
    public void Guest_list_decides_the_message(string before, string after, string sent) =>
        Assert.Equal(sent, Sent(Plan($"{Once} {before}", $"{Once} {after}")));

    [Theory]
    [InlineData(null, Series, "Request:bob,cat")]
    [InlineData(Series, null, "Cancel:bob,cat")]
    [InlineData(Series, $"{Series} STATUS:CANCELLED", "Cancel:bob,cat")]
    [InlineData($"{Series} STATUS:CANCELLED", null, "")]
    [InlineData($"{Series} STATUS:CANCELLED", $"{Series} STATUS:CANCELLED LOCATION:Hall", "")]
    [InlineData($"{Series} STATUS:CANCELLED", Series, "Request:bob,cat")]
    [InlineData(null, $"{Series} STATUS:CANCELLED", "")]
    [InlineData(Series, Start, "Cancel:bob,cat")]
    [InlineData(null, $"{Once} ATTENDEE;SCHEDULE-STATUS=1.2:mailto:bob@x.org {ToCat}", "Request:cat")]
    [InlineData($"{Start} {Both}", $"{Start} {Organizer} {Both}", "Request:bob,cat")]
    [InlineData($"{Start} {BobAccepts} {ToCat}", $"{Start} {Organizer} {BobAccepts}", "Request:bob")]
    [InlineData($"{Start} {ToBob}", $"{Start} {Organizer} ATTENDEE;SCHEDULE-FORCE-SEND=REQUEST:mailto:bob@x.org", "Request:bob")]
    [InlineData($"{Start} {Both}", null, "")]
    [InlineData(null, $"{Start} ORGANIZER:https://pim.example/dav/principals/ann {ToBob}", "Request:bob")]
    [InlineData(null, $"{Start} ORGANIZER:/dav/principals/cat/ {ToBob}", "")]
    [InlineData("DTSTART:broken", Series, "Request:bob,cat")]
    [InlineData(Series, "DTSTART:broken", "")]
    [InlineData(Series, $"{Series} LOCATION:Hall", "Request:bob,cat")]
    [InlineData(Series, $"{Series} STATUS:TENTATIVE", "Request:bob,cat")]
    [InlineData(Series, $"{Series} RDATE:20310501T100000Z", "Request:bob,cat")]
    [InlineData(Series, $"{Series} {WithoutThird}", "Cancel:bob,cat")]
    [InlineData($"{Series} {WithoutThird}", Series, "Request:bob,cat")]
    [InlineData(Series, $"{Series} {WithoutThird} LOCATION:Hall", "Request:bob,cat")]
    [InlineData(Series, $"{Series}|{Third} {Both} STATUS:CANCELLED", "Cancel:bob,cat")]
    [InlineData(Series, $"{Series}|{Third} {ToBob}", "Cancel:cat")]
    [InlineData(Series, $"{Series}|{ThirdMoved} {ToBob}", "Cancel:cat Request:bob")]
    [InlineData($"{Weekly} {ToBob}", $"{Weekly} {ToBob}|{Third} {Both}", "Request:cat")]
    [InlineData($"{Weekly} {ToBob}|{Third} {ToCat}", $"{Weekly} {ToBob}|{ThirdMoved} {ToCat}", "Request:cat")]
    [InlineData($"{Weekly} {ToBob}|{Third} {ToCat}", $"{Weekly} {ToBob} LOCATION:Hall|{Third} {ToCat}", "Request:bob")]
    [InlineData($"{Weekly} {ToBob}|{Third} {Both}", $"{Weekly} {ToBob}", "Cancel:cat")]
    [InlineData(Series, $"{Weekly} {ToBob}|{Third} {Both}", "Cancel:cat Request:cat")]
    public void Change_reaches_the_guests_whom_it_affects(string? before, string? after, string sent) => Assert.Equal(sent, Sent(Plan(before, after)));

    [Theory]
    [InlineData(Once, $"{Once} CATEGORIES:Notes X-MOZ-GENERATION:2 TRANSP:OPAQUE STATUS:CONFIRMED DTSTAMP:20310101T000000Z")]
    [InlineData(Once, $"{Organizer} SUMMARY;LANGUAGE=en:Ch\r\n~oir DURATION:PT60M DTSTART:20310317T180000Z")]
    [InlineData(Once, $"{Organizer} SUMMARY:Choir DTSTART;TZID=America/New_York:20310317T140000 DTEND:20310317T190000Z")]
    [InlineData(Weekly, $"{Once} RRULE:count=4;WKST=SU;INTERVAL=1;BYDAY=MO;FREQ=WEEKLY")]
    [InlineData(Weekly, $"{Organizer} SUMMARY:Choir DTSTART;TZID=W.~Europe~Standard~Time:20310317T190000 DURATION:PT1H RRULE:FREQ=WEEKLY;COUNT=4")]
    [InlineData($"{Once} RRULE:FREQ=WEEKLY;BYDAY=MO,FR;UNTIL=20310630T170000Z", $"{Once} RRULE:FREQ=WEEKLY;BYDAY=FR,MO;UNTIL=20310630")]
    [InlineData($"{Weekly} EXDATE{Zone}:20310324T190000,20310331T190000", $"{Weekly} EXDATE:20310331T170000Z EXDATE:20310324T180000Z")]
    [InlineData(Weekly, $"{Weekly} {ToBob}|{Third}")]
    [InlineData($"{Weekly} {ToBob}|{Third}", Weekly)]
    [InlineData($"DTSTART;VALUE=DATE:20310317 {Organizer}", $"DTSTART;VALUE=DATE:20310317 DTEND;VALUE=DATE:20310318 {Organizer}")]
    public void Change_that_does_not_matter_sends_nothing_and_is_stored_as_it_is(string before, string after)
    {
        var plan = Plan($"{before} {ToBob}", $"{after} {BobAccepts} {Alarm}");

        Assert.Equal((string.Empty, null), (Sent(plan), plan.Rewritten));
    }

    [Theory]
    [InlineData("DTSTART:20301231T100000Z", "DTSTART:20301230T100000Z", "")]
    [InlineData("DTSTART:20301231T100000Z", "DTSTART:20310102T100000Z", "Request:bob")]
    [InlineData("DTSTART:20310102T100000Z", "DTSTART:20301231T100000Z", "Request:bob")]
    [InlineData("DTSTART:20301231T100000Z", "DTSTART:20301231T100000Z DURATION:P2D", "Request:bob")]
    [InlineData("DTSTART;VALUE=DATE:20301231", "DTSTART;VALUE=DATE:20301231 SUMMARY:Today~in~the~west", "Request:bob")]
    [InlineData("DTSTART:20200101T100000Z RRULE:FREQ=DAILY;COUNT=9", "DTSTART:20200101T100000Z RRULE:FREQ=DAILY;UNTIL=20301201", "")]
    [InlineData("DTSTART:20200101T100000Z", "DTSTART:20200101T100000Z RRULE:FREQ=YEARLY", "Request:bob")]
    [InlineData("DTSTART:20200101T100000Z", "DTSTART:20200101T100000Z RRULE:FREQ=SECONDLY;BYMONTH=2;BYMONTHDAY=30", "Request:bob")]
    public void Event_wholly_in_the_past_sends_nothing(string before, string after, string sent) =>
        Assert.Equal(sent, Sent(Plan($"{before} {Organizer} {ToBob}", $"{after} {Organizer} {ToBob}")));

    [Theory]
    [InlineData($"{Later} {End} RRULE:FREQ=WEEKLY;COUNT=4", "4", "N")]
    [InlineData($"{Later} {End} RRULE:FREQ=WEEKLY;COUNT=4 SEQUENCE:7", "7", "N")]
    [InlineData($"{Start} {End} RRULE:FREQ=WEEKLY;COUNT=5", "4", "N")]
    [InlineData($"{Start} {End} RRULE:FREQ=DAILY;COUNT=4", "4", "N")]
    [InlineData("DTSTART:20310317T180000Z DURATION:PT1H RRULE:FREQ=WEEKLY;COUNT=4", "4", "N")]
    [InlineData($"{Start} {End} RRULE:FREQ=WEEKLY;COUNT=3", "4", "A")]
    [InlineData($"{Start} {End} RRULE:FREQ=WEEKLY;UNTIL=20310330T235959Z", "4", "A")]
    [InlineData($"{Start} {End} RRULE:FREQ=WEEKLY;COUNT=4 {WithoutThird}", "4", "A")]
    [InlineData($"{Start} {End} RRULE:FREQ=WEEKLY;COUNT=4 LOCATION:Hall SEQUENCE:1", "3", "A")]
    public void New_time_resets_answers_and_the_sequence_never_falls(string after, string sequence, string answer)
    {
        const string People = $"{BobAccepts} ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@x.org";
        var change = Change($"{Weekly} SEQUENCE:3 {People}", $"{after} SUMMARY:Choir {Organizer} {People}");

        var stored = SchedulePlanner.Plan(change).Rewritten;

        Assert.Equal((sequence, answer, "A"), (Values(stored, "SEQUENCE"), Answers(stored, Bob), Answers(stored, Ann)));
    }

    [Fact]
    public void Rewrite_changes_only_its_own_lines()
    {
        const string Rest = $"X-ODD;a=\"b\":c~ {Organizer} ATTENDEE;cn=\"C\":mailto:cat@x.org";

        var plan = Plan($"{Start} {BobAccepts} {Rest}", $"{Later} {BobAccepts} {Rest} {Alarm}");

        Assert.Equal(Event($"{Later} ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:bob@x.org {Rest} SEQUENCE:1 {Alarm}"), plan.Rewritten);
        Assert.Null(Plan($"{Start} {BobAccepts} {Rest}", $"{Later} SEQUENCE:1 {ToBob} {Rest}").Rewritten);
    }

    [Fact]
    public void Moved_instance_resets_only_its_own_answers()
    {
        var stored = Plan($"{Weekly} {BobAccepts}", $"{Weekly} {BobAccepts}|{ThirdMoved} {BobAccepts}").Rewritten;

        Assert.Equal(("AN", "- 1"), (Answers(stored, Bob), Values(stored, "SEQUENCE")));
    }

    [Fact]
    public void Event_that_takes_place_after_all_needs_new_answers()
    {
        var stored = Plan($"{Weekly} {BobAccepts} STATUS:CANCELLED|{Third} {BobDeclines}", $"{Weekly} {BobAccepts}|{Third} {BobDeclines}").Rewritten;

        Assert.Equal(("NN", "1 1"), (Answers(stored, Bob), Values(stored, "SEQUENCE")));
    }

    [Theory]
    [InlineData("REQUEST", "Request:bob")]
    [InlineData("X-OTHER", "")]
    public void Force_send_is_obeyed_and_never_stored(string value, string sent)
    {
        var plan = Plan(Series, $"{Weekly} ATTENDEE;SCHEDULE-FORCE-SEND={value}:mailto:bob@x.org {ToCat}");

        Assert.Equal(sent, Sent(plan));
        Assert.Equal(Event(Series), plan.Rewritten);
    }

    [Theory]
    [InlineData("", "Request:bob,cat")]
    [InlineData("STATUS:CANCELLED", "Cancel:bob,cat")]
    public void Forced_change_notifies_every_guest(string status, string sent)
    {
        var plan = SchedulePlanner.Plan(Change($"{Series} {status}", $"{Series} {status}") with { IsForced = true });

        Assert.Equal((sent, "2"), (Sent(plan), Values(Render(plan, Bob), "SEQUENCE")));
    }

    [Theory]
    [InlineData(null, $"{Series}|RECURRENCE-ID:20310324T180000Z {Start} ORGANIZER:mailto:cat@x.org", "DifferentOrganizers")]
    [InlineData(Series, $"{Start} ORGANIZER:mailto:cat@x.org {Both}", "OrganizerChanged")]
    [InlineData(Once, $"{Start} ORGANIZER:mailto:cat@x.org", "")]
    [InlineData(Series, $"{Series}|RECURRENCE-ID:20310324T180000Z {Start} ORGANIZER:/dav/principals/ann/ {Both}", "")]
    public void Event_keeps_one_organizer(string? before, string after, string violation) => Assert.Equal(violation, $"{Plan(before, after).Violation}");

    [Fact]
    public void Schedule_tag_keeps_the_answers_that_the_client_has_not_seen()
    {
        const string Replied = "ATTENDEE;PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0:mailto:bob@x.org";
        var change = Change($"{Weekly} {Replied} {ToCat}|{Third} {BobDeclines} {ToCat}", $"{Series} CATEGORIES:New") with { KeepsOtherAnswers = true };

        var plan = SchedulePlanner.Plan(change);

        Assert.Equal((string.Empty, "AD", "New New"), (Sent(plan), Answers(plan.Rewritten, Bob), Values(plan.Rewritten, "CATEGORIES")));
        Assert.Contains(Replied, Text(plan.Rewritten), StringComparison.Ordinal);
        Assert.Null(SchedulePlanner.Plan(Change(Series, $"{Series} {Alarm}") with { KeepsOtherAnswers = true }).Rewritten);
        Assert.Equal("N", Answers(SchedulePlanner.Plan(change with { After = Event($"{Later} {Organizer} {Both}") }).Rewritten, Bob));
    }

    [Fact]
    public void Guest_without_a_mail_address_is_reported_and_can_get_a_status()
    {
        const string Broken = "mailto:eve@x.org%0ABcc:all@x.org";
        var change = Change(null, $"{Once} {ToBob} ATTENDEE:{Broken}");

        var plan = SchedulePlanner.Plan(change);

        Assert.Equal(("Request:bob", Broken), (Sent(plan), Assert.Single(plan.InvalidAddresses)));
        Assert.DoesNotContain("eve", Text(Render(plan, Bob)), StringComparison.Ordinal);
        Assert.Equal(
            Event($"{Once} {ToBob} ATTENDEE;SCHEDULE-STATUS=3.7:{Broken} {Mark}"),
            ScheduleEdit.SetStatus(change.After!, Ann, new Dictionary<string, string> { [Broken] = "3.7" }));
    }

    [Fact]
    public void Task_plans_nothing_and_a_new_uid_is_a_deletion_and_a_creation()
    {
        Assert.Empty(SchedulePlanner.Plan(new(null, Replace(Event(Series), "VEVENT", "VTODO"), Ann, Now)).Messages);
        Assert.Equal("Cancel:bob,cat Request:bob,cat", Sent(SchedulePlanner.Plan(new(Event(Series), Replace(Event(Series), "UID:u", "UID:v"), Ann, Now))));
    }

    [Fact]
    public void Rewrite_beyond_the_line_limit_is_refused()
    {
        var filler = string.Concat(Enumerable.Repeat(" X-A:1", 19_991));

        Assert.Equal(ScheduleViolation.BeyondLimits, Plan($"{Start} {Organizer} {ToBob}", $"{Later} {Organizer} {ToBob}{filler}").Violation);
    }

    [Fact]
    public void Work_grows_linearly_with_guests_and_overrides()
    {
        var (small, large) = (Measure(1_000), Measure(5_000));

        Assert.InRange(large, small, small * 7);

        static long Measure(int count)
        {
            var guests = string.Join(' ', Enumerable.Range(0, count).Select(index => $"ATTENDEE;PARTSTAT=ACCEPTED:mailto:g{index}@x.org"));
            var overrides = string.Concat(Enumerable.Range(1, count / 5).Select(index => (Index: index, Day: $"{Now.AddDays(100 + index):yyyyMMdd}T100000Z"))
                .Select(one => $"|RECURRENCE-ID:{one.Day} DTSTART:{one.Day} ATTENDEE:mailto:g{one.Index}@x.org"));
            var series = $"DTSTART:20310317T100000Z RRULE:FREQ=DAILY {Organizer} {guests}";
            var change = Change(series, series + overrides) with { KeepsOtherAnswers = true };
            var allocated = GC.GetAllocatedBytesForCurrentThread();
            Assert.Equal(count, Assert.Single(SchedulePlanner.Plan(change).Messages).Recipients.Count);
            return GC.GetAllocatedBytesForCurrentThread() - allocated;
        }
    }

    [Theory]
    [InlineData("A:1\r\nORGANIZER:x", true)]
    [InlineData("A:1\norganizer;CN=a:x", true)]
    [InlineData("A:1\r\nO\r\n RGANI\r\n\tZER:x", true)]
    [InlineData("A:1\r\nSUMMARY:ORGANIZER\r\nORG:x\r\nORGANIZE", false)]
    public void Organizer_is_found_without_parsing(string body, bool isFound) =>
        Assert.Equal(isFound, OrganizerScan.MayHaveOrganizer(Encoding.UTF8.GetBytes(body)));
}
