using NodaTime;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Portal.Contacts;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>An event or a birthday on the reader's clock.</summary>
/// <param name="Item">The event or the contact.</param>
/// <param name="Instance">Which of its instances; <see langword="null"/> for a birthday.</param>
/// <param name="Start">When it begins.</param>
/// <param name="End">When it ends; of whole days the day after the last.</param>
internal sealed record AgendaEntry(ItemDigest Item, EventInstance? Instance, LocalDateTime Start, LocalDateTime End)
{
    /// <summary>The day under which it is listed: an event of several days has an entry for each.</summary>
    public LocalDate Day { get; init; } = Start.Date;

    public bool IsWholeDay => Instance?.Start.IsDay ?? true;

    public bool IsPrivate => Instance?.IsPrivate ?? false;

    /// <summary>What ends at midnight does not touch the next day.</summary>
    public LocalDate LastDay => End <= Start ? Start.Date : End.PlusTicks(-1).Date;

    public string Title => Instance?.Title ?? ((ContactDigest)Item).Title;

    public string Address => ItemAddress.Of(Item.Collection, Item.Name) + ItemAddress.OfInstance(Instance?.Name);
}

/// <summary>Finds what is on some days.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
/// <param name="calendars">The subscriber's.</param>
/// <param name="zone">The reader's.</param>
/// <param name="isShown">Which calendars count.</param>
internal sealed class AgendaReader(CalendarList calendars, DateTimeZone zone, Func<CollectionId, bool> isShown)
{
    private readonly StepBudget _budget = new(StepBudget.ForRequest);
    private readonly HashSet<ItemDigest> _incomplete = new(calendars.Unlisted.Where(item => item.Component == "VEVENT" && isShown(item.Collection)), ReferenceEqualityComparer.Instance);

    /// <summary>How many events may have instances that were not found.</summary>
    public int Incomplete => _incomplete.Count;

    /// <summary>The birthdays from one day to another, at most a year later.</summary>
    public static IEnumerable<AgendaEntry> Birthdays(ContactList contacts, LocalDate first, LocalDate last)
    {
        var (from, to) = (first.ToDateOnly(), last.ToDateOnly());
        foreach (var contact in contacts.All)
        {
            if (contact.Key.Birthday is { } born && born.In(born.In(first.Year) < from ? last.Year : first.Year) is var day && day >= from && day <= to && !(born.Year > day.Year))
                yield return new AgendaEntry(contact, null, LocalDate.FromDateOnly(day).AtMidnight(), LocalDate.FromDateOnly(day).PlusDays(1).AtMidnight());
        }
    }

    /// <summary>Lists each entry under every day that it touches from one day to another: whole days first, then birthdays, then by time.</summary>
    public static List<AgendaEntry> ByDay(IEnumerable<AgendaEntry> entries, LocalDate first, LocalDate last) =>
    [
        .. entries.Where(entry => entry.Start.Date <= last && entry.LastDay >= first)
            .SelectMany(
                entry => new DateInterval(LocalDate.Max(entry.Start.Date, first), LocalDate.Min(entry.LastDay, last)),
                (entry, day) => entry with { Day = day })
            .OrderBy(entry => entry.Day).ThenBy(entry => !entry.IsWholeDay).ThenBy(entry => entry.Instance is null).ThenBy(entry => entry.Start)
            .ThenBy(entry => entry.Title, StringComparer.OrdinalIgnoreCase).ThenBy(entry => entry.Item.Name),
    ];

    /// <summary>The events that touch the days from one to another, in no order.</summary>
    public List<AgendaEntry> Between(LocalDate first, LocalDate last)
    {
        var (from, to) = (first.ToDateTimeUnspecified() - SeriesDigest.ClockSpread, last.PlusDays(1).ToDateTimeUnspecified() + SeriesDigest.ClockSpread);
        var entries = new List<AgendaEntry>();
        foreach (var single in calendars.Events)
            Add(single, single.Instance);
        foreach (var series in calendars.Series.Where(series => series.First <= to && series.Last >= from && isShown(series.Collection)))
        {
            // Months overlap.
            var seen = new HashSet<DateTime?>();
            for (var month = first.ToYearMonth(); month <= last.ToYearMonth(); month = month.PlusMonths(1))
            {
                var found = series.In(zone, month, _budget);
                if (found.IsIncomplete)
                    _incomplete.Add(series);
                foreach (var instance in found.Instances.Where(instance => seen.Add(instance.Name)))
                    Add(series, instance);
            }
        }

        return entries;

        void Add(ItemDigest item, EventInstance instance)
        {
            if (instance.Start.Value > to || (instance.End.Value < from && instance.Start.Value < from) || !isShown(item.Collection))
                return;
            var entry = new AgendaEntry(item, instance, instance.Start.In(zone), instance.End.In(zone));
            if (entry.Start.Date <= last && entry.LastDay >= first)
                entries.Add(entry);
        }
    }
}
