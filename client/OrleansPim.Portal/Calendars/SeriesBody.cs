using System.Buffers;
using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Portal.Calendars;

/// <summary>Reduces a series to the lines that give its instances their times, titles, places and refusals. It is only read by lists, never stored.</summary>
internal static class SeriesBody
{
    /// <summary>A longer title or place is cut. Lists show far less.</summary>
    private const int MaximumTextLength = 2_000;

    public static byte[] Of(CalendarObject calendar)
    {
        var body = new ArrayBufferWriter<byte>();
        body.Write("BEGIN:VCALENDAR\r\n"u8);
        foreach (var component in calendar.Root.Components.Where(component => component.Name == "VTIMEZONE" || component.Name == calendar.ComponentName))
            Write(body, component);
        body.Write("END:VCALENDAR\r\n"u8);
        return body.WrittenSpan.ToArray();
    }

    private static void Write(ArrayBufferWriter<byte> body, Component component)
    {
        body.Write(component.Begin.Source.Span);
        foreach (var line in component.Lines)
        {
            if (line.Name is "SUMMARY" or "LOCATION" && line.Source.Length > MaximumTextLength)
                Encoding.UTF8.GetBytes($"{line.Name}:{ItemTitle.Cut(line.Value, MaximumTextLength)}\r\n", body);
            else if (IsNeeded(line.Name) || Decliners.IsOne(line))
                body.Write(line.Source.Span);
        }

        foreach (var observance in component.Components.Where(_ => component.Name == "VTIMEZONE"))
            Write(body, observance);
        body.Write(component.End!.Source.Span);
    }

    private static bool IsNeeded(string name) => name is "UID" or "DTSTART" or "DTEND" or "DUE" or "DURATION" or "RRULE" or "RDATE" or "EXRULE" or "EXDATE"
        or "RECURRENCE-ID" or "SEQUENCE" or "SUMMARY" or "LOCATION" or "STATUS" or "CLASS" or "TZID" or "TZOFFSETFROM" or "TZOFFSETTO" or "X-LIC-LOCATION";
}
