using System.Globalization;
using System.Text;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>Normalizes names, addresses and phone numbers for searching. Pure.</summary>
internal static class SearchText
{
    /// <summary>Lowercases a text, removes accents and apostrophes, and separates words by spaces. An email address stays one word.</summary>
    public static string Fold(string text)
    {
        var plain = new StringBuilder(text.Length);
        foreach (var character in UnicodeCasemap.Fold(text).ToLowerInvariant())
        {
            if (PartsOf(character) is { } parts)
                plain.Append(parts);
            else
                plain.Append(char.IsLetterOrDigit(character) || char.IsSurrogate(character) || character is '@' or '.' or '_' or '+' ? character : ' ');
        }

        return plain.ToString();
    }

    /// <summary>The same with German umlauts transliterated: Mueller for Müller.</summary>
    public static string FoldSpelledOut(string text) => Ascii.IsValid(text) ? Fold(text) : Fold(UnicodeCasemap.Fold(text).Replace('\u0308', 'e'));

    // Replaces letters that have no Unicode decomposition, and drops apostrophes, accents and format characters.
    private static string? PartsOf(char character) => character switch
    {
        'ß' => "ss",
        'æ' => "ae",
        'œ' => "oe",
        'þ' => "th",
        'ø' => "o",
        'ł' => "l",
        'đ' or 'ð' => "d",
        'ı' => "i",
        '\'' or '’' or '‘' or '`' or 'ʼ' => string.Empty,
        _ => char.GetUnicodeCategory(character) is UnicodeCategory.NonSpacingMark or UnicodeCategory.Format ? string.Empty : null,
    };
}
