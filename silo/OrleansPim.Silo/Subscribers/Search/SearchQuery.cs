using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>A parsed search: parts of an id, a name or an address in any order, or a phone number. Immutable.</summary>
internal sealed class SearchQuery
{
    /// <summary>The minimum number of matching final digits for a whole match of a phone number.</summary>
    private const int ShortestNumber = 6;

    /// <summary>This many final digits give a partial match whatever precedes them, because users write prefixes in different ways.</summary>
    private const int TellingDigits = 8;

    private readonly string _text;
    private readonly byte[][][] _spellings;
    private readonly byte[] _digits;

    /// <summary>Parses the search text.</summary>
    public SearchQuery(string text)
    {
        _text = text.Trim();
        _spellings = [.. new[] { SearchText.Fold(text), SearchText.FoldSpelledOut(text) }.Distinct().Select(WordsOf).Where(words => words.Length > 0)];
        _digits = new SubscriberProfile { Phone = text }.FindInvalid() is null ? Encoding.ASCII.GetBytes(PhoneNotation.DigitsOf(text)) : [];
    }

    /// <summary>Whether the text has no searchable word.</summary>
    public bool IsEmpty => _spellings.Length == 0;

    /// <summary>The digits under which an account may have the text as its number; none if the text is no phone number.</summary>
    public IReadOnlyList<string> ListNumbers()
    {
        if (_digits.Length == 0)
            return [];
        string?[] forms = [PhoneNotation.DigitsOf(_text), PhoneNumbers.TryRead(_text)];
        return [.. forms.OfType<string>().Where(PhoneNumbers.IsValid).Distinct()];
    }

    /// <summary>Rates how well an entry matches.</summary>
    public SearchFit Judge(IndexEntry entry)
    {
        var text = entry.Text;
        var best = _digits.Length == 0 ? SearchFit.None : JudgeNumber(text, entry.Digits);
        foreach (var words in _spellings)
        {
            var fit = SearchFit.Whole;
            for (var index = 0; index < words.Length && fit > best; index++)
                fit = JudgeWord(text, words[index]) is var one && one < fit ? one : fit;
            best = fit > best ? fit : best;
        }

        return best;
    }

    /// <summary>Whether the text is a subscriber's whole id, address or phone number, or consists of whole words of the name.</summary>
    /// <remarks>This is stricter than <see cref="SearchFit.Whole"/>, which only ranks, and also accepts the end of a number or of an address.</remarks>
    public bool Identifies(string id, SubscriberProfile profile)
    {
        if (_text.Equals(id, StringComparison.OrdinalIgnoreCase))
            return true;
        if (_text.Contains('@', StringComparison.Ordinal))
            return _text.Equals(profile.Email, StringComparison.OrdinalIgnoreCase);
        if (_digits.Length > 0)
            return profile.Phone is { } phone && PhoneNotation.AreSame(_text, phone);
        return Judge(IndexEntry.Of(string.Empty, new SubscriberProfile { Name = profile.Name })) == SearchFit.Whole;
    }

    private static byte[][] WordsOf(string folded) =>
        [.. folded.Split(' ').Select(word => word.Trim('.', '+')).Where(word => word.Length > 0).Select(Encoding.UTF8.GetBytes)];

    private static SearchFit JudgeWord(ReadOnlySpan<byte> text, ReadOnlySpan<byte> word)
    {
        var fit = SearchFit.None;
        for (var from = 0; text[from..].IndexOf(word) is >= 0 and var found; from += found + 1)
        {
            if (!IsLetterAt(text, from + found - 1) && !IsLetterAt(text, from + found + word.Length))
                return SearchFit.Whole;
            fit = SearchFit.Part;
        }

        return fit;
    }

    private static bool IsLetterAt(ReadOnlySpan<byte> text, int index) => index >= 0 && index < text.Length && (text[index] >= 0x80 || char.IsAsciiLetterOrDigit((char)text[index]));

    // Ids are often phone numbers, so a part of one is looked for in all of the text.
    private SearchFit JudgeNumber(ReadOnlySpan<byte> text, ReadOnlySpan<byte> digits)
    {
        var shorter = Math.Min(digits.Length, _digits.Length);
        if (shorter >= ShortestNumber && digits.EndsWith(_digits.AsSpan(^shorter)))
            return SearchFit.Whole;
        return text.IndexOf(_digits.AsSpan(^Math.Min(_digits.Length, TellingDigits))) >= 0 ? SearchFit.Part : SearchFit.None;
    }
}

/// <summary>How well an entry matches a query.</summary>
internal enum SearchFit
{
    /// <summary>No match.</summary>
    None,

    /// <summary>All terms occur, some only inside longer words.</summary>
    Part,

    /// <summary>All terms occur as whole words, or the whole phone number matches.</summary>
    Whole,
}
