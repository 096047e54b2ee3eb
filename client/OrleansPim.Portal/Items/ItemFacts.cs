using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Items;

/// <summary>One field of an item, localized for display.</summary>
/// <param name="Label">The field's label.</param>
/// <param name="Text">The field's value.</param>
/// <param name="Link">A safe URL to which the value links; <see langword="null"/> if there is none.</param>
internal sealed record Fact(string Label, string Text, string? Link = null)
{
    /// <summary>The text with the links that it had as HTML; <see langword="null"/> for plain text.</summary>
    public IReadOnlyList<(string Text, string? Link)>? Parts { get; init; }
}

/// <summary>Lists the fields of a contact, an event or a task for display, and compares two versions of an item.</summary>
internal static class ItemFacts
{
    /// <summary>The maximum displayed length of a field, in characters.</summary>
    private const int MaximumLength = 600;

    /// <summary>All non-empty fields; none if the body is malformed.</summary>
    public static IReadOnlyList<(string Label, string Text)> Of(Words words, byte[] body) => [.. Read(words, body).Select(fact => (fact.Key, Shorten(fact.Value, 0)))];

    /// <summary>The fields that differ. A field that one version lacks has an empty text there.</summary>
    /// <param name="words">The reader's localization.</param>
    /// <param name="before">The old body; <see langword="null"/> if the item did not exist.</param>
    /// <param name="after">The new body; <see langword="null"/> if there is none.</param>
    /// <param name="withAll">Whether to append the unchanged fields.</param>
    public static IReadOnlyList<(string Label, string Before, string After)> Compare(Words words, byte[]? before, byte[]? after, bool withAll = false)
    {
        var (old, @new) = (Read(words, before), Read(words, after));
        return
        [
            .. from label in old.Keys.Union(@new.Keys)
               let one = old.GetValueOrDefault(label, string.Empty)
               let other = @new.GetValueOrDefault(label, string.Empty)
               where withAll || one != other
               orderby one == other
               let same = one == other || Math.Max(one.Length, other.Length) <= MaximumLength ? 0 : one.AsSpan().CommonPrefixLength(other)
               select (label, Shorten(one, same), Shorten(other, same)),
        ];
    }

    private static OrderedDictionary<string, string> Read(Words words, byte[]? body)
    {
        try
        {
            var root = body is null ? null : ComponentReader.Read(body);
            var facts = root is null ? []
                : root.Name == VCard.ComponentName ? ContactFacts.WithName(words, ContactFields.Of(root))
                : EventFacts.OfAll(words, new EventSeries(CalendarObject.Of(root), new DatabaseClock(words.Zone)));
            return new(facts.GroupBy(fact => fact.Label, (label, same) => KeyValuePair.Create(label, string.Join(", ", same.Select(fact => fact.Text)))));
        }
        catch (Exception malformed) when (ItemDigest.IsMalformed(malformed))
        {
            return [];
        }
    }

    /// <summary>Truncates a long text to an excerpt that starts shortly before the first difference.</summary>
    private static string Shorten(string text, int same)
    {
        const int Context = 60;
        return ItemTitle.Cut(same <= Context ? text : $"…{text[(same - Context)..]}", MaximumLength).ReplaceLineEndings(" · ");
    }
}
