using NodaTime;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.History;

/// <summary>An edit of some occurrences of a series. It compares the occurrences, because the stored series has no old value for a new exception.</summary>
/// <param name="Action">The last part of a <c>history.action.</c> text key; <see langword="null"/> if several occurrences changed.</param>
/// <param name="Values">The values of that text, after the event's name.</param>
/// <param name="Fields">What differs.</param>
internal sealed record SeriesChange(string? Action, IReadOnlyList<string> Values, IReadOnlyList<(string Label, string Before, string After)> Fields)
{
    /// <summary>The most exceptions that are compared. The newest are last in a body.</summary>
    private const int MaximumCompared = 40;

    /// <summary>The bytes of the series' own lines that all comparisons together may read. At least two are made, to tell one change from several.</summary>
    private const int ComparedBytes = 200_000;

    /// <summary>How far from the new series' start the first occurrence that it replaces is looked for.</summary>
    private static readonly TimeSpan Reach = TimeSpan.FromDays(400);

    /// <returns><see langword="null"/> if the edit changed the whole series, or no occurrence.</returns>
    public static SeriesChange? OfOccurrences(Words words, byte[] before, byte[] after) => Try(() =>
    {
        var (old, edited) = (Read(words, before), Read(words, after));
        if (!old.IsSeries || Compare(words, new(old, old.FieldsOf(old.Main)), new(edited, edited.FieldsOf(edited.Main))).Count > 0)
            return null;
        var (was, now) = (ExceptionsOf(old), ExceptionsOf(edited));
        var length = old.Main.Lines.Concat(edited.Main.Lines).Sum(line => line.Source.Length);
        var count = Math.Clamp(ComparedBytes / (length + 1), 2, MaximumCompared);
        var changes = was.Keys.Union(now.Keys).Where(name => !AreSame(was, now, name)).TakeLast(count).Order()
            .Select(name => OfOccurrence(words, Find(old, was, name), Find(edited, now, name))).OfType<SeriesChange>().ToList();
        return changes.Count <= 1 ? changes.FirstOrDefault() : new SeriesChange(null, [], [.. changes.SelectMany(WithDay)]);

        IEnumerable<(string, string, string)> WithDay(SeriesChange one) =>
            one.Fields.Select(field => (words["history.field-on", field.Label, one.Values[0]], field.Before, field.After));
    });

    /// <summary>Describes the move of an event that does not repeat, in the words for a moved occurrence.</summary>
    /// <returns><see langword="null"/> if those words do not fit.</returns>
    public static SeriesChange? OfMove(Words words, byte[] before, byte[] after) => Try(() =>
    {
        var (old, edited) = (Read(words, before), Read(words, after));
        return !old.IsSeries
            && OfOccurrence(words, new(old, old.FieldsOf(old.Main)), new(edited, edited.FieldsOf(edited.Main)))
                is { Action: "occurrence-time" or "occurrence-day" } move ? move : null;
    });

    /// <summary>Describes "this and following events".</summary>
    /// <param name="words">The reader's language and zone.</param>
    /// <param name="before">The whole series.</param>
    /// <param name="after">The part that it keeps.</param>
    /// <param name="following">The item that was added with the same entry.</param>
    /// <returns><see langword="null"/> if the series lost no occurrence.</returns>
    public static SeriesChange? OfSplit(Words words, byte[] before, byte[] after, byte[] following) => Try(() =>
    {
        var (old, kept, added) = (Read(words, before), Read(words, after), Read(words, following));
        var first = new Version(added, added.FieldsOf(added.Main));
        if (!old.IsSeries || first.Fields.Start is not { Local: { Year: > 2 and < 9998 } start })
            return null;
        var (from, to) = (start - Reach, start + Reach);
        var remaining = kept.Between(from, to).Select(kept.NameOf).ToHashSet();
        if (old.Between(from, to).Where(one => !remaining.Contains(old.NameOf(one))).OrderBy(old.NameOf).Take(1).ToList() is not [var cut])
            return null;
        var replaced = new Version(old, old.FieldsOf(cut));
        return new SeriesChange("following", [DayOf(words, replaced.StartIn(words))], Compare(words, replaced, first));
    });

    private static SeriesChange? Try(Func<SeriesChange?> describe)
    {
        try
        {
            return describe();
        }
        catch (Exception malformed) when (ItemDigest.IsMalformed(malformed))
        {
            return null;
        }
    }

    private static EventSeries Read(Words words, byte[] body) => new(body, new DatabaseClock(words.Zone));

    /// <summary>The exceptions by recurrence id: the component of a changed occurrence, or <see langword="null"/> for a deleted one.</summary>
    private static Dictionary<DateTime, Component?> ExceptionsOf(EventSeries series)
    {
        var exceptions = new Dictionary<DateTime, Component?>();
        foreach (var component in series.Overrides)
        {
            if (series.NameOf(component) is { } name)
                exceptions[name] = component;
        }

        foreach (var name in series.NamesIn("EXDATE"))
            exceptions[name] = null;
        return exceptions;
    }

    private static bool AreSame(Dictionary<DateTime, Component?> one, Dictionary<DateTime, Component?> other, DateTime name) =>
        one.TryGetValue(name, out var left) && other.TryGetValue(name, out var right) && LinesOf(left).SequenceEqual(LinesOf(right));

    private static IEnumerable<string> LinesOf(Component? component) => component is null ? [] : component.Lines
        .Where(line => line.Name is not ("DTSTAMP" or "LAST-MODIFIED" or "SEQUENCE")).Select(line => $"{line.Name};{line.Parameter("TZID")}:{line.Value}")
        .Concat(component.Components.SelectMany(LinesOf));

    private static Version? Find(EventSeries series, Dictionary<DateTime, Component?> exceptions, DateTime name) =>
        exceptions.TryGetValue(name, out var component) ? component is null ? null : new Version(series, series.FieldsOf(component))
        : series.Find(name) is { } occurrence ? new Version(series, series.FieldsOf(occurrence))
        : null;

    private static SeriesChange? OfOccurrence(Words words, Version? before, Version? after)
    {
        if ((before ?? after) is not { Fields.Start: not null } known || Compare(words, before, after) is not [_, ..] fields)
            return null;
        var start = known.StartIn(words);
        if (before is null || after is not { Fields.Start: not null })
        {
            var when = fields.FindAll(field => field.Label == words["fact.start"]);
            return new SeriesChange(before is null ? "occurrence-added" : "occurrence-removed", [DayOf(words, start)], when);
        }

        var moved = after.StartIn(words);
        if (moved == start || fields.Exists(field => field.Label != words["fact.start"] && field.Label != words["fact.end"]))
            return new SeriesChange("occurrence", [DayOf(words, start)], fields);
        return moved.Date == start.Date && before.Fields.Start?.IsDate == after.Fields.Start?.IsDate
            ? new SeriesChange("occurrence-time", [DayOf(words, start), words.Time(start.TimeOfDay), words.Time(moved.TimeOfDay)], fields)
            : new SeriesChange(moved.Date == start.Date ? "occurrence" : "occurrence-day", [DayOf(words, start), DayOf(words, moved)], fields);
    }

    private static string DayOf(Words words, LocalDateTime time) => time.Year == words.Today.Year ? words.Date(time.Month, time.Day) : words.Date(time.Date);

    private static List<(string Label, string Before, string After)> Compare(Words words, Version? before, Version? after)
    {
        var (old, edited) = (before?.FactsIn(words) ?? [], after?.FactsIn(words) ?? []);
        return
        [
            .. old.Keys.Union(edited.Keys)
                .Select(label => (Label: label, Before: old.GetValueOrDefault(label, string.Empty), After: edited.GetValueOrDefault(label, string.Empty)))
                .Where(field => field.Before != field.After),
        ];
    }

    /// <summary>One occurrence in one version of its series.</summary>
    private sealed record Version(EventSeries Series, EventFields Fields)
    {
        public LocalDateTime StartIn(Words words) => EventTime.Of(Series, Fields.Start ?? default).In(words.Zone);

        public Dictionary<string, string> FactsIn(Words words) => EventFacts.Of(words, Series, Fields).Prepend(new Fact(words["fact.title"], Fields.Title))
            .GroupBy(fact => fact.Label).ToDictionary(same => same.Key, same => string.Join(", ", same.Select(fact => fact.Text)).ReplaceLineEndings(" · "));
    }
}
