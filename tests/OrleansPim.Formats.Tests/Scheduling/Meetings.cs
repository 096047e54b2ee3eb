using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Events for the scheduling tests. Blanks separate lines, <c>~</c> is a blank within a line, and <c>|</c> separates components.</summary>
internal static class Meetings
{
    public const string Zone = ";TZID=Europe/Berlin";
    public const string Start = $"DTSTART{Zone}:20310317T190000", End = $"DTEND{Zone}:20310317T200000";
    public const string Later = $"DTSTART{Zone}:20310317T193000";
    public const string Organizer = "ORGANIZER:mailto:ann@x.org", ToBob = "ATTENDEE:mailto:bob@x.org", ToCat = "ATTENDEE:mailto:cat@x.org";
    public const string BobAccepts = "ATTENDEE;PARTSTAT=ACCEPTED:mailto:bob@x.org", BobDeclines = "ATTENDEE;PARTSTAT=DECLINED:mailto:bob@x.org";
    public const string CatAccepts = "ATTENDEE;PARTSTAT=ACCEPTED:mailto:cat@x.org";
    public const string Alarm = "BEGIN:VALARM ACTION:DISPLAY TRIGGER:-PT5M END:VALARM";
    public const string Once = $"{Start} {End} SUMMARY:Choir {Organizer}";
    public const string Weekly = $"{Once} RRULE:FREQ=WEEKLY;COUNT=4";

    /// <summary>The third instance, which is the first in summer time.</summary>
    public const string Third = $"RECURRENCE-ID{Zone}:20310331T190000 DTSTART{Zone}:20310331T190000 DTEND{Zone}:20310331T200000 SUMMARY:Choir {Organizer}";
    public const string ThirdMoved = $"RECURRENCE-ID{Zone}:20310331T190000 DTSTART{Zone}:20310401T190000 DTEND{Zone}:20310401T200000 SUMMARY:Choir {Organizer}";
    public const string WithoutThird = $"EXDATE{Zone}:20310331T190000";

    /// <summary>The line that binds statuses to the UID of these events.</summary>
    public const string Mark = "X-PIM-STATUS-OF:0BFE935E70C321C7";

    public static readonly DateTimeOffset Now = new(2031, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly CalendarUser Ann = User("ann"), Bob = User("bob"), Cat = User("cat");

    public static CalendarUser User(string name) => new($"{name}@x.org", name.ToUpperInvariant(), name);

    public static byte[] Event(string text, string? method = null)
    {
        var parts = string.Join(' ', text.Split('|').Select(part => $"BEGIN:VEVENT UID:u {part} END:VEVENT"));
        var lines = $"BEGIN:VCALENDAR VERSION:2.0 {(method is null ? null : $"METHOD:{method}")} {parts} END:VCALENDAR"
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line.Replace('~', ' ') + "\r\n")));
    }

    public static ScheduleChange Change(string? before, string? after, CalendarUser? own = null) =>
        new(before is null ? null : Event(before), after is null ? null : Event(after), own ?? Ann, Now);

    public static SchedulePlan Plan(string? before, string? after, CalendarUser? own = null) => SchedulePlanner.Plan(Change(before, after, own));

    /// <summary>Such as <c>Cancel:bob Request:bob,cat</c>.</summary>
    public static string Sent(SchedulePlan plan) => string.Join(' ', plan.Messages.Select(
        message => $"{message.Method}:{string.Join(',', message.Recipients.Select(address => address.Split('@')[0]).Order(StringComparer.Ordinal))}"));

    public static byte[] Render(SchedulePlan plan, CalendarUser to, CalendarUser? from = null, int second = 0) =>
        ItipWriter.Render(plan.Messages.Single(message => message.Recipients.Contains(to.Address)), to.Address, from ?? Ann, Now.AddSeconds(second), null);

    /// <summary>The unfolded text.</summary>
    public static string Text(byte[]? body) => Encoding.UTF8.GetString(body!).Replace("\r\n ", string.Empty, StringComparison.Ordinal);

    public static byte[] Replace(byte[] body, string old, string text)
    {
        Assert.Contains(old, Text(body), StringComparison.Ordinal);
        return Encoding.UTF8.GetBytes(Text(body).Replace(old, text, StringComparison.Ordinal));
    }

    public static List<Component> PartsOf(byte[]? body) => ComponentReader.Read(body).Components.FindAll(part => part.Name == "VEVENT");

    /// <summary>A property of each component; <c>-</c> where there is none.</summary>
    public static string Values(byte[]? body, string name) => string.Join(' ', PartsOf(body).Select(part => part.Find(name)?.Value ?? "-"));

    /// <summary>The first letter of a guest's answer in each component; <c>-</c> where the guest is not named.</summary>
    public static string Answers(byte[]? body, CalendarUser guest) => string.Concat(PartsOf(body).Select(part => AnswerIn(part, guest)));

    public static char AnswerIn(Component part, CalendarUser guest) =>
        part.Lines.Find(line => line.Name == "ATTENDEE" && line.Value == $"mailto:{guest.Address}") is { } own ? (own.Parameter("PARTSTAT") ?? "N")[0] : '-';

    /// <summary>The instances that name a guest and are not cancelled, as the calendar shows them.</summary>
    public static List<string> Agenda(byte[]? body, CalendarUser guest, bool withAnswers = true)
    {
        var series = body is null ? null : new EventSeries(body, DatabaseClock.Utc);
        if (series is null || (series.NameOf(series.Main) is null && EventFields.Of(series.Main).IsCancelled))
            return [];
        return [.. series.Between(Now.UtcDateTime, Now.UtcDateTime.AddYears(2))
            .Where(one => AnswerIn(one.Component, guest) != '-' && !EventFields.Of(one.Component).IsCancelled)
            .Select(one => $"{one.StartUtc:MMdd-HHmm}-{one.EndUtc:HHmm} {one.Component.Find("SUMMARY")?.Value}"
                + (withAnswers ? $" {AnswerIn(one.Component, guest)}" : null)).Order(StringComparer.Ordinal)];
    }

    public static IncomingResult Receive(byte[]? existing, byte[] message, CalendarUser from, CalendarUser to) =>
        ItipReceiver.Apply(existing, message, from.Address, to, isQuiet: false);

    public static byte[] Applied(byte[]? existing, byte[] message, CalendarUser from, CalendarUser to)
    {
        var result = Receive(existing, message, from, to);
        Assert.Equal(IncomingOutcome.Applied, result.Outcome);
        CalendarObject.Read(result.Body);
        Assert.Equal(IncomingOutcome.Outdated, Receive(result.Body, message, from, to).Outcome);
        return result.Body!;
    }
}
