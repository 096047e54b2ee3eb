using System.Text;
using OrleansPim.Formats;
using OrleansPim.Grains.History;

namespace OrleansPim.Tests.Formats.Editing;

/// <summary>Goal: the grain's edit of a restored event agrees with this parser, and changes only the stamps. Method: unusual but valid bodies.</summary>
public sealed class EventStampsTests
{
    private const string Marks = "SEQUENCE:4|DTSTAMP:20310101T000000Z|";
    private const string Alarm = "BEGIN:VALARM|SEQUENCE:9|END:VALARM|";

    private static readonly DateTime Now = new(2031, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData("", Marks)]
    [InlineData("SEQUENCE:x|", Marks)]
    [InlineData("se| quence;X-A=\"b:c\":| 2|DTSTAMP:99991231T235959Z|", Marks)]
    [InlineData("SEQUENCE:1|SEQUENCE:2|", "SEQUENCE:4|" + Marks)]
    [InlineData("DTSTAMP:20310101T000005Z|LAST-MODIFIED:1|", "DTSTAMP:20310101T000006Z|LAST-MODIFIED:20310101T000006Z|SEQUENCE:4|")]
    [InlineData("SUMMARY:Ä| SEQUENCE:7|" + Alarm, "SUMMARY:Ä| SEQUENCE:7|" + Marks + Alarm)]
    [InlineData("SEQUENCE:3|", null)]
    public void Only_the_stamps_change(string earlier, string? expected) => Assert.All((string[])["\r\n", "\n"], ending => Assert.Equal(
        expected is null ? null : Task(expected, ending), EventStamps.Raise(Task("SEQUENCE:3|", ending), Task(earlier, ending), Now)));

    [Fact]
    public void Highest_sequence_does_not_overflow() =>
        Assert.Equal(Task("SEQUENCE:2147483647|DTSTAMP:20310101T000000Z|"), EventStamps.Raise(Task("SEQUENCE:2147483647|"), Task(string.Empty), Now));

    [Theory, InlineData(2, true), InlineData(1, false)]
    public void Result_stays_within_the_line_limit_of_the_parser(int spareLines, bool isRaised)
    {
        var lines = string.Concat(Enumerable.Repeat("X:1|", ContentLineReader.MaximumLines - spareLines - 8));

        Assert.Equal(isRaised, EventStamps.Raise(Task("SEQUENCE:3|"), Task(lines), Now) is not null);
    }

    [Theory, InlineData(""), InlineData("END:VTODO\nEND:VTODO\n:"), InlineData("BEGIN:VCALENDAR\nBEGIN:VTODO\nSEQUENCE:1")]
    public void Body_that_is_no_calendar_object_is_left_alone(string body)
    {
        Assert.Null(EventStamps.Raise(Task("SEQUENCE:3|"), Encoding.UTF8.GetBytes(body), Now));
        Assert.Null(EventStamps.Raise(Encoding.UTF8.GetBytes(body), Task(string.Empty), Now));
    }

    private static byte[] Task(string lines, string ending = "\r\n") => Encoding.UTF8.GetBytes(
        $"\uFEFFBEGIN:VCALENDAR|BEGIN:VTIMEZONE|LAST-MODIFIED:1|END:VTIMEZONE|BEGIN:VTODO|UID:a|{lines}END:VTODO|END:VCALENDAR"
            .Replace("|", ending, StringComparison.Ordinal));
}
