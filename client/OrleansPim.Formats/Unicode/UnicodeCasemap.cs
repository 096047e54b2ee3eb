using System.Collections.Frozen;
using System.Globalization;
using System.Text;

namespace OrleansPim.Formats.Unicode;

/// <summary>
/// The collation <c>i;unicode-casemap</c> (RFC 5051): characters are mapped to one case and then decomposed, so that an ä matches whether a client writes it as
/// one character or as an a with a combining diaeresis.
/// </summary>
/// <remarks>
/// It has its own table, because the service runs without ICU, and the runtime's normalisation then does nothing. Upper case is used instead of title case:
/// they differ in four digraphs, whose two forms compare as equal after folding.
/// </remarks>
internal static class UnicodeCasemap
{
    private const int HangulStart = 0xAC00;
    private const int HangulEnd = 0xD7A3;
    private const int Leads = 0x1100;
    private const int Vowels = 0x1161;
    private const int Trails = 0x11A7;
    private const int VowelCount = 21;
    private const int TrailCount = 28;

    private static readonly Lazy<FrozenDictionary<int, string>> Table = new(ReadDecompositions);

    /// <summary>The decomposition of each code point. Hangul syllables are computed instead.</summary>
    public static FrozenDictionary<int, string> Decompositions => Table.Value;

    /// <summary>Returns a text's comparison key, which must be compared case-insensitively. ASCII text is returned unchanged.</summary>
    public static string Fold(string text)
    {
        if (Ascii.IsValid(text))
            return text;
        var folded = new StringBuilder(text.Length + 16);
        foreach (var rune in text.EnumerateRunes())
        {
            if (rune.IsAscii)
                folded.Append((char)rune.Value);
            else
                Append(folded, Rune.ToUpperInvariant(rune));
        }
        return folded.ToString();
    }

    private static void Append(StringBuilder folded, Rune rune)
    {
        if (Decompositions.TryGetValue(rune.Value, out var parts))
        {
            folded.Append(parts);
        }
        else if (rune.Value is >= HangulStart and <= HangulEnd)
        {
            var (block, trail) = Math.DivRem(rune.Value - HangulStart, TrailCount);
            folded.Append((char)(Leads + (block / VowelCount))).Append((char)(Vowels + (block % VowelCount)));
            if (trail > 0)
                folded.Append((char)(Trails + trail));
        }
        else
        {
            folded.Append(CultureInfo.InvariantCulture, $"{rune}");
        }
    }

    private static FrozenDictionary<int, string> ReadDecompositions()
    {
        using var stream = typeof(UnicodeCasemap).Assembly.GetManifestResourceStream("Decompositions.txt")
            ?? throw new InvalidOperationException("The Unicode decomposition table is missing from the assembly.");
        using var reader = new StreamReader(stream, Encoding.ASCII);
        var table = new Dictionary<int, string>();
        while (reader.ReadLine() is { } line)
        {
            if (line.StartsWith('#'))
                continue;
            var points = line.Split(' ').Select(point => int.Parse(point, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)).ToArray();
            table.Add(points[0], string.Concat(points.Skip(1).Select(char.ConvertFromUtf32)));
        }
        return table.ToFrozenDictionary();
    }
}
