using System.Buffers;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Removes what spreadsheets, and copying from other programs, add to the cells of a table.</summary>
internal static partial class CellText
{
    // Soft hyphen, direction marks, embeddings and isolates, zero-width spaces, invisible operators, fillers, and the byte order mark.
    private static readonly SearchValues<char> Marks = SearchValues.Create(
        "\u00AD\u061C\u200B\u200E\u200F\u202A\u202B\u202C\u202D\u202E\u2060\u2061\u2062\u2063\u2064\u2066\u2067\u2068\u2069"
        + "\u206A\u206B\u206C\u206D\u206E\u206F\u3164\uFEFF\uFFA0\uFFF9\uFFFA\uFFFB");

    // The captions of summary rows, normalized by PlainWords.Split like the cells that they are compared with.
    private static readonly HashSet<string> Totals =
    [
        .. PlainWords.Split("total totals subtotal grandtotal sum count average summe gesamt gesamtsumme gesamtergebnis zwischensumme insgesamt ergebnis "
            + "anzahl mittelwert durchschnitt totales suma promedio recuento totaux somme moyenne totale totali somma totais soma totaal eindtotaal "
            + "totalt summa yhteensä razem ogółem łącznie celkem součet spolu összesen ukupno skupaj toplam σύνολο итого итог всего сумма разом всього "
            + "合計 合计 总计 總計 小計 小计 합계 총계 المجموع الإجمالي"),
    ];

    /// <summary>A text without the invisible marks that never belong to its spelling.</summary>
    public static string WithoutMarks(string text) => text.AsSpan().ContainsAny(Marks) ? string.Concat(text.Where(letter => !Marks.Contains(letter))) : text;

    /// <summary>A name without invisible marks. Joiners stay within words, where Persian, Indic scripts and emoji need them.</summary>
    public static string AsName(string cell) => StrayJoiners().Replace(WithoutMarks(cell), string.Empty).Trim();

    /// <summary>An id, e-mail address or phone number without any invisible character, and with plain spaces and hyphens.</summary>
    public static string AsCode(string cell) =>
        Spaces().Replace(Joiners().Replace(WithoutMarks(cell), string.Empty), " ").Replace('\u2011', '-').Trim();

    /// <summary>A whole number without the fraction that it gets in a column of numbers, as in <c>10001.0</c> or <c>10001,00</c>.</summary>
    /// <remarks>Over two zeros are removed only after five or more digits: <c>555.0000</c> is a phone number, and <c>10.000</c> may be 10,000.</remarks>
    public static string WithoutFraction(string cell) => Fraction().Match(cell) is { Success: true } number ? number.Groups["whole"].Value : cell;

    /// <summary>Whether a cell is a number in scientific notation, of which a spreadsheet may have dropped digits.</summary>
    public static bool IsShortened(string cell) => Shortened().IsMatch(cell);

    /// <summary>Whether a cell is the caption of a row of totals, such as <c>Total</c>, <c>Grand total:</c> or <c>Summe (2)</c>.</summary>
    public static bool IsTotal(string cell)
    {
        const int MaximumLength = 40;
        var words = cell.Length > MaximumLength || !cell.Any(char.IsLetter) ? [] : PlainWords.Split(cell);
        return Array.Exists(words, Totals.Contains) && Array.TrueForAll(words, word =>
            Totals.Contains(word) || word is "GRAND" or "SUB" or "GENERAL" or "GERAL" or "SOUS" or "GENEL" || word.All(char.IsAsciiDigit));
    }

    [GeneratedRegex(@"(?<=^|\s)[\u200C\u200D]+|(?<=[\x21-\x7E])[\u200C\u200D]+(?=\s|$)")]
    private static partial Regex StrayJoiners();

    [GeneratedRegex(@"[\p{Cf}\u034F\uFE00-\uFE0F]")]
    private static partial Regex Joiners();

    [GeneratedRegex(@"[\p{Zs}-[ ]]")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"^(?:(?<whole>\+?[0-9]+)[.,]00?|(?<whole>[1-9][0-9]{4,})[.,]0+)$")]
    private static partial Regex Fraction();

    [GeneratedRegex(@"^\s*[0-9](?:[.,][0-9]+[Ee]\+?|[Ee]\+)[0-9]+\s*$")]
    private static partial Regex Shortened();
}
