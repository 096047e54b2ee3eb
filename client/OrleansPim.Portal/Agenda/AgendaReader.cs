using NodaTime;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Collections;
using OrleansPim.Portal.Contacts;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>An event or a birthday on the reader's clock.</summary>
/// <param name="Item">The event or the contact.</param>
/// <param name="Instance">Which of its instances; <see langword="null"/> for a birthday.</param>
/// <param name="Start">When it begins.</param>
/// <param name="End">When it ends; for an all-day entry, the day after the last.</param>
internal sealed record AgendaEntry(ItemDigest Item, EventInstance? Instance, LocalDateTime Start, LocalDateTime End)
{
    /// <summary>The day under which it is listed: an event of several days has an entry for each.</summary>
    public LocalDate Day { get; init; } = Start.Date;

    public bool IsWholeDay => Instance?.Start.IsDay ?? true;

    /// <summary>Whether it lasts a day or more. An evening that goes on past midnight does not.</summary>
    public bool IsBar => IsWholeDay || End >= Start.PlusDays(1);

    /// <summary>Whether it ends after it starts. When the clocks go back, they may show an earlier time at its end.</summary>
    public bool HasLength => End > Start || (Instance is { Start.IsMoment: true, End.IsMoment: true } && Instance.End.Value > Instance.Start.Value);

    public bool IsPrivate => Instance?.IsPrivate ?? false;

    /// <summary>The last day that it touches. An entry that ends at midnight does not touch the next day.</summary>
    public LocalDate LastDay => End <= Start ? Start.Date : End.PlusTicks(-1).Date;

    public string Title => Instance?.Title ?? ((ContactDigest)Item).Title;

    public string Address => ItemAddress.Of(Item.Collection, Item.Name) + ItemAddress.OfInstance(Instance?.Name);

    public string ColourIn(Visit visit) => Instance is null ? CalendarColours.Birthdays : CalendarColours.Of(visit).ColourOf(Item.Collection);
}

/// <summary>Finds the events and birthdays in a range of days.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
/// <param name="calendars">The subscriber's events.</param>
/// <param name="zone">The reader's time zone.</param>
/// <param name="isShown">Which calendars count.</param>
internal sealed class AgendaReader(CalendarList calendars, DateTimeZone zone, Func<CollectionId, bool> isShown)
{
    /// <summary>The limit on a page's entries plus the uncached instances built for it. Further events count as <see cref="Incomplete"/>.</summary>
    public const int MaximumEntries = 30_000;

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

    /// <summary>The events that touch the days from one to another, in no order.</summary>
    public List<AgendaEntry> Between(LocalDate first, LocalDate last)
    {
        var (from, to) = (first.ToDateTimeUnspecified() - SeriesDigest.ClockSpread, last.PlusDays(1).ToDateTimeUnspecified() + SeriesDigest.ClockSpread);
        var firstMonth = LocalDate.Min(first.PlusDays(SeriesDigest.NeighbouringDays), last).ToYearMonth();
        var lastMonth = last.PlusDays(-SeriesDigest.NeighbouringDays).ToYearMonth();
        var (entries, built) = (new List<AgendaEntry>(), 0);
        foreach (var single in calendars.Events)
            Add(single, single.Instance);
        foreach (var series in calendars.Series.Where(series => series.First <= to && series.Last >= from && isShown(series.Collection)))
        {
            if (IsFull(series))
                continue;

            // A month's expansion includes neighbouring days, so two months can return the same instance.
            var seen = new HashSet<DateTime?>();
            for (var month = firstMonth; month == firstMonth || month <= lastMonth; month = month.PlusMonths(1))
            {
                var found = series.In(zone, month, _budget);
                built += found.IsCached ? 0 : found.Instances.Count;
                if (found.IsIncomplete)
                    _incomplete.Add(series);
                foreach (var instance in found.Instances.Where(instance => seen.Add(instance.Name)))
                    Add(series, instance);
            }
        }

        return SameEvents.Once(entries, entry => (entry.Item, entry.Instance!));

        void Add(ItemDigest item, EventInstance instance)
        {
            if (instance.Start.Value > to || (instance.End.Value < from && instance.Start.Value < from) || !isShown(item.Collection))
                return;
            var entry = new AgendaEntry(item, instance, instance.Start.In(zone), instance.End.In(zone));
            if (entry.Start.Date <= last && entry.LastDay >= first && !IsFull(item))
                entries.Add(entry);
        }

        bool IsFull(ItemDigest item)
        {
            if (entries.Count + built < MaximumEntries)
                return false;
            _incomplete.Add(item);
            return true;
        }
    }
}
