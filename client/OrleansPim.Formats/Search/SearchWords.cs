using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.Search;

/// <summary>Turns texts into the words that the contact search compares. Müller is found as Muller and as Mueller, and finds both.</summary>
/// <remarks>Apostrophes are ignored, so O'Brien is one word however it is typed.</remarks>
internal static class SearchWords
{
    private static readonly char[] Apostrophes = ['\'', '`', '’', '‘', 'ʼ', 'ʻ', '´', '′'];

    // Letters that people without them on their keyboard write as two, in the decomposed form that folding produces.
    private static readonly (string Letter, string Spelled)[] Digraphs =
        [("A\u0308", "AE"), ("O\u0308", "OE"), ("U\u0308", "UE"), ("A\u030A", "AA"), ("Ø", "OE")];

    /// <summary>The words of a text, each in both spellings.</summary>
    public static IEnumerable<SearchWord> Of(string text)
    {
        var folded = UnicodeCasemap.Fold(string.Concat(text.Split(Apostrophes)));
        var spelled = Digraphs.Aggregate(folded, (result, digraph) => result.Replace(digraph.Letter, digraph.Spelled, StringComparison.OrdinalIgnoreCase));
        var plain = PlainWords.Split(folded);
        return plain.Zip(spelled == folded ? plain : PlainWords.Split(spelled), (one, other) => new SearchWord(one, other));
    }

    /// <summary>The text in which a <see cref="SearchWord"/> is looked for.</summary>
    public static string IndexOf(string text) =>
        string.Join(' ', Of(text).Select(word => word.Plain == word.Spelled ? word.Plain : $"{word.Plain} {word.Spelled}"));
}

/// <summary>A word in capitals.</summary>
/// <param name="Plain">Without accents: MULLER.</param>
/// <param name="Spelled">With two letters for an umlaut: MUELLER.</param>
internal readonly record struct SearchWord(string Plain, string Spelled)
{
    public bool IsIn(string index) =>
        index.Contains(Plain, StringComparison.Ordinal) || (Spelled != Plain && index.Contains(Spelled, StringComparison.Ordinal));
}
