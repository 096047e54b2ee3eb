namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Bodies in which many lines or components share one text.</summary>
internal static class LargeItems
{
    /// <summary>A daily series with the UID "s".</summary>
    public static string Series(int exceptions, string more = "") => Samples.Calendar(
        $"BEGIN:VEVENT\r\nUID:s\r\nDTSTART:20300101T090000Z\r\nRRULE:FREQ=DAILY\r\n{more}END:VEVENT\r\n"
        + string.Concat(Enumerable.Range(1, exceptions).Select(day => new DateOnly(2030, 1, 1).AddDays(day)).Select(day => FormattableString.Invariant(
            $"BEGIN:VEVENT\r\nUID:s\r\nRECURRENCE-ID:{day:yyyyMMdd}T090000Z\r\nDTSTART:{day:yyyyMMdd}T100000Z\r\nEND:VEVENT\r\n"))));

    /// <summary>A card with one group of many lines, whose label grows with their number.</summary>
    public static string Card(string uid, int lines, Func<int, string> line) =>
        $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Same\r\nTEL:123456789\r\n{string.Concat(Enumerable.Range(0, lines).Select(n => $"g.{line(n)}\r\n"))}"
        + $"g.X-ABLABEL:\\,{new string('l', 100 * lines)}\r\nEND:VCARD\r\n";

    /// <summary>A calendar file whose events all name one time zone.</summary>
    public static string Calendar(int events, int zoneLength) => Samples.Calendar(
        $"BEGIN:VTIMEZONE\r\nTZID:Z\r\nX-PAD:{new string('p', zoneLength)}\r\n"
        + "BEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n"
        + string.Concat(Enumerable.Range(0, events).Select(
            n => $"BEGIN:VEVENT\r\nUID:{n}\r\nDTSTART;TZID=Z:20300101T090000\r\nSUMMARY:{n}\r\nEND:VEVENT\r\n")));
}
