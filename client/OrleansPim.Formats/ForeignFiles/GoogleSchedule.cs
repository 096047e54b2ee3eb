using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using NodaTime;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using static OrleansPim.Formats.ForeignFiles.GoogleJson;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Reads the schedule of a repeating Google task. Google does not document the format, so a schedule with unknown parts is refused.</summary>
internal static partial class GoogleSchedule
{
    private static readonly Repetition[] Frequencies = [Repetition.Daily, Repetition.Weekly, Repetition.Monthly, Repetition.Yearly];

    /// <summary>Finds the due time and the repetition with which a series continues.</summary>
    /// <remarks>It is due on its first day from today that is neither done nor deleted. An open occurrence stays overdue until the next one is due.</remarks>
    /// <param name="recurrence">An element of a list's <c>recurrences</c>.</param>
    /// <param name="series">Its exported occurrences. Those that the series will not reach are noted in it.</param>
    /// <param name="now">The time of the import.</param>
    /// <param name="budget">Limits the search.</param>
    /// <returns><see langword="null"/> if the series has ended.</returns>
    /// <exception cref="FormatException">The schedule is not understood.</exception>
    public static EventFields? FindRest(JsonElement recurrence, GoogleSeries series, DateTimeOffset now, StepBudget budget)
    {
        if (IsSet(recurrence, "stopped"))
            return null;
        var schedule = Find(recurrence, "schedule");
        var zone = DatabaseClock.Find(TextOf(schedule, "time_zone"))?.Zone ?? DateTimeZone.Utc;
        var (first, time) = (DayOf(TimeOf(schedule, "first_instance_date")), LocalOf(series.Newest?.Due, zone).TimeOfDay);
        var fields = WithEnd(PatternOf(Find(schedule, "interval"), first), Find(schedule, "end_condition"), zone);
        var days = fields.Weekdays.IsEmpty ? string.Empty : $";BYDAY={string.Join(',', fields.Weekdays.Days.Select(day => $"{day}"[..2]))}";
        var text = FormattableString.Invariant($"FREQ={fields.Repetition};INTERVAL={fields.Interval}{days}").ToUpperInvariant();
        var expansion = new RecurrenceExpansion(RecurrenceRule.TryParse(text, out var rule) ? rule : throw Unknown(), first, budget);
        var today = Instant.FromDateTimeOffset(now).InZone(zone).ToDateTimeUnspecified().Date;
        var done = series.LastDone is null ? DateTime.MinValue : DayOf(series.LastDone);
        var deleted = series.Deleted.Select(due => DayOf(due)).ToHashSet();
        var missed = series.Open.Where(one => one.Due is not null).Select(one => DayOf(one.Due)).Where(day => day < today && day > done).ToList();
        (int Index, DateTime Day)? previous = null;

        // Only a series with a count is expanded from its start. An expansion from today includes the period before, and so the previous occurrence.
        foreach (var (index, day) in expansion.Chosen(fields.Count is null ? today : first).Index())
        {
            if (index >= fields.Count || DateOnly.FromDateTime(day) > fields.Until)
                return null;
            if (day < today)
                previous = (index, day);
            else if (day > today && previous is { } late && late.Day > done && missed.Exists(open => open >= late.Day))
                return From(late.Index, late.Day);
            else if (day > done && !deleted.Contains(day))
                return From(index, day);
            else
                previous = null;
        }

        throw Unknown();

        DateTime DayOf(DateTimeOffset? moment) => LocalOf(moment, zone).Date;

        EventFields From(int earlier, DateTime day)
        {
            var coming = series.Open.Where(one => one.Due is not null && DayOf(one.Due) >= today).ToLookup(one => DayOf(one.Due));
            var last = coming.Select(same => same.Key).DefaultIfEmpty().Max();
            var regular = expansion.Chosen(today).TakeWhile(one => one <= last).ToHashSet();
            series.Moved.AddRange(coming.Where(same => !regular.Contains(same.Key)).SelectMany(same => same));
            var (isDay, isUtc) = (time == TimeSpan.Zero, zone == DateTimeZone.Utc);
            return fields with { End = new ICalendarDate(day + time, isDay, isUtc && !isDay, isDay || isUtc ? null : zone.Id), Count = fields.Count - earlier };
        }
    }

    private static EventFields PatternOf(JsonElement interval, DateTime first)
    {
        var repetition = Array.Find(Frequencies, one => Has(interval, $"{one}".ToLowerInvariant()));
        if (!Frequencies.Contains(repetition))
            throw Unknown();
        var pattern = Find(interval, $"{repetition}".ToLowerInvariant());

        // Only a day that every month has is certain to mean the day of the first occurrence.
        if ((repetition is Repetition.Monthly or Repetition.Yearly && RelativeDay().IsMatch(pattern.GetRawText()))
            || (repetition == Repetition.Monthly && first.Day > 28))
        {
            throw Unknown();
        }

        var days = ListOf(pattern, "day_of_week").Select(name => Weekdays.Week.Cast<DayOfWeek?>()
            .FirstOrDefault(day => $"{day}".Equals($"{name}", StringComparison.OrdinalIgnoreCase)) ?? throw Unknown());
        return new EventFields
        {
            Repetition = repetition,
            Interval = NumberOf(interval, "interval_multiplier") ?? 1,
            Weekdays = repetition == Repetition.Weekly ? Weekdays.Of(days) : default,
        };
    }

    private static EventFields WithEnd(EventFields fields, JsonElement end, DateTimeZone zone) =>
        NumberOf(end, "instance_number_limit") is { } count ? fields with { Count = count }
        : TimeOf(end, "date_boundary") is { } boundary ? fields with { Until = DateOnly.FromDateTime(LocalOf(boundary, zone)) }
        : end.ValueKind == JsonValueKind.Object && end.EnumerateObject().Any() ? throw Unknown()
        : fields;

    private static int? NumberOf(JsonElement owner, string name) => !Has(owner, name) ? null
        : int.TryParse($"{Find(owner, name)}", CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= EventFields.MaximumRuleNumber ? number
        : throw Unknown();

    /// <summary>Google writes a day as midnight, in UTC or in the task's zone.</summary>
    private static DateTime LocalOf(DateTimeOffset? time, DateTimeZone zone) => time is not { Year: > 1_900 and < 9_000 } known ? throw Unknown()
        : known.TimeOfDay == TimeSpan.Zero ? known.DateTime
        : Instant.FromDateTimeOffset(known).InZone(zone).ToDateTimeUnspecified();

    private static FormatException Unknown() => new("The schedule is not supported.");

    [GeneratedRegex("week|last|-", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex RelativeDay();
}
