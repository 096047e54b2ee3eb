using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Items;

/// <summary>One field of an item in the reader's words.</summary>
/// <param name="Label">What it is.</param>
/// <param name="Text">What it says.</param>
/// <param name="Link">Where it may safely lead; <see langword="null"/> if nowhere.</param>
internal sealed record Fact(string Label, string Text, string? Link = null)
{
    /// <summary>The text with the links that it had as HTML; <see langword="null"/> for plain text.</summary>
    public IReadOnlyList<(string Text, string? Link)>? Parts { get; init; }
}

/// <summary>Tells what a contact, an event or a task says, and in what two versions of one differ.</summary>
internal static class ItemFacts
{
    /// <summary>The most characters of a field where many are shown.</summary>
    private const int MaximumLength = 600;

    /// <summary>All fields that say something; none if the body is malformed.</summary>
    public static IReadOnlyList<(string Label, string Text)> Of(Words words, byte[] body) => [.. Read(words, body).Select(fact => (fact.Key, Shorten(fact.Value, 0)))];

    /// <summary>The fields that differ; an empty text stands for nothing.</summary>
    /// <param name="words">The reader's.</param>
    /// <param name="before">One version; <see langword="null"/> if there was none.</param>
    /// <param name="after">The other one.</param>
    /// <param name="withAll">Whether the fields that are the same follow them.</param>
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

    /// <summary>Of long texts what is shown begins shortly before they differ.</summary>
    private static string Shorten(string text, int same)
    {
        const int Context = 60;
        return ItemTitle.Cut(same <= Context ? text : $"…{text[(same - Context)..]}", MaximumLength).ReplaceLineEndings(" · ");
    }
}
