using System.Globalization;
using System.Text;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>What a search compares of names, addresses and phone numbers, however people write them. Pure.</summary>
internal static class SearchText
{
    /// <summary>In lower case, without accents and apostrophes; words are apart by spaces, and an address stays one word.</summary>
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

    /// <summary>The same as Germans type it without their letters: Mueller for Müller.</summary>
    public static string FoldSpelledOut(string text) => Ascii.IsValid(text) ? Fold(text) : Fold(UnicodeCasemap.Fold(text).Replace('\u0308', 'e'));

    /// <summary>The digits of a phone number without those that depend on where one dials from: 491711234567, or 1711234567 if it names no country.</summary>
    public static string DigitsOf(string phone) => string.Concat(phone.Replace("(0)", string.Empty, StringComparison.Ordinal).Where(char.IsAsciiDigit)).TrimStart('0');

    // Letters that no accent makes, and what says nothing.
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
