using System.Text;

namespace OrleansPim.Formats.Unicode;

/// <summary>Splits a text into words that can be compared across spellings.</summary>
internal static class PlainWords
{
    /// <summary>The words of a text in plain capitals, without accents and signs.</summary>
    public static string[] Split(string text)
    {
        var plain = new StringBuilder(text.Length);
        foreach (var character in UnicodeCasemap.Fold(text.Replace("e-mail", "email", StringComparison.OrdinalIgnoreCase)))
        {
            if (char.GetUnicodeCategory(character) == System.Globalization.UnicodeCategory.NonSpacingMark)
                continue;
            plain.Append(character switch
            {
                'ß' or 'ẞ' => "SS",
                'ı' => "I",
                'Æ' or 'æ' => "AE",
                'Œ' or 'œ' => "OE",
                'Đ' or 'đ' => "D",
                'Ł' or 'ł' => "L",
                'Ø' or 'ø' => "O",
                _ => char.IsLetterOrDigit(character) ? char.ToUpperInvariant(character).ToString() : " ",
            });
        }

        return plain.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }
}
