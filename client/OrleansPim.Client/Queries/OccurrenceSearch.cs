using System.Buffers.Text;
using System.Globalization;
using System.Text;
using OrleansPim.Client.Fields;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Client.Queries;

/// <summary>Expands a calendar's series into a page of the earliest occurrences, buffering at most two pages. For one query; not thread-safe.</summary>
internal sealed class OccurrenceSearch(SubscriberClient subscriber, OccurrenceQuery query, IReadMemory? memory)
{
    private const int BytesOfOccurrence = 1_024, BytesOfLine = 32, MaximumIncomplete = 1_000;

    private readonly TimeRange _range = RangeOf(query.Start, query.End);
    private readonly Key? _from = query.From is null ? null : Key.Parse(query.From);
    private readonly StepBudget _steps = new(StepBudget.ForRequest);
    private readonly List<(Key Key, long Bytes, ItemOccurrence Value)> _found = [];
    private readonly List<ItemName> _incomplete = [];
    private long _bytes;

    // The earliest occurrence that was dropped. The page ends before it.
    private Key? _next;

    /// <exception cref="InvalidException">The range is empty, or outside the years 2 to 9998.</exception>
    public static TimeRange RangeOf(DateTimeOffset start, DateTimeOffset end) => start < end && start.Year > 1 && end.Year < DateTime.MaxValue.Year
        ? new TimeRange(start.UtcDateTime, end.UtcDateTime)
        : throw new InvalidException(InvalidReason.Argument, "The start must be before the end, and both must be in the years 2 to 9998.");

    public async Task<OccurrencePage> RunAsync(CancellationToken cancellationToken)
    {
        if (query.Calendar.Kind != CollectionKind.Calendar)
            throw new InvalidException(InvalidReason.Argument, "Only a calendar has occurrences.");
        SubscriberQueries.CheckLimit(query.Limit, OccurrenceQuery.MaximumLimit);
        var floating = await FindClockAsync(cancellationToken).ConfigureAwait(false);
        var bodies = new BodyPages(subscriber, query.Calendar, memory);
        await foreach (var item in new CollectionScan(subscriber, query.Calendar, true, memory, cancellationToken).ReadItemsAsync().ConfigureAwait(false))
        {
            if (item.Info.Component is not ("VEVENT" or "VTODO" or null))
                continue;
            var isWhole = !_steps.IsExhausted && await bodies.TryReadAsync(item, cancellationToken).ConfigureAwait(false) is { } body
                && TryAdd(item.Info, body, floating);
            if (!isWhole && _incomplete.Count < MaximumIncomplete)
                _incomplete.Add(item.Info.Name);
        }

        Trim();
        return new OccurrencePage([.. _found.Select(one => one.Value)], _incomplete, _next?.ToString());
    }

    private async Task<ILocalClock> FindClockAsync(CancellationToken cancellationToken)
    {
        if (query.TimeZone is { } zone)
            return DatabaseClock.Find(zone) ?? throw new InvalidException(InvalidReason.Argument, "Unknown time zone. Use a name such as Europe/Berlin.");
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        return CalendarProperties.ClockOf(info.Collections.FirstOrDefault(one => one.Id == query.Calendar), info.Profile, _steps);
    }

    /// <returns>Whether all of the item's occurrences were found.</returns>
    private bool TryAdd(ItemInfo item, byte[] body, ILocalClock floating)
    {
        memory?.ReserveParsedItem(body);
        try
        {
            var series = new EventSeries(CalendarObject.Read(body), floating, _steps.NewForObject());

            // Read once for each component, which may have thousands of lines and thousands of instances.
            var parts = new Dictionary<Component, (EventData Fields, long Bytes)>(ReferenceEqualityComparer.Instance);
            var seen = new HashSet<Key>();
            foreach (var instance in series.Between(_range.Start, _range.End).Where(one => _range.Touches(one, series.Clocks.ToUtc)))
            {
                var name = series.NameOf(instance);
                var key = new Key(instance.AnchorUtc?.Ticks ?? 0, name?.Ticks ?? 0, item.Name.Value);

                // A careless program may write one instance twice. Keys must differ, or a page could start where the one before it did.
                if ((_from is { } from && Key.Compare(key, from) < 0) || (_next is { } next && Key.Compare(key, next) >= 0) || !seen.Add(key))
                    continue;
                if (!parts.TryGetValue(instance.Component, out var part))
                    parts[instance.Component] = part = (EventData.Of(series, instance), BytesOf(instance.Component));
                var fields = part.Fields with { Start = EventTime.Of(instance.Start, instance.StartUtc), End = EventTime.Of(instance.End, instance.EndUtc) };
                var text = name?.ToString(GuestAnswer.InstanceFormat, CultureInfo.InvariantCulture);
                Add(key, part.Bytes, new ItemOccurrence(item, text, EventTime.MomentOf(instance.StartUtc), EventTime.MomentOf(instance.EndUtc), fields));
            }

            return !series.IsIncomplete;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return false;
        }
    }

    private static long BytesOf(Component part) => BytesOfOccurrence + part.Lines.Sum(line => (long)BytesOfLine + line.Source.Length);

    private void Add(Key key, long bytes, ItemOccurrence occurrence)
    {
        _found.Add((key, bytes, occurrence));
        _bytes += bytes;
        if (_found.Count > 2 * query.Limit || _bytes > 2 * ListRequest.MaximumPageBytes)
            Trim();
        memory?.ReserveResponse(BodyPages.Copies * _bytes);
    }

    // Keeps one page. Its first occurrence always fits.
    private void Trim()
    {
        _found.Sort((one, other) => Key.Compare(one.Key, other.Key));
        var count = 0;
        for (_bytes = 0; count < _found.Count; _bytes += _found[count++].Bytes)
        {
            if (count == query.Limit || (count > 0 && _bytes + _found[count].Bytes > ListRequest.MaximumPageBytes))
                break;
        }

        _next = count < _found.Count ? _found[count].Key : _next;
        _found.RemoveRange(count, _found.Count - count);
    }

    /// <summary>An occurrence's sort key, also used as the page cursor. Start and Instance (the recurrence id) are ticks, or 0 if absent.</summary>
    private readonly record struct Key(long Start, long Instance, string Item)
    {
        public static Key Parse(string text) =>
            Base64Url.IsValid(text) && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text)).Split('/') is [var start, var instance, var item]
            && long.TryParse(start, CultureInfo.InvariantCulture, out var first) && long.TryParse(instance, CultureInfo.InvariantCulture, out var second)
                ? new Key(first, second, item)
                : throw new InvalidException(InvalidReason.Argument, "The cursor is malformed. Use the one of the previous page.");

        public static int Compare(Key one, Key other) =>
            one.Start != other.Start ? one.Start.CompareTo(other.Start)
            : one.Item != other.Item ? string.CompareOrdinal(one.Item, other.Item)
            : one.Instance.CompareTo(other.Instance);

        public override string ToString() =>
            Base64Url.EncodeToString(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Start}/{Instance}/{Item}")));
    }
}
