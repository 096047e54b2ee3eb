using System.Buffers;
using System.Collections.Frozen;
using System.Text;

namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Filters a calendar item by its <c>CLASS</c> for the recipient of a read-only share (RFC 5545 section 3.8.1.3).</summary>
/// <remarks>The strictest class in a series applies to all its components, because programs set it on one component and mean the whole series.</remarks>
internal static class ReadersView
{
    /// <summary>The title of a confidential item.</summary>
    public const string Busy = "Busy";

    private const int Public = 0, Confidential = 1, Private = 2;

    /// <summary>The properties that describe an item's timing without revealing its content.</summary>
    public static readonly FrozenSet<string> Times = FrozenSet.Create(
        StringComparer.Ordinal, "UID", "DTSTAMP", "SEQUENCE", "DTSTART", "DTEND", "DUE", "DURATION", "RRULE", "RDATE", "EXRULE", "EXDATE", "RECURRENCE-ID", "TRANSP", "STATUS", "CLASS");

    private static readonly FrozenSet<string> Frame = FrozenSet.Create(StringComparer.Ordinal, "VERSION", "PRODID", "CALSCALE");

    /// <summary>Removes the parts that the recipient may not see.</summary>
    /// <param name="body">A calendar object.</param>
    /// <param name="withReminders">Whether the recipient wants the owner's reminders.</param>
    /// <returns>The same array if nothing was removed; <see langword="null"/> if the item is private or malformed.</returns>
    public static byte[]? Of(byte[] body, bool withReminders)
    {
        if (TryRead(body) is not { } calendar)
            return null;
        var parts = calendar.Components.FindAll(part => part.Name != "VTIMEZONE");
        var strictness = StrictnessOf(FindStrictestClass(parts));
        if (strictness == Private)
            return null;
        if (strictness == Confidential)
        {
            calendar.Lines.RemoveAll(line => !Frame.Contains(line.Name));
            parts.ForEach(LeaveTimes);
        }
        else if (withReminders || parts.Sum(part => part.Components.RemoveAll(inner => inner.Name == "VALARM")) == 0)
        {
            return body;
        }

        var output = new ArrayBufferWriter<byte>(body.Length);
        ContentLineWriter.WriteSource(output, calendar);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>The <c>CLASS</c> line that hides the most; <see langword="null"/> if the components have none.</summary>
    public static ContentLine? FindStrictestClass(IEnumerable<Component> parts) =>
        parts.SelectMany(part => part.Lines).Where(line => line.Name == "CLASS").MaxBy(StrictnessOf);

    /// <summary>Orders <c>CLASS</c> lines by how much they hide. An unknown class is private.</summary>
    public static int StrictnessOf(ContentLine? line) => line?.Value.Trim().ToUpperInvariant() switch
    {
        null or "" or "PUBLIC" => Public,
        "CONFIDENTIAL" => Confidential,
        _ => Private,
    };

    /// <summary>Reduces an event or a task to its times and the title "Busy".</summary>
    public static void LeaveTimes(Component part)
    {
        part.Components.Clear();
        part.Lines.RemoveAll(line => !Times.Contains(line.Name));
        part.Lines.Add(new ContentLine(string.Empty, "SUMMARY", [], Encoding.UTF8.GetBytes(Busy), Encoding.UTF8.GetBytes($"SUMMARY:{Busy}\r\n")));
    }

    private static Component? TryRead(byte[] body)
    {
        try
        {
            return ComponentReader.Read(body);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }
}
