using System.Globalization;

namespace OrleansPim.Formats;

/// <summary>The parts of an <c>RRULE</c>, checked for form, so that expanding it cannot fail (RFC 5545 section 3.3.10).</summary>
internal sealed record RecurrenceRule
{
    public RecurrenceFrequency Frequency { get; init; }

    /// <summary>The number of periods between repetitions (<c>INTERVAL</c>).</summary>
    public int Interval { get; init; } = 1;

    /// <summary>How many instances; <see langword="null"/> when not limited by number.</summary>
    public long? Count { get; init; }

    /// <summary>The last moment (inclusive); <see langword="null"/> when not limited by time.</summary>
    public ICalendarDate? Until { get; init; }

    /// <summary>On which day a week begins.</summary>
    public DayOfWeek WeekStart { get; init; } = DayOfWeek.Monday;

    public IReadOnlyList<int> Seconds { get; init; } = [];

    public IReadOnlyList<int> Minutes { get; init; } = [];

    public IReadOnlyList<int> Hours { get; init; } = [];

    public IReadOnlyList<RecurrenceDay> Days { get; init; } = [];

    public IReadOnlyList<int> MonthDays { get; init; } = [];

    public IReadOnlyList<int> YearDays { get; init; } = [];

    public IReadOnlyList<int> Weeks { get; init; } = [];

    public IReadOnlyList<int> Months { get; init; } = [];

    /// <summary>The selected positions among a period's instances (<c>BYSETPOS</c>), from 1, or from -1 backwards.</summary>
    public IReadOnlyList<int> Positions { get; init; } = [];

    /// <summary>How a day that does not exist in a month is handled (RFC 7529 section 4.1).</summary>
    public RecurrenceSkip Skip { get; init; }

    /// <summary>Whether the rule has a non-Gregorian <c>RSCALE</c> or an unknown <c>SKIP</c>, so that its instances cannot be computed.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether the rule has a <c>BY</c> part that selects days.</summary>
    public bool ChoosesDays => Days.Count + MonthDays.Count + YearDays.Count + Weeks.Count > 0;

    /// <summary>Whether every period has exactly one instance.</summary>
    public bool IsPlain => Frequency <= RecurrenceFrequency.Weekly && !ChoosesDays
        && Seconds.Count + Minutes.Count + Hours.Count + Months.Count + Positions.Count == 0;

    public static bool TryParse(string text, out RecurrenceRule rule) => RecurrenceRuleReader.TryRead(text, out rule);
}

/// <summary>The period of a rule, from the shortest to the longest.</summary>
internal enum RecurrenceFrequency
{
    Secondly = 1,
    Minutely = 2,
    Hourly = 3,
    Daily = 4,
    Weekly = 5,
    Monthly = 6,
    Yearly = 7,
}

/// <summary>One element of <c>BYDAY</c>.</summary>
/// <param name="Day">The day of the week.</param>
/// <param name="Ordinal">Which one of the month or year, from 1, or from -1 backwards; 0 for every one.</param>
internal readonly record struct RecurrenceDay(DayOfWeek Day, int Ordinal);

/// <summary>How a rule handles an instance on a nonexistent date, such as 30 February.</summary>
internal enum RecurrenceSkip
{
    /// <summary>The instance is omitted.</summary>
    Omit,

    /// <summary>The instance moves to the last day of that month.</summary>
    Backward,

    /// <summary>The instance moves to the first day of the next month.</summary>
    Forward,
}

/// <summary>Reads the text of an <c>RRULE</c>.</summary>
internal static class RecurrenceRuleReader
{
    /// <summary>The longest rule, in characters.</summary>
    public const int MaximumTextLength = 4_096;

    private static readonly Dictionary<string, DayOfWeek> WeekDays = new(StringComparer.Ordinal)
    {
        ["SU"] = DayOfWeek.Sunday,
        ["MO"] = DayOfWeek.Monday,
        ["TU"] = DayOfWeek.Tuesday,
        ["WE"] = DayOfWeek.Wednesday,
        ["TH"] = DayOfWeek.Thursday,
        ["FR"] = DayOfWeek.Friday,
        ["SA"] = DayOfWeek.Saturday,
    };

    /// <returns><see langword="false"/> if it is malformed.</returns>
    public static bool TryRead(string text, out RecurrenceRule rule)
    {
        rule = new RecurrenceRule();
        if (text.Length > MaximumTextLength)
            return false;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var parts = text.ToUpperInvariant().AsSpan().Trim().TrimEnd(';');
        foreach (var range in parts.Split(';'))
        {
            var part = parts[range];
            var name = TextList.First(part, '=').ToString();
            if (name.Length == 0 || name.Length == part.Length || !seen.Add(name) || Read(name, part[(name.Length + 1)..], rule) is not { } more)
                return false;
            rule = more;
        }
        return rule.Frequency != 0;
    }

    private static RecurrenceRule? Read(string name, ReadOnlySpan<char> value, RecurrenceRule rule) => name switch
    {
        "FREQ" => Enum.TryParse<RecurrenceFrequency>(value, ignoreCase: true, out var frequency) && char.IsAsciiLetter(value[0])
            ? rule with { Frequency = frequency }
            : null,
        "COUNT" => long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? rule with { Count = count }
            : null,
        "UNTIL" => ICalendarDate.TryParse(value, null, out var until) ? rule with { Until = until } : null,
        "INTERVAL" => int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var interval) && interval > 0
            ? rule with { Interval = interval }
            : null,
        "RSCALE" => rule with { IsForeign = value is not ("GREGORIAN" or "GREGORY" or "ISO8601") },
        "SKIP" => Enum.TryParse<RecurrenceSkip>(value, ignoreCase: true, out var skip) && char.IsAsciiLetter(value[0])
            ? rule with { Skip = skip }
            : rule with { IsForeign = true },
        "WKST" => WeekDays.TryGetValue(value.ToString(), out var day) ? rule with { WeekStart = day } : null,
        _ => ReadList(name, value, rule),
    };

    private static RecurrenceRule? ReadList(string name, ReadOnlySpan<char> value, RecurrenceRule rule) => name switch
    {
        "BYSECOND" => Numbers(value, 0, 60) is { } numbers ? rule with { Seconds = numbers } : null,
        "BYMINUTE" => Numbers(value, 0, 59) is { } numbers ? rule with { Minutes = numbers } : null,
        "BYHOUR" => Numbers(value, 0, 23) is { } numbers ? rule with { Hours = numbers } : null,
        "BYMONTH" => Numbers(value, 1, 12, mayBeLeap: true) is { } numbers ? rule with { Months = numbers } : null,
        "BYMONTHDAY" => Numbers(value, -31, 31) is { } numbers ? rule with { MonthDays = numbers } : null,
        "BYYEARDAY" => Numbers(value, -366, 366) is { } numbers ? rule with { YearDays = numbers } : null,
        "BYWEEKNO" => Numbers(value, -53, 53) is { } numbers ? rule with { Weeks = numbers } : null,
        "BYSETPOS" => Numbers(value, -366, 366) is { } numbers ? rule with { Positions = numbers } : null,
        "BYDAY" => Days(value) is { } days ? rule with { Days = days } : null,

        // Extensions and future rule parts stay in the body, and are ignored here.
        _ => rule,
    };

    // Accepts the leap months of other calendars, such as 5L (RFC 7529 section 4.2), because such rules are stored but not expanded.
    private static List<int>? Numbers(ReadOnlySpan<char> value, int minimum, int maximum, bool mayBeLeap = false)
    {
        var numbers = new SortedSet<int>();
        foreach (var range in value.Split(','))
        {
            var part = mayBeLeap && value[range].EndsWith('L') ? value[range][..^1] : value[range];
            if (!int.TryParse(part, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                || number < minimum || number > maximum || (minimum < 0 && number == 0))
            {
                return null;
            }
            numbers.Add(number);
        }
        return [.. numbers];
    }

    private static List<RecurrenceDay>? Days(ReadOnlySpan<char> value)
    {
        const int MaximumOrdinal = 53;
        var days = new List<RecurrenceDay>(value.Count(',') + 1);
        foreach (var range in value.Split(','))
        {
            var part = value[range];
            if (part.Length < 2 || !WeekDays.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(part[^2..], out var day))
                return null;
            var ordinal = 0;
            var hasOrdinal = part.Length > 2;
            if (hasOrdinal && (!int.TryParse(part[..^2], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out ordinal)
                || ordinal is 0 or < -MaximumOrdinal or > MaximumOrdinal))
            {
                return null;
            }
            days.Add(new RecurrenceDay(day, ordinal));
        }
        return days;
    }
}
