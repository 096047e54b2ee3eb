using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Formats.ForeignFiles;

/// <summary>Goal: a meeting is what its newest message says, in whatever order they are read (RFC 5546). Method: messages as mail programs send them.</summary>
public sealed class EventMessageTests
{
    private const string Alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Reminder\r\nTRIGGER:-PT10M\r\nEND:VALARM\r\n";

    private static readonly string Weekly = Event(1, "DTSTART:20260105T090000Z\r\nDTEND:20260105T100000Z\r\nRRULE:FREQ=WEEKLY\r\nSTATUS:CONFIRMED\r\nATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:ann@example.org\r\n" + Alarm);

    [Fact]
    public void Cancelled_meeting_is_cancelled_and_an_older_invitation_does_not_bring_it_back()
    {
        var cancelled = Apply("CANCEL", Weekly, Event(2, "DTSTART:20260105T090000Z\r\nSUMMARY:Off\r\nSTATUS:CONFIRMED\r\n"))!;

        Assert.Contains("\r\nSTATUS:CANCELLED\r\n", cancelled, StringComparison.Ordinal);
        Assert.DoesNotContain("CONFIRMED", cancelled, StringComparison.Ordinal);
        Assert.DoesNotContain("VALARM", cancelled, StringComparison.Ordinal);
        Assert.Null(Apply("REQUEST", cancelled, Weekly));
    }

    /// <summary>A cancellation need not say when the meeting was.</summary>
    [Fact]
    public void Cancellation_without_a_time_leaves_the_meeting_where_it_was()
    {
        var cancelled = Apply("CANCEL", Weekly, Event(2, string.Empty))!;

        Assert.Contains("\r\nDTSTART:20260105T090000Z\r\n", cancelled, StringComparison.Ordinal);
        Assert.Contains("\r\nSTATUS:CANCELLED\r\n", cancelled, StringComparison.Ordinal);
        Assert.Contains("\r\nSEQUENCE:2\r\n", cancelled, StringComparison.Ordinal);
    }

    [Fact]
    public void New_version_takes_the_place_of_the_old_one_and_keeps_its_alarm()
    {
        var moved = Apply("REQUEST", Weekly, Event(2, "DTSTART:20260106T090000Z\r\n"))!;

        Assert.Contains("\r\nDTSTART:20260106T090000Z\r\n", moved, StringComparison.Ordinal);
        Assert.Contains("\r\nTRIGGER:-PT10M\r\n", moved, StringComparison.Ordinal);
        Assert.DoesNotContain("20260105T090000Z", moved, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("REQUEST", "DTSTART:20260112T150000Z\r\n", "DTSTART:20260112T150000Z")]
    [InlineData("CANCEL", "", "STATUS:CANCELLED")]
    public void Message_about_one_instance_leaves_the_others_alone(string method, string lines, string expected)
    {
        var changed = Apply(method, Weekly, Event(1, $"RECURRENCE-ID:20260112T090000Z\r\n{lines}"))!;

        Assert.Contains("\r\nRRULE:FREQ=WEEKLY\r\nSTATUS:CONFIRMED\r\n", changed, StringComparison.Ordinal);
        Assert.Contains($"\r\n{expected}\r\n", changed[changed.IndexOf("RECURRENCE-ID", StringComparison.Ordinal)..], StringComparison.Ordinal);
        Assert.Equal("a", CalendarObject.Read(Encoding.UTF8.GetBytes(changed)).Uid);
    }

    /// <summary>Found by reading: the added date took the place of the whole series (RFC 5546, section 3.2.4).</summary>
    [Fact]
    public void Message_that_adds_a_date_to_a_series_is_refused_and_replaces_nothing()
    {
        var added = Event(2, "DTSTART:20260107T090000Z\r\n");

        var refusal = Assert.Throws<ContentFormatException>(() => Apply("ADD", Weekly, added));

        Assert.Contains("stays as it is", refusal.Message, StringComparison.Ordinal);
        Assert.Null(Apply("ADD", Event(3, "DTSTART:20260105T090000Z\r\nRRULE:FREQ=WEEKLY\r\n"), added));
    }

    [Fact]
    public void Answer_of_somebody_who_was_invited_is_noted_down()
    {
        var answered = Apply("REPLY", Weekly, Event(1, "ATTENDEE;PARTSTAT=ACCEPTED:MAILTO:ann@example.org\r\n"))!;

        Assert.Contains("PARTSTAT=ACCEPTED", answered, StringComparison.Ordinal);
        Assert.Contains("RRULE:FREQ=WEEKLY", answered, StringComparison.Ordinal);
    }

    private static string Event(int sequence, string lines) =>
        Samples.Calendar($"BEGIN:VEVENT\r\nUID:a\r\nDTSTAMP:2026010{sequence}T000000Z\r\nSEQUENCE:{sequence}\r\n{lines}END:VEVENT\r\n");

    private static string? Apply(string method, string own, string message) =>
        EventMessage.Apply(method, Encoding.UTF8.GetBytes(own), Encoding.UTF8.GetBytes(message)) is { } changed ? Encoding.UTF8.GetString(changed) : null;
}
