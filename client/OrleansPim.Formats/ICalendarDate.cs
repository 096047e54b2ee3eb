namespace OrleansPim.Formats;

/// <summary>A date or date with time as written: in UTC, in a named zone, or floating.</summary>
/// <param name="Local">The written clock reading; midnight for a date.</param>
/// <param name="IsDate">Whether it is a date without a time.</param>
/// <param name="IsUtc">Whether it is in UTC.</param>
/// <param name="ZoneId">The <c>TZID</c>; <see langword="null"/> for a date, UTC and floating time.</param>
internal readonly record struct ICalendarDate(DateTime Local, bool IsDate, bool IsUtc, string? ZoneId)
{
    private const int DayLength = 8;
    private const int TimeLength = 15;

    /// <summary>Whether it is a time without a zone, which means the same local time everywhere.</summary>
    public bool IsFloating => !IsDate && !IsUtc && ZoneId is null;

    /// <summary>Whether another value has the same kind and zone, so that both can be compared as written.</summary>
    public bool HasFormOf(ICalendarDate other) => IsDate == other.IsDate && IsUtc == other.IsUtc && ZoneId == other.ZoneId;

    /// <summary>Reads a property's value with its <c>TZID</c>.</summary>
    public static bool TryParse(ContentLine line, out ICalendarDate date) => TryParse(line.Value.AsSpan().Trim(), line.Parameter("TZID"), out date);

    /// <summary>Reads <c>20261122</c>, <c>20261122T210000</c> or <c>20261122T210000Z</c>.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, string? zoneId, out ICalendarDate date)
    {
        date = default;
        if (text.Length == DayLength)
        {
            var isDate = TryParseDay(text, out var day);
            date = new ICalendarDate(day, IsDate: true, IsUtc: false, ZoneId: null);
            return isDate;
        }
        var isUtc = text.EndsWith('Z');
        var clock = isUtc ? text[..^1] : text;
        if (clock.Length != TimeLength || clock[DayLength] != 'T' || !TryParseDay(clock[..DayLength], out var time)
            || !TryParseNumber(clock.Slice(9, 2), out var hour) || !TryParseNumber(clock.Slice(11, 2), out var minute)
            || !TryParseNumber(clock.Slice(13, 2), out var second) || hour > 23 || minute > 59 || second > 60)
        {
            return false;
        }

        // A leap second (60) is legal in iCalendar but not in .NET, so it is read as second 59.
        time += new TimeSpan(hour, minute, Math.Min(second, 59));
        date = new ICalendarDate(time, IsDate: false, isUtc, isUtc ? null : zoneId);
        return true;
    }

    // By hand: an object may hold thousands of dates, and each would cost a general parser ten times as much.
    private static bool TryParseDay(ReadOnlySpan<char> text, out DateTime day)
    {
        day = default;
        if (!TryParseNumber(text[..4], out var year) || !TryParseNumber(text.Slice(4, 2), out var month) || !TryParseNumber(text.Slice(6, 2), out var date)
            || year < 1 || month is < 1 or > 12 || date < 1 || date > DateTime.DaysInMonth(year, month))
        {
            return false;
        }
        day = new DateTime(year, month, date);
        return true;
    }

    private static bool TryParseNumber(ReadOnlySpan<char> digits, out int number)
    {
        number = 0;
        foreach (var digit in digits)
        {
            if (!char.IsAsciiDigit(digit))
                return false;
            number = (number * 10) + (digit - '0');
        }
        return true;
    }
}
