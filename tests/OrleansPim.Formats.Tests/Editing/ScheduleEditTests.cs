using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Tests.Formats.Editing;

/// <summary>Goal: alarms, stamps and rules follow an edit, and nothing else changes. Method: whole bodies, with lines separated by blanks.</summary>
public sealed class ScheduleEditTests
{
    private const string Zone = "TZID=Europe/Berlin";
    private const string Start = $"DTSTART;{Zone}:20310317T190000";
    private const string Placeholder = "BEGIN:VALARM ACTION:NONE TRIGGER;VALUE=DATE-TIME:19760401T005545Z END:VALARM";
    private const string AtPlace = "BEGIN:VALARM TRIGGER;VALUE=DATE-TIME:19760401T005545Z X-APPLE-PROXIMITY:ARRIVE END:VALARM";
    private const string Snooze = "BEGIN:VALARM RELATED-TO;RELTYPE=SNOOZE:a TRIGGER;VALUE=DATE-TIME:20310317T175500Z END:VALARM";
    private const string WhenDue = "BEGIN:VALARM TRIGGER;RELATED=END:PT0S END:VALARM", AtStart = "BEGIN:VALARM TRIGGER:PT0S END:VALARM";

    private static readonly ILocalClock Reader = DatabaseClock.Find("Europe/Berlin")!;
    private static readonly DateTime Now = new(2031, 1, 1), Third = new(2031, 3, 31, 19, 0, 0);

    [Theory]
    [InlineData("TRIGGER;VALUE=DATE-TIME:20310317T170000Z", "TRIGGER;VALUE=DATE-TIME:20310331T160000Z")]
    [InlineData("TRIGGER:20310317T170000Z", "TRIGGER:20310331T160000Z")]
    [InlineData($"TRIGGER;VALUE=DATE-TIME;{Zone}:20310317T180000", $"TRIGGER;VALUE=DATE-TIME;{Zone}:20310331T180000")]
    [InlineData("TRIGGER:-PT1H", "TRIGGER:-PT1H")]
    public void Alarm_moves_with_its_event_across_a_clock_change_and_fires_again(string before, string after)
    {
        var body = Event($"{Start} X-MOZ-LASTACK:1 X-MOZ-SNOOZE-TIME:2 BEGIN:VALARM {before} ACKNOWLEDGED:3 END:VALARM {Snooze} {Placeholder} {AtPlace}");

        Assert.Equal(
            Event($"DTSTART;{Zone}:20310331T190000 BEGIN:VALARM {after} END:VALARM {Placeholder} {AtPlace}"),
            All(body, null, fields => Later(fields, 14 * 24)));
    }

    [Theory]
    [InlineData("one", "20310317T170000Z 20310331T170000Z")]
    [InlineData("following", "20310331T170000Z")]
    [InlineData("all", "20310317T180000Z")]
    public void Absolute_alarm_of_a_series_keeps_its_distance_in_every_scope(string scope, string triggers)
    {
        var body = Event($"{Start} RRULE:FREQ=WEEKLY {At("20310317T170000Z")}");
        var shown = Shown(body, Third);

        var edited = scope switch
        {
            "one" => Text(EventEdit.ApplyToOne(Bytes(body), Reader, Third, shown, Later(shown, 1))!),
            "following" => All(Text(SeriesSplit.Find(Bytes(body), Reader, Third)!.WriteFollowing("v")), Third, fields => Later(fields, 1)),
            _ => All(body, Third, fields => Later(fields, 1)),
        };

        var lines = edited.Split(' ').Where(line => line.StartsWith("TRIGGER", StringComparison.Ordinal));
        Assert.Equal(triggers, string.Join(' ', lines.Select(line => line[^16..])));
    }

    [Fact]
    public void Absolute_alarm_keeps_its_hour_when_a_day_gets_a_time()
    {
        var due = new ICalendarDate(new DateTime(2031, 2, 5, 18, 0, 0), IsDate: false, IsUtc: true, ZoneId: null);

        Assert.Equal(
            Todo($"DUE:20310205T180000Z {At("20310205T080000Z")}"),
            EditTask(Todo($"DUE;VALUE=DATE:20310203 {At("20310203T080000Z")}"), fields => fields with { End = due }));
    }

    [Fact]
    public void Kept_and_new_reminders_of_a_task_count_from_the_morning_when_its_time_is_removed()
    {
        var day = new ICalendarDate(new DateTime(2031, 2, 5), IsDate: true, IsUtc: false, ZoneId: null);

        var edited = EditTask(
            Todo($"DUE:20310205T180000Z {WhenDue}"), fields => fields with { End = day, Reminders = [.. fields.Reminders, new(TimeSpan.FromDays(1), true)] });

        Assert.Equal(["PT540M", "-PT900M"], edited.Split(' ').Where(line => line.StartsWith("TRIGGER", StringComparison.Ordinal)).Select(line => line[20..]));
    }

    [Theory]
    [InlineData("20310330T013000Z", "20310330T040000")]
    [InlineData("20310331T003000Z", "20310331T040000")]
    public void Deleted_instance_in_UTC_moves_with_a_series_whose_time_the_clocks_skip(string before, string after)
    {
        var body = Event($"DTSTART;{Zone}:20310328T023000 RRULE:FREQ=DAILY EXDATE:{before}");

        Assert.Contains($" EXDATE;{Zone}:{after} ", All(body, null, fields => Later(fields, 1.5)), StringComparison.Ordinal);
    }

    [Fact]
    public void Exception_that_named_no_instance_before_an_edit_of_the_rule_stays()
    {
        var body = Event($"{Start} RRULE:FREQ=WEEKLY END:VEVENT BEGIN:VEVENT UID:u RECURRENCE-ID;{Zone}:20310320T190000 DTSTART:20310321T100000Z");

        Assert.Equal(body.Replace("WEEKLY", "WEEKLY;COUNT=9", StringComparison.Ordinal), All(body, null, fields => fields with { Count = 9 }));
    }

    [Fact]
    public void All_day_exception_does_not_make_a_timed_series_all_day()
    {
        var body = Event($"{Start} RRULE:FREQ=WEEKLY END:VEVENT BEGIN:VEVENT UID:u RECURRENCE-ID;{Zone}:20310331T190000 DTSTART;VALUE=DATE:20310331");
        var shown = Shown(body, Third);

        Assert.Equal(EditRefusal.OtherKind, EventEdit.EditAll(Bytes(body), Reader, Third, shown, Later(shown, 24)).Refusal);
    }

    [Fact]
    public void Absolute_alarm_moves_on_when_a_recurring_task_is_completed()
    {
        var body = Todo($"DUE;{Zone}:20310303T090000 RRULE:FREQ=MONTHLY BEGIN:VALARM TRIGGER:20310303T080000Z ACKNOWLEDGED:1 END:VALARM {Snooze}");

        Assert.Equal(
            Todo($"DUE;{Zone}:20310403T090000 RRULE:FREQ=MONTHLY BEGIN:VALARM TRIGGER:20310403T070000Z END:VALARM"),
            Text(TaskEdit.Tick(Bytes(body), Reader, isDone: true, Now)));
    }

    [Theory]
    [InlineData($"DUE:20310320 RRULE:FREQ=DAILY EXDATE:20310321 {WhenDue} {AtStart} {AtPlace}", AtPlace)]
    [InlineData($"DTSTART:20310320T080000Z DUE:20310320T080000Z RRULE:FREQ=DAILY BEGIN:VALARM TRIGGER:20310320T080000Z END:VALARM {Placeholder}", Placeholder)]
    [InlineData($"DTSTART:20310301 DURATION:P2D RRULE:FREQ=YEARLY {WhenDue} {AtStart}", $"DTSTART:20310301 RRULE:FREQ=YEARLY {AtStart}")]
    [InlineData("DUE:20310320 BEGIN:VALARM TRIGGER:20310301T080000Z END:VALARM", "BEGIN:VALARM TRIGGER:20310301T080000Z END:VALARM")]
    public void What_needs_the_due_day_goes_with_it(string before, string after) =>
        Assert.Equal(Todo(after), EditTask(Todo(before), fields => fields with { End = null }));

    [Theory]
    [InlineData("10 09 a", "12 11 a", "12 11 b", "10 09 b")]
    [InlineData("10 09 a", "12 09 a", "12 09 b", "10 09 b")]
    [InlineData("10 09 a", "12 11 a", "12 08 b", "10 06 b")]
    [InlineData("10 09 a", "10 08 a", "12 08 b", "12 11 b")]
    public void Reversed_edit_leaves_each_absolute_alarm_at_its_distance(string before, string after, string now, string expected)
    {
        Assert.Equal(Version(expected), Text(EditReversal.Apply(Bytes(Version(before)), Bytes(Version(after)), Bytes(Version(now)))));

        static string Version(string hours) => Event($"DTSTART:20310317T{hours[..2]}0000Z SUMMARY:{hours[^1]} {At($"20310317T{hours[3..5]}0000Z")}");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Owners_absolute_alarm_follows_a_move_by_the_recipient_of_a_share(bool sendsAlarm)
    {
        var moved = Event($"DTSTART:20310318T180000Z {At("20310318T170000Z")}");
        var sent = sendsAlarm ? moved : Event("DTSTART:20310318T180000Z");

        Assert.Equal(moved, Text(KeptAlarms.Apply(Bytes(Event($"DTSTART:20310317T180000Z {At("20310317T170000Z")}")), Bytes(sent))));
    }

    [Fact]
    public void Reminders_are_changed_removed_and_added_while_other_alarms_stay()
    {
        var body = Event($"{Start} {Placeholder} BEGIN:VALARM ACTION:EMAIL TRIGGER:20310301T080000Z ACKNOWLEDGED:1 END:VALARM {AtStart} {WhenDue}");

        var edited = All(body, null, fields => fields with { Reminders = [new(TimeSpan.FromMinutes(5)), fields.Reminders[2]] });

        Assert.Equal(Event($"{Start} {Placeholder} BEGIN:VALARM ACTION:EMAIL TRIGGER:-PT5M END:VALARM {WhenDue}"), edited);
    }

    [Fact]
    public void New_guest_is_written_before_a_new_alarm() => Assert.Equal(
        Event($"{Start} SUMMARY:s ATTENDEE:mailto:bo@example.org BEGIN:VALARM ACTION:DISPLAY DESCRIPTION:s TRIGGER:-PT5M END:VALARM"),
        All(Event($"{Start} SUMMARY:s"), null, fields => fields with { Guests = ["bo@example.org"], Reminders = [new(TimeSpan.FromMinutes(5))] }));

    [Theory]
    [InlineData("DTSTAMP:20261201T080000Z SEQUENCE:2 LAST-MODIFIED:1", "DTSTAMP:20310101T000000Z SEQUENCE:3 LAST-MODIFIED:20310101T000000Z")]
    [InlineData("DTSTAMP:20310101T000000Z", "DTSTAMP:20310101T000001Z SEQUENCE:1")]
    [InlineData("SEQUENCE:x", "SEQUENCE:1 DTSTAMP:20310101T000000Z")]
    public void New_time_raises_the_sequence_and_renews_the_stamps(string before, string after) => Assert.Equal(
        Event($"DTSTART:20310318 {after}"),
        Text(Revision.Mark(Bytes(Event($"DTSTART:20310317 {before}")), Bytes(Event($"DTSTART:20310318 {before}")), Now)));

    [Theory, InlineData(0, "4 4"), InlineData(1, "4 5")]
    public void Only_an_exception_with_a_new_time_is_marked_as_newer(int hours, string sequences)
    {
        var body = Event($"{Start} RRULE:FREQ=WEEKLY SEQUENCE:4");
        var shown = Shown(body, Third);

        var marked = Revision.Mark(Bytes(body), EventEdit.ApplyToOne(Bytes(body), Reader, Third, shown, Later(shown, hours) with { Title = "Mass" })!, Now);

        Assert.Equal(sequences, string.Join(' ', CalendarObject.Read(marked).Instances.Select(part => part.Find("SEQUENCE")!.Value)));
    }

    [Theory]
    [InlineData("FREQ=WEEKLY;WKST=SU;BYDAY=MO;COUNT=9", 2, "Monday Thursday", 17, "FREQ=WEEKLY;WKST=SU;BYDAY=MO,TH;COUNT=9;INTERVAL=2")]
    [InlineData("FREQ=WEEKLY;INTERVAL=3", 1, "Wednesday Sunday", 19, "FREQ=WEEKLY;BYDAY=WE,SU")]
    [InlineData("FREQ=MONTHLY;BYDAY=3MO", 2, "Monday", 17, "FREQ=WEEKLY;INTERVAL=2;BYDAY=MO")]
    public void Interval_and_weekdays_change_their_parts_of_the_rule_and_the_start_is_on_a_chosen_day(
        string before, int interval, string days, int first, string after)
    {
        var weekdays = Weekdays.Of(days.Split(' ').Select(Enum.Parse<DayOfWeek>));

        Assert.Equal(
            Event($"DTSTART;{Zone}:203103{first}T190000 RRULE:{after}"),
            All(Event($"{Start} RRULE:{before}"), null, fields => fields with { Repetition = Repetition.Weekly, Interval = interval, Weekdays = weekdays }));
    }

    private static string At(string time) => $"BEGIN:VALARM TRIGGER;VALUE=DATE-TIME:{time} END:VALARM";

    private static string Event(string lines) => $"BEGIN:VCALENDAR BEGIN:VEVENT UID:u {lines} END:VEVENT END:VCALENDAR ";

    private static string Todo(string lines) => $"BEGIN:VCALENDAR BEGIN:VTODO UID:u {lines} END:VTODO END:VCALENDAR ";

    private static byte[] Bytes(string body) => Encoding.UTF8.GetBytes(body.Replace(' ', '\n'));

    private static string Text(byte[] body) => Encoding.UTF8.GetString(body).Replace('\n', ' ');

    private static EventFields Later(EventFields fields, double hours) => fields with
    {
        Start = fields.Start!.Value with { Local = fields.Start.Value.Local.AddHours(hours) },
        End = fields.End!.Value with { Local = fields.End.Value.Local.AddHours(hours) },
    };

    private static EventFields Shown(string body, DateTime? instance)
    {
        var series = new EventSeries(Bytes(body), Reader);
        return instance is { } name ? series.FieldsOf(series.Find(name)!) : series.FieldsOf(series.Main);
    }

    private static string All(string body, DateTime? instance, Func<EventFields, EventFields> edit) =>
        Text(EventEdit.ApplyToAll(Bytes(body), Reader, instance, Shown(body, instance), edit(Shown(body, instance)))!);

    private static string EditTask(string body, Func<EventFields, EventFields> edit) =>
        Text(TaskEdit.Apply(Bytes(body), Reader, Shown(body, null), edit(Shown(body, null))).Body!);
}
