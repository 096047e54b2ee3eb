using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Normalizes the dates of an imported event or task to forms that phones understand. Its other lines are unchanged.</summary>
internal static partial class EventDates
{
    private const int DayLength = 8;
    private const int Noon = 12;
    private const string Until = "UNTIL=";

    private static readonly HashSet<string> Dates = ["DTSTART", "DTEND", "DUE", "RECURRENCE-ID", "EXDATE", "RDATE"];

    /// <summary>Rewrites the date-times of an all-day event as dates. Returns any other event unchanged.</summary>
    /// <param name="component">The event.</param>
    /// <param name="source">The event's original bytes.</param>
    /// <remarks>
    /// Exchange and other programs identify the exceptions of an all-day event by a date-time at midnight. Phones find no instance at that time, so deleted
    /// instances reappear, and moved ones appear twice.
    /// </remarks>
    public static ReadOnlyMemory<byte> AsWholeDays(Component component, ReadOnlyMemory<byte> source)
    {
        var isFlagged = "TRUE".Equals(component.Find("X-MICROSOFT-CDO-ALLDAYEVENT")?.Value.Trim(), StringComparison.OrdinalIgnoreCase);
        if (component.Find("DTSTART") is not { } start || !IsDay(start, isFlagged))
            return source;
        var (first, wasMoment) = (DayOf(start.Value), IsMoment(start));
        if (!component.Lines.Exists(line => Mend(line) is not null))
            return source;
        var output = new ArrayBufferWriter<byte>(source.Length);
        Rewrite(output, component, Mend);
        return output.WrittenMemory;

        // The end is exclusive and later than the start (RFC 5545 section 3.8.2.2). A day also needs UNTIL and DURATION in days (3.3.10, 3.8.2.5).
        string? Mend(ContentLine line) => line.Name switch
        {
            "DTEND" when DayOrTime().IsMatch(line.Value.Trim()) && string.CompareOrdinal(EndDayOf(line.Value), first) <= 0 =>
                $";VALUE=DATE:{AddDays(first, 1)}",
            "DTEND" when IsMoment(line) => $";VALUE=DATE:{EndDayOf(line.Value)}",
            "DUE" when !wasMoment => null,
            "RRULE" when wasMoment => WithUntil(line, until => LastDayOf(until.Local, until.IsUtc)),
            "DURATION" when wasMoment && ICalendarDuration.TryParse(line.Value, out var length) =>
                string.Create(CultureInfo.InvariantCulture, $":P{Math.Max(1, Math.Round(length.TotalDays))}D"),
            _ => IsMoment(line) ? $";VALUE=DATE:{string.Join(',', TextList.Entries(line.Value).Select(DayOf))}" : null,
        };
    }

    /// <summary>Whether a component has times without a zone.</summary>
    public static bool AreFloating(Component component) => component.Lines.Exists(IsFloating);

    /// <summary>Writes a component with its floating times in the file's default zone (<c>X-WR-TIMEZONE</c>).</summary>
    public static void WriteInZone(ArrayBufferWriter<byte> output, Component component, string zone) => Rewrite(output, component, line =>
        IsFloating(line) ? $";TZID={zone}:{line.Value.Trim()}"
        : line.Name == "RRULE" && component.Find("DTSTART") is { } start && IsFloating(start) ? WithUntil(line, until => InUtc(until, zone))
        : null);

    /// <summary>A rule with another <c>UNTIL</c>; <see langword="null"/> if that is missing or a day.</summary>
    private static string? WithUntil(ContentLine rule, Func<ICalendarDate, string> write)
    {
        var parts = rule.Value.Trim().Split(';', RecurrenceRuleReader.MaximumTextLength);
        var index = Array.FindIndex(parts, part => part.StartsWith(Until, StringComparison.OrdinalIgnoreCase));
        if (index < 0 || !ICalendarDate.TryParse(parts[index].AsSpan(Until.Length), null, out var until) || until.IsDate)
            return null;
        parts[index] = Until + write(until);
        return $":{string.Join(';', parts)}";
    }

    // A start with a zone needs UNTIL in UTC (RFC 5545 section 3.3.10).
    private static string InUtc(ICalendarDate until, string zone) =>
        (until.IsUtc ? until.Local : DatabaseClock.Find(zone)!.ToUtc(until.Local)).ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);

    // Programs write either the first moment of the last day or its last minute.
    private static string LastDayOf(DateTime until, bool isUtc)
    {
        const int LastMinute = 59;
        var day = until.ToString("yyyyMMdd", CultureInfo.InvariantCulture);
        return isUtc ? AddDays(day, (until.Hour >= Noon ? 1 : 0) - (until.Minute == LastMinute ? 1 : 0)) : day;
    }

    // A rewritten line keeps only its name and its RANGE parameter. The callback supplies the other parameters and the value.
    private static void Rewrite(ArrayBufferWriter<byte> output, Component component, Func<ContentLine, string?> mend)
    {
        ContentLineWriter.WriteSource(output, component.Begin);
        foreach (var line in component.Lines)
        {
            if (mend(line) is { } mended)
                ContentLineWriter.WriteFolded(output, $"{line.Name}{(line.Parameter("RANGE") is { } range ? $";RANGE={range}" : string.Empty)}{mended}");
            else
                ContentLineWriter.WriteSource(output, line);
        }

        foreach (var inner in component.Components)
            ContentLineWriter.WriteSource(output, inner);
        ContentLineWriter.WriteSource(output, component.End!);
    }

    private static bool IsFloating(ContentLine line) =>
        Dates.Contains(line.Name) && line.Parameter("TZID") is null && LocalTimes().IsMatch(line.Value);

    private static bool IsDay(ContentLine start, bool isFlagged) => DayOrTime().Match(start.Value.Trim()) is { Success: true } form
        && (!form.Groups["time"].Success || "DATE".Equals(start.Parameter("VALUE"), StringComparison.OrdinalIgnoreCase) || (isFlagged && form.Groups["time"].Value == "T000000"));

    private static bool IsMoment(ContentLine line) => Dates.Contains(line.Name)
        && TextList.Entries(line.Value) is var parts && parts.All(DayOrTime().IsMatch) && parts.Any(part => part.Length != DayLength);

    /// <summary>Returns the date that a midnight time stands for. For zones ahead of UTC, a UTC value falls on the previous evening.</summary>
    private static string DayOf(string text) => text.Trim() is [.., 'Z'] ? EndDayOf(text) : text.Trim()[..DayLength];

    /// <summary>The day whose midnight is nearest: an event that ends at 23:59 includes that day.</summary>
    private static string EndDayOf(string text)
    {
        var form = DayOrTime().Match(text.Trim());
        var (day, time) = (form.Groups["day"].Value, form.Groups["time"]);
        return time.Success && int.Parse(time.ValueSpan[1..3], CultureInfo.InvariantCulture) >= Noon ? AddDays(day, 1) : day;
    }

    private static string AddDays(string day, int count) =>
        DateOnly.TryParseExact(day, "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
        && date.DayNumber + count is >= 0 and var number && number <= DateOnly.MaxValue.DayNumber
            ? DateOnly.FromDayNumber(number).ToString("yyyyMMdd", CultureInfo.InvariantCulture)
            : day;

    [GeneratedRegex("^(?<day>[0-9]{8})(?<time>T[0-9]{6})?(?<utc>Z)?$")]
    private static partial Regex DayOrTime();

    [GeneratedRegex(@"^\s*[0-9]{8}T[0-9]{6}(?:,[0-9]{8}T[0-9]{6})*\s*$")]
    private static partial Regex LocalTimes();
}
