using System.Globalization;

namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Converts local times by a <c>VTIMEZONE</c>, for a zone that the time zone database lacks (RFC 5545 section 3.6.5).</summary>
/// <remarks>An observance is a <c>STANDARD</c> or <c>DAYLIGHT</c> component. Its onsets are the times at which its offset takes effect.</remarks>
internal sealed class ObservanceClock : ILocalClock
{
    /// <summary>The most observances of a zone that are read, and the most listed onsets of each.</summary>
    public const int MaximumObservances = 256;

    private const int MaximumYears = 512;

    /// <summary>Limits of the onset cache that a request's objects share: cached years, onsets per year, and characters in a zone's rules.</summary>
    private const int MaximumSharedYears = 1_024, MaximumSharedOnsets = 64, MaximumSharedLength = 2_000;

    private readonly List<Observance> _observances = [];
    private readonly Dictionary<int, List<(DateTime Onset, TimeSpan Offset)>> _years = [];
    private readonly List<Component> _definition = [];
    private readonly StepBudget _budget;
    private readonly TimeSpan _firstOffset;
    private readonly string? _sharedName;
    private List<(DateTime Onset, TimeSpan Offset)>? _starts;

    public ObservanceClock(Component zone, StepBudget budget)
    {
        _budget = budget;
        foreach (var component in zone.Components.Take(MaximumObservances))
        {
            if (component.Find("DTSTART") is { } line && ICalendarDate.TryParse(line, out var start)
                && TryReadOffset(component.Find("TZOFFSETTO"), out var to) && TryReadOffset(component.Find("TZOFFSETFROM"), out var from))
            {
                RecurrenceRule? rule = null;
                if (component.Find("RRULE") is { } text && RecurrenceRule.TryParse(text.Value, out var read))
                    rule = read;
                _observances.Add(new Observance(start.Local, from, to, rule) { RuleText = component.Find("RRULE")?.Value ?? string.Empty });
                _observances.AddRange(ListedOnsets(component).Skip(1).Take(MaximumObservances - _observances.Count)
                    .Select(onset => new Observance(onset, from, to, null)));
                _definition.Add(component);
            }
        }
        _firstOffset = _observances.MinBy(observance => observance.Start)?.From ?? default;
        if (_observances.Count <= MaximumSharedOnsets && _observances.Sum(one => one.RuleText.Length) <= MaximumSharedLength)
            _sharedName = string.Join('\n', _observances.Select(one => $"{one.Start.Ticks} {one.From.Ticks} {one.To.Ticks} {one.RuleText}"));
    }

    /// <summary>The <c>STANDARD</c> and <c>DAYLIGHT</c> components that are well-formed.</summary>
    public IReadOnlyList<Component> Definition => _definition;

    public DateTime ToUtc(DateTime local)
    {
        if (local.Year <= 2 || local.Year >= DateTime.MaxValue.Year || _observances.Count == 0)
            return local;

        // A binary search, because a rule can give a year hundreds of thousands of onsets.
        var onsets = OnsetsOf(local.Year);
        var (passed, high) = (0, onsets.Count);
        while (passed < high)
        {
            var middle = (passed + high) / 2;
            (passed, high) = onsets[middle].Onset <= local ? (middle + 1, high) : (passed, middle);
        }
        if (passed == 0)
            return local - _firstOffset;

        // A skipped time has the offset before the gap (RFC 5545 section 3.3.5).
        var ((onset, offset), before) = (onsets[passed - 1], passed > 1 ? onsets[passed - 2].Offset : _firstOffset);
        return local - (local - onset < offset - before ? before : offset);
    }

    /// <summary>The changes that matter in a year: those within it, and the last one before.</summary>
    private List<(DateTime Onset, TimeSpan Offset)> OnsetsOf(int year)
    {
        if (_years.TryGetValue(year, out var known) || (_sharedName is not null && _budget.Onsets.TryGetValue((_sharedName, year), out known)))
            return known;

        // Once the step budget is exhausted, a rule yields only its start, so all further years share one list.
        if (!_budget.TrySpend(_observances.Count))
            return _starts ??= [.. _observances.OrderBy(observance => observance.Start).Select(observance => (observance.Start, observance.To))];
        var onsets = new List<(DateTime Onset, TimeSpan Offset)>();
        foreach (var observance in _observances)
            onsets.AddRange(observance.Onsets(year, _budget).Select(onset => (onset, observance.To)));
        onsets.Sort((one, other) => one.Onset.CompareTo(other.Onset));
        if (_years.Count < MaximumYears)
            _years.Add(year, onsets);
        if (_sharedName is not null && !_budget.IsExhausted && onsets.Count <= MaximumSharedOnsets && _budget.Onsets.Count < MaximumSharedYears)
            _budget.Onsets.Add((_sharedName, year), onsets);
        return onsets;
    }

    /// <summary>The <c>DTSTART</c> of an observance, and then its <c>RDATE</c> values.</summary>
    public static IEnumerable<DateTime> ListedOnsets(Component observance)
    {
        if (observance.Find("DTSTART") is not { } first || !ICalendarDate.TryParse(first, out var start))
            yield break;
        yield return start.Local;
        foreach (var text in observance.Lines.Where(line => line.Name == "RDATE").SelectMany(line => TextList.Entries(line.Value)).Take(MaximumObservances))
        {
            if (DateTime.TryParseExact(text, "yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.None, out var onset))
                yield return onset;
        }
    }

    /// <summary>Reads an offset from UTC, such as <c>+0100</c>.</summary>
    public static bool TryReadOffset(ContentLine? line, out TimeSpan offset)
    {
        offset = default;
        var text = line?.Value.Trim();
        if (text is not { Length: 5 or 7 } || text[0] is not ('+' or '-')
            || !int.TryParse(text.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var digits))
        {
            return false;
        }
        digits = text.Length == 5 ? digits * 100 : digits;
        offset = new TimeSpan(digits / 10_000, digits / 100 % 100, digits % 100) * (text[0] == '-' ? -1 : 1);
        return offset.Duration() < TimeSpan.FromDays(1);
    }

    private sealed record Observance(DateTime Start, TimeSpan From, TimeSpan To, RecurrenceRule? Rule)
    {
        public string RuleText { get; init; } = string.Empty;

        public IEnumerable<DateTime> Onsets(int year, StepBudget budget)
        {
            if (Rule is null)
            {
                yield return Start;
                yield break;
            }
            var end = new DateTime(year, 12, 31, 23, 59, 59);
            foreach (var onset in new RecurrenceExpansion(Rule, Start, budget).From(new DateTime(year - 1, 1, 1)))
            {
                if (onset > end || (Rule.Until is { } until && onset - (until.IsUtc ? From : TimeSpan.Zero) > until.Local))
                    break;
                yield return onset;
            }
        }
    }
}
