namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Resolves the time zones (clocks) of one calendar object, and converts its dates between local time and UTC.</summary>
/// <param name="calendar">The <c>VCALENDAR</c> with its <c>VTIMEZONE</c> components.</param>
/// <param name="floating">The clock for times without a zone, and for days.</param>
/// <param name="budget">Limits the work of evaluating zone definitions.</param>
internal sealed class ClockSet(Component calendar, ILocalClock floating, StepBudget budget)
{
    private readonly Dictionary<string, ILocalClock> _clocks = new(StringComparer.Ordinal);

    /// <summary>Whether a text is an iCalendar object with one time zone and nothing else (RFC 4791 sections 5.2.2 and 9.8).</summary>
    public static bool IsTimeZone(string iCalendar)
    {
        try
        {
            var root = ComponentReader.Read(System.Text.Encoding.UTF8.GetBytes(iCalendar.Trim()));
            return root.Name == "VCALENDAR" && root.Components is [{ Name: "VTIMEZONE" } zone] && zone.Find("TZID") is not null;
        }
        catch (ContentFormatException)
        {
            return false;
        }
    }

    /// <summary>Reads the clock of a calendar's or a query's time zone, which is a whole iCalendar object.</summary>
    /// <returns>UTC if the text is missing, malformed or has no zone.</returns>
    public static ILocalClock ReadFloating(string? iCalendar, StepBudget budget)
    {
        if (string.IsNullOrWhiteSpace(iCalendar))
            return DatabaseClock.Utc;
        try
        {
            var root = ComponentReader.Read(System.Text.Encoding.UTF8.GetBytes(iCalendar));
            var zone = root.Components.FirstOrDefault(component => component.Name == "VTIMEZONE");
            return zone is null ? DatabaseClock.Utc : NewClock(zone.Find("TZID")?.Value.Trim() ?? string.Empty, zone, budget);
        }
        catch (ContentFormatException)
        {
            return DatabaseClock.Utc;
        }
    }

    /// <summary>Whether the object or the time zone database defines a zone. Times in any other zone are treated as floating.</summary>
    public bool Knows(string zoneId) => Find(zoneId) != floating;

    /// <summary>Converts a date to UTC.</summary>
    public DateTime ToUtc(ICalendarDate date)
    {
        if (date.IsUtc)
            return date.Local;
        return (date.ZoneId is { } id ? Find(id) : floating).ToUtc(date.Local);
    }

    /// <summary>Converts a UTC time to the zone of another date. An ambiguous local time is read as its first occurrence.</summary>
    /// <param name="utc">The moment.</param>
    /// <param name="form">The date whose zone is used. Its offset is the first estimate.</param>
    /// <exception cref="ArgumentOutOfRangeException">The result is outside the range of DateTime.</exception>
    public DateTime ToLocal(DateTime utc, ICalendarDate form)
    {
        // A clock converts only from local time to UTC, so the inverse is an estimate followed by one correction.
        var guess = form.Local + (utc - ToUtc(form));
        return guess + (utc - ToUtc(form with { Local = guess }));
    }

    /// <summary>Converts a UTC time to a local time that really occurs in the zone of another date.</summary>
    /// <remarks><see cref="ToLocal"/> may instead return a skipped time that stands for the same moment, which can name an instance of a series.</remarks>
    public DateTime WallTimeAt(DateTime utc, ICalendarDate form)
    {
        if (utc.Year is 1 or 9999)
            return ToLocal(utc, form with { Local = utc });

        // Tries the offsets before and after the nearest transition. Neither round-trips for the second occurrence of an ambiguous time.
        var (before, after) = (ByOffsetAt(utc.AddDays(-2)), ByOffsetAt(utc.AddDays(2)));
        return ToUtc(after) != utc && ToUtc(before) == utc ? before.Local : after.Local;

        ICalendarDate ByOffsetAt(DateTime local) => form with { Local = utc + (local - ToUtc(form with { Local = local })) };
    }

    /// <summary>Converts an EXDATE or RECURRENCE-ID to the value type (date or date-time) of its series' start.</summary>
    /// <remarks>
    /// The types must match (RFC 5545 section 3.8.5.1), but many programs identify an all-day instance by its midnight, and some identify a timed instance by
    /// its date.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The result is outside the range of DateTime.</exception>
    public ICalendarDate InFormOf(ICalendarDate date, ICalendarDate start)
    {
        if (date.IsDate == start.IsDate)
            return date;
        if (!start.IsDate)
            return start with { Local = date.Local + start.Local.TimeOfDay };
        var isMoment = date.IsUtc && date.Local.TimeOfDay != TimeSpan.Zero;
        return start with { Local = (isMoment ? ToLocal(date.Local, start) : date.Local).Date };
    }

    /// <summary>The clock of a zone name; the floating one if the name is unknown.</summary>
    public ILocalClock Find(string id)
    {
        if (_clocks.TryGetValue(id, out var clock))
            return clock;

        // The zone's name is a text with escapes, and a reference to it is quoted.
        var name = EscapedText.Resolve(id);
        var zone = calendar.Components.FirstOrDefault(component => component.Name == "VTIMEZONE" && component.Find("TZID")?.Text.Trim() == name);
        clock = zone is null ? DatabaseClock.Find(id) ?? floating : NewClock(id, zone, budget);
        _clocks.Add(id, clock);
        return clock;
    }

    private static ILocalClock NewClock(string id, Component zone, StepBudget budget)
    {
        var known = DatabaseClock.Find(id) ?? (zone.Find("X-LIC-LOCATION") is { } location ? DatabaseClock.Find(location.Value.Trim()) : null);
        return known is not null && ZoneCopy.IsOf(zone, known, DatabaseClock.IsOfWindows(id)) && !NewerZone.Is(zone, known.Zone, ZoneDatabase.Current.Year)
            ? known
            : new ObservanceClock(zone, budget);
    }
}

/// <summary>A time zone (a clock), which converts local time to UTC.</summary>
internal interface ILocalClock
{
    /// <summary>Converts to UTC. An ambiguous time is read as its first occurrence, and a skipped time is shifted forward.</summary>
    DateTime ToUtc(DateTime local);
}

/// <summary>Distinguishes a <c>VTIMEZONE</c> that copies a zone of the database from one that has the same name but different offsets.</summary>
/// <remarks>
/// Copies are often outdated or truncated, so the database takes precedence over them. A different definition, such as Exchange writes for customized servers,
/// applies as written (RFC 5545 section 3.6.5).
/// </remarks>
internal static class ZoneCopy
{
    private const int MaximumObservances = 16;

    // Several years are sampled, because a copy may predate a change of the zone's rules.
    private static readonly int[] Years = [2010, 2020, 2026];

    /// <summary>Whether a definition agrees with a zone of the database.</summary>
    /// <param name="definition">The <c>VTIMEZONE</c>.</param>
    /// <param name="known">The zone of that name.</param>
    /// <param name="isExact">Whether a definition with a single observance applies all year, instead of being a truncated copy.</param>
    public static bool IsOf(Component definition, DatabaseClock known, bool isExact)
    {
        var offsets = new HashSet<TimeSpan>();
        foreach (var observance in definition.Components.Take(MaximumObservances))
        {
            if (ObservanceClock.TryReadOffset(observance.Find("TZOFFSETTO"), out var offset))
                offsets.Add(offset);
        }

        if (offsets.Count == 0 || Array.Exists(Years, year => known.OffsetsIn(year).All(offsets.Contains)))
            return true;
        return !isExact && definition.Components.Count == 1 && Array.Exists(Years, year => known.OffsetsIn(year).Any(offsets.Contains));
    }
}
