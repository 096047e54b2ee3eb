using System.Globalization;
using NodaTime;

namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Writes a zone of the database as a <c>VTIMEZONE</c>, which every calendar object has for the zones that it names (RFC 5545 section 3.6.5).</summary>
/// <remarks>It uses only what simple readers understand: single onsets, and yearly rules for the nth or the last weekday of a month.</remarks>
internal static class ZoneDefinition
{
    private const int DaysOfWeek = 7;

    // Clock changes are exact until the year ExactUntil, and for at least ExactYears years. The last year's rules continue without an end.
    private const int ExactUntil = 2050, ExactYears = 10;

    private static readonly string[] Days = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];

    /// <summary>The definition as it holds from a year on.</summary>
    /// <param name="id">A name of the zone.</param>
    /// <param name="year">The year of the first event in that zone.</param>
    /// <returns>Its lines; <see langword="null"/> if the database does not have the zone.</returns>
    public static IReadOnlyList<string>? Write(string id, int year)
    {
        if (DatabaseClock.Find(id)?.Zone is not { } zone)
            return null;
        var firstYear = Math.Clamp(year - 1, 1, DateTime.MaxValue.Year - ExactYears - 2);
        var (start, lastYear) = (Instant.FromUtc(firstYear, 1, 1, 0, 0), Math.Max(firstYear + ExactYears, ExactUntil));
        var runs = RunsOf(zone, start, Instant.FromUtc(lastYear + 1, 1, 1, 0, 0));
        var lines = new List<string> { "BEGIN:VTIMEZONE", $"TZID:{id}" };
        if (runs.Count == 0 || runs[0][0].Onset.Year > firstYear)
        {
            var (offset, begin) = (Text(zone.GetUtcOffset(start)), new LocalDateTime(Math.Min(firstYear, 1970), 1, 1, 0, 0));
            lines.AddRange(["BEGIN:STANDARD", $"DTSTART:{Text(begin)}", $"TZOFFSETFROM:{offset}", $"TZOFFSETTO:{offset}", "END:STANDARD"]);
        }

        foreach (var run in runs)
            lines.AddRange(Write(run, isEndless: run[^1] is { IsLasting: false } last && last.Onset.Year == lastYear));
        lines.Add("END:VTIMEZONE");
        return lines;
    }

    private static IEnumerable<string> Write(List<Change> run, bool isEndless)
    {
        var (first, name) = (run[0], run[0].IsDaylight ? "DAYLIGHT" : "STANDARD");
        yield return $"BEGIN:{name}";
        yield return $"DTSTART:{Text(first.Onset)}";
        yield return $"TZOFFSETFROM:{Text(first.From)}";
        yield return $"TZOFFSETTO:{Text(first.To)}";
        if (run.Count > 1 || isEndless)
        {
            var until = isEndless ? null : $";UNTIL={Text(run[^1].Onset.PlusSeconds(-first.From.Seconds))}Z";
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"RRULE:FREQ=YEARLY;BYMONTH={first.Onset.Month};BYDAY={WeekOf(run)}{Days[(int)first.Onset.DayOfWeek - 1]}{until}");
        }

        yield return $"END:{name}";
    }

    /// <summary>Groups the clock changes of consecutive years that follow one rule.</summary>
    private static List<List<Change>> RunsOf(DateTimeZone zone, Instant start, Instant end)
    {
        var runs = new List<List<Change>>();
        foreach (var interval in zone.GetZoneIntervals(start, end).Where(interval => interval.HasStart && interval.Start > start))
        {
            var before = zone.GetUtcOffset(interval.Start - Duration.Epsilon);
            var isLasting = !interval.HasEnd || interval.Duration > Duration.FromDays(365);
            var change = new Change(interval.Start.WithOffset(before).LocalDateTime, before, interval.WallOffset, interval.Savings != Offset.Zero, isLasting);

            // A change that lasts over a year joins no rule, because readers often expand a rule only for the year that they need and the one before.
            if (!isLasting && runs.FindLast(run => change.Repeats(run[^1])) is { } continued && WeekOf([.. continued, change]) is not null)
                continued.Add(change);
            else
                runs.Add([change]);
        }

        return runs;
    }

    /// <summary>The week of the month that all changes share, with -1 for the last; <see langword="null"/> if they share none.</summary>
    private static int? WeekOf(List<Change> run) =>
        run.TrueForAll(change => change.Onset.PlusDays(DaysOfWeek).Month != change.Onset.Month) ? -1
        : run.TrueForAll(change => change.Week == run[0].Week) ? run[0].Week
        : null;

    private static string Text(LocalDateTime time) => time.ToString("yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture);

    private static string Text(Offset offset)
    {
        var minutes = Math.Abs(offset.Seconds) / 60;
        return $"{(offset.Seconds < 0 ? '-' : '+')}{minutes / 60:00}{minutes % 60:00}";
    }

    private sealed record Change(LocalDateTime Onset, Offset From, Offset To, bool IsDaylight, bool IsLasting)
    {
        public int Week => ((Onset.Day - 1) / DaysOfWeek) + 1;

        public bool Repeats(Change former) => former == this with { Onset = former.Onset } && Onset.Year == former.Onset.Year + 1
            && Onset.Month == former.Onset.Month && Onset.DayOfWeek == former.Onset.DayOfWeek && Onset.TimeOfDay == former.Onset.TimeOfDay;
    }
}
