using NodaTime;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Search;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Calendars;

/// <summary>The instances of a series that may touch a month of a zone, or the neighbouring days.</summary>
/// <param name="Zone">The id of the time zone in which floating times are read.</param>
/// <param name="Month">The month.</param>
/// <param name="Instances">In no order.</param>
/// <param name="IsIncomplete">Whether instances may be missing, because there are too many or the rule is not supported.</param>
internal sealed record SeriesMonth(string Zone, YearMonth Month, IReadOnlyList<EventInstance> Instances, bool IsIncomplete)
{
    private const int InstanceBytes = 200;

    /// <summary>Whether the series keeps it for later pages.</summary>
    public bool IsCached { get; init; }

    /// <summary>About how much memory it takes, in bytes.</summary>
    public int Size => InstanceBytes
        + Instances.Sum(instance => InstanceBytes + instance.Decliners.Size + (sizeof(char) * (instance.Title.Length + instance.Place.Length)));
}

/// <summary>An event that is repeated. It keeps a reduced body, and the instances of the months that were last looked at.</summary>
/// <param name="Collection">Its calendar.</param>
/// <param name="Name">Its name there.</param>
/// <param name="Body">Its <see cref="SeriesBody"/>.</param>
/// <param name="First">A lower bound for the starts of all instances, to within <c>ClockSpread</c>.</param>
/// <param name="Last">The same upper bound for their ends; <c>DateTime.MaxValue</c> if none is known.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed record SeriesDigest(CollectionId Collection, ItemName Name, ReadOnlyMemory<byte> Body, DateTime First, DateTime Last) : ItemDigest(Collection, Name)
{
    /// <summary>A margin that exceeds the difference between any two time zones.</summary>
    public static readonly TimeSpan ClockSpread = TimeSpan.FromDays(2);

    /// <summary>How many days before and after a month are expanded with it, so that whole weeks need one expansion only.</summary>
    public const int NeighbouringDays = 6;

    /// <summary>The most instances of one month and its neighbouring days: four a day.</summary>
    private const int MaximumInstances = 200;

    /// <summary>The most instances that are gone through to find the last one.</summary>
    private const int MaximumCounted = 200;

    private const int RememberedMonths = 3;

    /// <summary>The memory for the remembered months of a series with about one instance a week, and of one with more, in bytes.</summary>
    private const int WeeklyBytes = 6_000, DailyBytes = 20_000;

    /// <summary>How many days ahead and back a search looks for an instance, until it finds one. An event on 29 February may pause for eight years.</summary>
    private static readonly int[] SearchedDays = [10, 70, 400, 3_000];

    private volatile SeriesMonth[] _months = [];
    private volatile NearestInstance? _nearest;

    public required ETag Version { get; init; }

    public required Unanswered Unanswered { get; init; }

    public required EventIdentity Identity { get; init; }

    /// <summary>The main component first, then the exceptions that have a text of their own.</summary>
    private (SearchText Text, EventInstance Instance)[] Variants { get; init; } = [];

    /// <summary>The memory that its remembered months may take, in bytes.</summary>
    private int MonthBytes { get; init; }

    public override int Size => Body.Length + MonthBytes + Unanswered.Size + Variants.Sum(variant => Overhead + variant.Text.Size);

    public static SeriesDigest Of(ItemInfo item, EventSeries series)
    {
        var own = series.Calendar.Instances.Select(component => EventInstance.Of(series, series.InstanceOf(component))).ToList();
        var isPlain = series.Calendar.Instances.All(component => component.Find("RDATE") is null && component.Find("RECURRENCE-ID")?.Parameter("RANGE") is null);
        var common = SearchText.TextOf(series.Main);
        (SearchText, EventInstance)[] variants =
        [
            .. from part in series.Calendar.Instances.Zip(own)
               let isMain = ReferenceEquals(part.First, series.Main)
               let text = isMain ? common : SearchText.TextOf(part.First)
               where isMain || text != common
               orderby !isMain
               select (new SearchText(text), part.Second),
        ];
        var isDaily = series.Main.Find("RRULE")?.Value is { } rule && (rule.Contains("DAILY", StringComparison.OrdinalIgnoreCase) || rule.Contains(','));
        var endless = new SeriesDigest(item.Collection, item.Name, SeriesBody.Of(series.Calendar), DateTime.MinValue, DateTime.MaxValue)
        {
            Version = ItemWriter.VersionOf(item),
            Unanswered = Unanswered.Of(series),
            Identity = EventIdentity.Of(series),
            Variants = variants,
            MonthBytes = isDaily ? DailyBytes : WeeklyBytes,
        };
        if (!isPlain)
            return endless;
        var (first, last) = (own.Min(instance => instance.Start.Value), own.Max(instance => instance.End.Value));
        var end = FindEnd(series, first, own.Max(instance => instance.End.Value - instance.Start.Value)) ?? DateTime.MaxValue;
        return endless with { First = first, Last = end > last ? end : last };
    }

    /// <summary>The next instance that matches a query, or else the last one.</summary>
    /// <returns><see langword="null"/> if none matches.</returns>
    public EventInstance? Search(SearchQuery query, DateTimeZone zone, DayStart today, StepBudget budget) => Variants
        .Select((variant, index) => !variant.Text.Matches(query) ? null : index == 0 ? FindNearest(zone, today, budget) : variant.Instance)
        .OfType<EventInstance>().MinBy(today.RankOf);

    /// <summary>Its instances around a month.</summary>
    /// <param name="zone">The reader's time zone.</param>
    /// <param name="month">The month.</param>
    /// <param name="budget">The expansion budget that all series of a page share.</param>
    public SeriesMonth In(DateTimeZone zone, YearMonth month, StepBudget budget)
    {
        if (Array.Find(_months, known => known.Month == month && known.Zone == zone.Id) is { } remembered)
            return remembered;
        var margin = ClockSpread + TimeSpan.FromDays(NeighbouringDays);
        var (from, to) = (month.OnDayOfMonth(1).ToDateTimeUnspecified() - margin, month.PlusMonths(1).OnDayOfMonth(1).ToDateTimeUnspecified() + margin);
        SeriesMonth found;
        try
        {
            var series = new EventSeries(CalendarObject.Read(Body), new DatabaseClock(zone), budget.NewForObject());
            var instances = series.Between(from, to).Where(instance => instance.StartUtc <= to && instance.EndUtc >= from).Take(MaximumInstances + 1)
                .Select(instance => EventInstance.Of(series, instance)).ToList();
            found = new SeriesMonth(zone.Id, month, instances, series.IsIncomplete || instances.Count > MaximumInstances);
        }
        catch (Exception malformed) when (IsMalformed(malformed))
        {
            found = new SeriesMonth(zone.Id, month, [], IsIncomplete: true);
        }

        // If the shared budget is exhausted, other series may have cut this result short, so it is not cached.
        var room = MonthBytes - found.Size;
        if (budget.IsExhausted || room < 0)
            return found;
        found = found with { IsCached = true };
        _months = [found, .. _months.Take(RememberedMonths - 1).TakeWhile(older => (room -= older.Size) >= 0)];
        return found;
    }

    /// <summary>The next or last instance with the text of the series; the first one if the rule cannot be followed that far.</summary>
    private EventInstance FindNearest(DateTimeZone zone, DayStart today, StepBudget budget)
    {
        if (_nearest is { } known && known.Today == today && known.Zone == zone.Id)
            return known.Instance;
        EventInstance? found;
        try
        {
            var series = new EventSeries(CalendarObject.Read(Body), new DatabaseClock(zone), budget.NewForObject());
            var others = Variants.Skip(1).Select(variant => variant.Instance.Name).ToHashSet();
            var (from, to) = (First > today.Utc ? First - ClockSpread : today.Utc, Last < today.Utc ? Last + ClockSpread : today.Utc);
            var ahead = Last < today.Utc - ClockSpread ? [] : SearchedDays.Select(days => Best(from, from.AddDays(days)));
            found = ahead.FirstOrDefault(instance => instance is not null && today.Precedes(instance))
                ?? SearchedDays.Select(days => Best(to.AddDays(-days), to)).FirstOrDefault(instance => instance is not null);

            EventInstance? Best(DateTime earliest, DateTime latest) => series.Between(earliest, latest)
                .Where(instance => instance.StartUtc <= latest && instance.EndUtc >= earliest).Take(SearchedDays[^1])
                .Select(instance => EventInstance.Of(series, instance)).Where(instance => !others.Contains(instance.Name)).MinBy(today.RankOf);
        }
        catch (Exception malformed) when (IsMalformed(malformed))
        {
            found = null;
        }

        found ??= Variants[0].Instance;
        if (!budget.IsExhausted)
            _nearest = new NearestInstance(zone.Id, today, found);
        return found;
    }

    /// <returns>The end of the series; <see langword="null"/> if it is endless, or its end cannot be found cheaply.</returns>
    private static DateTime? FindEnd(EventSeries series, DateTime first, TimeSpan length)
    {
        var rules = series.Calendar.Instances.SelectMany(component => component.Lines).Where(line => line.Name == "RRULE").ToList();
        if (rules.Count != 1 || !RecurrenceRule.TryParse(rules[0].Value, out var rule))
            return rules.Count == 0 ? first : null;
        if (rule.Until is { Local: var until })
            return DateTime.MaxValue - until > length + ClockSpread ? until + length : null;
        var ends = rule.Count <= MaximumCounted ? series.Between(first, DateTime.MaxValue).Select(instance => instance.EndUtc).ToList() : [];
        return series.IsIncomplete ? null : ends.Max();
    }

    private sealed record NearestInstance(string Zone, DayStart Today, EventInstance Instance);
}
