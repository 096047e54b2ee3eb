using NodaTime;
using OrleansPim.Formats;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Silo.Desk.Findings;

/// <summary>How an event specifies its time zone.</summary>
internal enum ZoneForm
{
    /// <summary>A zone from the time zone database.</summary>
    Named,

    Utc,

    /// <summary>No zone: the same local time everywhere.</summary>
    Floating,

    /// <summary>A zone that only the event itself describes.</summary>
    Own,

    /// <summary>A zone that neither the database nor the event defines.</summary>
    Unknown,
}

/// <summary>Why an event may be shown at another hour than was meant.</summary>
internal enum ZoneCause
{
    /// <summary>The event's zone has a different UTC offset from the customer's.</summary>
    Elsewhere,

    /// <summary>The event's VTIMEZONE rules differ from the database's, so devices disagree depending on which rules they use.</summary>
    OtherRules,

    /// <summary>A series in UTC does not follow summer time.</summary>
    SeriesInUtc,

    /// <summary>Some devices read a time without a zone as UTC.</summary>
    NoZone,

    /// <summary>The zone is undefined, so each device guesses.</summary>
    UnknownZone,
}

/// <summary>The time zone data of one event, without any of its content. Pure.</summary>
/// <param name="Form">How the zone is specified.</param>
/// <param name="Zone">The zone of the database, never the text that a device wrote; <see langword="null"/> unless it is <see cref="ZoneForm.Named"/>.</param>
/// <param name="Times">The local times to check, with their UTC offsets; empty if the event is long past.</param>
/// <param name="IsSeries">Whether it is repeated.</param>
/// <param name="HasOtherRules">See <see cref="ZoneCause.OtherRules"/>.</param>
internal sealed record EventZone(ZoneForm Form, DateTimeZone? Zone, IReadOnlyList<(DateTime Local, TimeSpan Offset)> Times, bool IsSeries, bool HasOtherRules)
{
    /// <summary>Events older than this are counted, but produce no findings.</summary>
    public static readonly TimeSpan Past = TimeSpan.FromDays(30);

    private const int LastYear = 2200;

    /// <summary>Parses the time zone data of a calendar object.</summary>
    /// <returns><see langword="null"/> for an all-day event, or one without a valid start.</returns>
    /// <exception cref="ContentFormatException">The body is no calendar object.</exception>
    public static EventZone? Of(ReadOnlyMemory<byte> body, DateTimeOffset now)
    {
        var calendar = CalendarObject.Read(body);
        var main = calendar.Instances.OrderBy(instance => instance.Find("RECURRENCE-ID") is not null).First();
        if (main.Find("DTSTART") is not { } line || !ICalendarDate.TryParse(line, out var start) || start.IsDate)
            return null;
        var rule = main.Find("RRULE") is { } text && RecurrenceRule.TryParse(text.Value, out var read) ? read : null;
        var times = TimesOf(start.Local, rule, now.UtcDateTime);
        var known = start.ZoneId is { } id ? DatabaseClock.Find(id) : null;
        var described = calendar.Root.Components.FirstOrDefault(zone => zone is { Name: "VTIMEZONE", Components.Count: > 0 } && zone.Find("TZID")?.Text.Trim() == start.ZoneId);
        var own = described is null || times.Count == 0 ? null : new ObservanceClock(described, new StepBudget(StepBudget.ForObject));
        var form = start.IsUtc || known?.Zone is { MinOffset.Seconds: 0, MaxOffset.Seconds: 0 } ? ZoneForm.Utc
            : start.IsFloating ? ZoneForm.Floating
            : known is not null ? ZoneForm.Named
            : described is not null ? ZoneForm.Own
            : ZoneForm.Unknown;
        var clock = (ILocalClock?)known ?? (ILocalClock?)own ?? DatabaseClock.Utc;
        var hasOtherRules = known is not null && own is not null && times.Exists(time => own.ToUtc(time) != known.ToUtc(time));
        return new EventZone(form, form == ZoneForm.Named ? known!.Zone : null, [.. times.Select(time => (time, time - clock.ToUtc(time)))], rule is not null, hasOtherRules);
    }

    /// <summary>Checks whether a customer in the given zone may see the event at the wrong time.</summary>
    /// <returns>The cause and, if known, how much later than entered the event appears; <see langword="null"/> if there is no problem.</returns>
    public (ZoneCause Cause, TimeSpan Shift)? Judge(DateTimeZone home)
    {
        var clock = new DatabaseClock(home);
        var shifts = Times.Select(time => time.Local - clock.ToUtc(time.Local) - time.Offset).ToList();
        return Form switch
        {
            _ when Times.Count == 0 => null,
            ZoneForm.Utc => IsSeries && shifts.Distinct().Count() > 1 ? (ZoneCause.SeriesInUtc, default) : null,
            ZoneForm.Floating => (ZoneCause.NoZone, default),
            ZoneForm.Unknown => (ZoneCause.UnknownZone, default),
            _ when shifts.Find(one => one != TimeSpan.Zero) is var shift && shift != TimeSpan.Zero => (ZoneCause.Elsewhere, shift),
            _ => HasOtherRules ? (ZoneCause.OtherRules, default) : null,
        };
    }

    // A recurring event is sampled once per season, to cover daylight saving time.
    private static List<DateTime> TimesOf(DateTime start, RecurrenceRule? rule, DateTime now)
    {
        if (start.Year > LastYear || rule?.Until?.Local < now - Past)
            return [];
        if (rule is null)
            return start < now - Past ? [] : [start];
        var noon = (start > now ? start : now).Date.AddHours(12);
        return [noon, noon.AddMonths(3), noon.AddMonths(6), noon.AddMonths(9)];
    }
}
