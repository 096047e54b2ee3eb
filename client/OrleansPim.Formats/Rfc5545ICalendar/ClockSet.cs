namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>The clocks that one calendar object's times are read by.</summary>
/// <param name="calendar">The <c>VCALENDAR</c> with its <c>VTIMEZONE</c> components.</param>
/// <param name="floating">The clock for times without a zone, and for days.</param>
/// <param name="budget">What reading time zones may cost.</param>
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
    /// <returns>UTC if it is none.</returns>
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

    /// <summary>Whether the object defines a zone, or the database has it; the times of any other are read as those without a zone.</summary>
    public bool Knows(string zoneId) => Find(zoneId) != floating;

    /// <summary>When a written date is.</summary>
    public DateTime ToUtc(ICalendarDate date)
    {
        if (date.IsUtc)
            return date.Local;
        return (date.ZoneId is { } id ? Find(id) : floating).ToUtc(date.Local);
    }

    /// <summary>What the clock of another date shows at a moment; of a time that it shows twice the first counts.</summary>
    /// <param name="utc">The moment.</param>
    /// <param name="form">The date whose clock is asked; its own time is where the search begins.</param>
    /// <exception cref="ArgumentOutOfRangeException">That is beyond the calendar.</exception>
    public DateTime ToLocal(DateTime utc, ICalendarDate form)
    {
        // A clock tells UTC from local time and not the other way round, so it is asked twice.
        var guess = form.Local + (utc - ToUtc(form));
        return guess + (utc - ToUtc(form with { Local = guess }));
    }

    /// <summary>The time that the clock of another date really shows at a moment.</summary>
    /// <remarks><see cref="ToLocal"/> may instead return a skipped time that stands for the same moment, which can name an instance of a series.</remarks>
    public DateTime WallTimeAt(DateTime utc, ICalendarDate form)
    {
        if (utc.Year is 1 or 9999)
            return ToLocal(utc, form with { Local = utc });

        // The offset is that before or after the nearest change. Neither leads back to the moment if the clock shows its time for the second time.
        var (before, after) = (ByOffsetAt(utc.AddDays(-2)), ByOffsetAt(utc.AddDays(2)));
        return ToUtc(after) != utc && ToUtc(before) == utc ? before.Local : after.Local;

        ICalendarDate ByOffsetAt(DateTime local) => form with { Local = utc + (local - ToUtc(form with { Local = local })) };
    }

    /// <summary>The instance that an exception or an override names, in the form of the start of its series.</summary>
    /// <remarks>They have to be of one form (RFC 5545 section 3.8.5.1). Many programs name a whole day by its first moment nevertheless, and some an hour by its day.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">That is beyond the calendar.</exception>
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

/// <summary>Tells what UTC is when a clock on some wall shows a time.</summary>
internal interface ILocalClock
{
    /// <summary>Converts; of a time that the wall shows twice the first counts, and one that it skips is moved on.</summary>
    DateTime ToUtc(DateTime local);
}

/// <summary>Tells a <c>VTIMEZONE</c> that repeats what everybody knows of a zone from one that has its name and says something else.</summary>
/// <remarks>
/// Copies are often old or shortened, and the database is right where they are not. Who defines a zone otherwise, as Exchange does for servers of
/// their own habits, means what is written (RFC 5545 section 3.6.5).
/// </remarks>
internal static class ZoneCopy
{
    private const int MaximumObservances = 16;

    // Rules have changed since, and the copy may be older than that.
    private static readonly int[] Years = [2010, 2020, 2026];

    /// <summary>Whether a definition agrees with a zone of the database.</summary>
    /// <param name="definition">The <c>VTIMEZONE</c>.</param>
    /// <param name="known">The zone of that name.</param>
    /// <param name="isExact">Whether even a definition of one half of the year means the whole.</param>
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
