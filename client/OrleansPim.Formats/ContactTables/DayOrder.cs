using System.Globalization;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Reads the dates of one column, in which 1/2 is either the first of February or the second of January.</summary>
internal sealed partial class DayOrder
{
    private const int MaximumMonth = 12;
    private const string LeapYear = "2000";

    // Two-digit years from 30 on mean 19xx. Lower ones are not read, because 05 may be 1905 or 2005.
    private const int FirstSureYear = 30;

    // Spreadsheets save a date without a format as the days since this origin, which allows for their taking 1900 for a leap year.
    private static readonly DateOnly SerialOrigin = new(1899, 12, 30);

    // One unambiguous date, such as 02/29, decides the order of all. If neither or both are set, the order is unknown.
    private bool _isDayFirst;
    private bool _isMonthFirst;

    /// <summary>Learns from a date that can only be meant in one way.</summary>
    public void Learn(string text)
    {
        if (Numeric().Match(text.Trim()) is not { Success: true } date)
            return;
        var (first, second) = (Number(date, 1), Number(date, 2));
        _isDayFirst |= first > MaximumMonth || date.Groups["dot"].Success;
        _isMonthFirst |= second > MaximumMonth;
    }

    /// <summary>Converts a date to the vCard form: yyyy-MM-dd, or --MM-dd without a year.</summary>
    /// <returns><see langword="null"/> if the text is not a date, or is ambiguous.</returns>
    public string? Read(string text)
    {
        text = text.Trim();
        if (Serial().IsMatch(text))
            return Write(SerialOrigin.AddDays(int.Parse(text, CultureInfo.InvariantCulture)));
        if (Iso().Match(text) is { Success: true } iso)
            return Write(iso.Groups[1].Value, Number(iso, 2), Number(iso, 3));
        if (Yearless().Match(text) is { Success: true } yearless)
            return Write(LeapYear, Number(yearless, 1), Number(yearless, 2)) is { } day ? $"-{day[LeapYear.Length..]}" : null;
        if (Numeric().Match(text) is { Success: true } date)
        {
            if (_isDayFirst == _isMonthFirst && Number(date, 1) != Number(date, 2))
                return null;
            var (day, month) = _isMonthFirst ? (Number(date, 2), Number(date, 1)) : (Number(date, 1), Number(date, 2));
            return Write(date.Groups["year"].Value, month, day);
        }

        return ReadSpelled(text);
    }

    /// <summary>Reads <c>3. März 1990</c> and <c>March 3, 1990</c>.</summary>
    private static string? ReadSpelled(string text)
    {
        const int Parts = 3;
        const int MaximumLength = 40;
        var words = text.Length > MaximumLength ? [] : PlainWords.Split(text).Where(word => word != "DE").ToArray();
        var name = Array.FindIndex(words, word => char.IsAsciiLetter(word[0]));
        if (words.Length != Parts || name is < 0 or > 1 || MonthNames.Find(words[name]) is not { } month)
            return null;
        return int.TryParse(words[1 - name], NumberStyles.None, CultureInfo.InvariantCulture, out var day) ? Write(words[^1], month, day) : null;
    }

    private static string? Write(string year, int month, int day)
    {
        const int ShortYear = 2;
        if (year.Length == ShortYear && string.CompareOrdinal(year, $"{FirstSureYear}") >= 0)
            year = $"19{year}";
        return DateOnly.TryParseExact($"{year}-{month:00}-{day:00}", "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date) ? Write(date) : null;
    }

    private static string Write(DateOnly date) => date.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static int Number(Match match, int group) => int.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex("^[1-5][0-9]{4}$")]
    private static partial Regex Serial();

    [GeneratedRegex(@"^([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?:[T ][0-9:.]+)?$")]
    private static partial Regex Iso();

    [GeneratedRegex("^--([0-9]{2})-?([0-9]{2})$")]
    private static partial Regex Yearless();

    [GeneratedRegex(@"^([0-9]{1,2})(?:(?<dot>\. ?)|[-/])([0-9]{1,2})(?:\. ?|[-/])(?<year>[0-9]{4}|[0-9]{2})(?: [0-9:.]+(?: [AP]M)?)?$")]
    private static partial Regex Numeric();
}

/// <summary>The months in the common languages, whole and shortened.</summary>
internal static class MonthNames
{
    private const int ShortestName = 3;

    private static readonly string[][] Names =
    [
        .. new[]
        {
            "JANUARY JANUAR JANVIER ENERO GENNAIO JANEIRO LEDEN LEDNA STYCZEN STYCZNIA JANUARI",
            "FEBRUARY FEBRUAR FEVRIER FEBRERO FEBBRAIO FEVEREIRO UNOR UNORA LUTY LUTEGO FEBRUARI",
            "MARCH MARZ MAERZ MRZ MARS MARZO MARCO BREZEN BREZNA MARZEC MARCA MAART",
            "APRIL AVRIL ABRIL APRILE DUBEN DUBNA KWIECIEN KWIETNIA",
            "MAY MAI MAYO MAGGIO MAIO KVETEN KVETNA MAJ MAJA MEI",
            "JUNE JUNI JUIN JUNIO GIUGNO JUNHO CERVEN CERVNA CZERWIEC CZERWCA",
            "JULY JULI JUILLET JULIO LUGLIO JULHO CERVENEC CERVENCE LIPIEC LIPCA",
            "AUGUST AOUT AGOSTO SRPEN SRPNA SIERPIEN SIERPNIA AUGUSTUS AUGUSTI",
            "SEPTEMBER SEPTEMBRE SEPTIEMBRE SETTEMBRE SETEMBRO ZARI WRZESIEN WRZESNIA",
            "OCTOBER OKTOBER OCTOBRE OCTUBRE OTTOBRE OUTUBRO RIJEN RIJNA PAZDZIERNIK PAZDZIERNIKA",
            "NOVEMBER NOVEMBRE NOVIEMBRE NOVEMBRO LISTOPAD LISTOPADU LISTOPADA",
            "DECEMBER DEZEMBER DECEMBRE DICIEMBRE DICEMBRE DEZEMBRO PROSINEC PROSINCE GRUDZIEN GRUDNIA",
        }.Select(names => names.Split(' ')),
    ];

    /// <summary>The month (1 to 12) of a name or abbreviation in unaccented capitals.</summary>
    /// <returns><see langword="null"/> if the name is unknown, or abbreviates several months.</returns>
    public static int? Find(string name)
    {
        if (name.Length < ShortestName)
            return null;
        var whole = Array.FindIndex(Names, names => names.Contains(name, StringComparer.Ordinal));
        if (whole >= 0)
            return whole + 1;
        var begun = Names.Index().Where(month => month.Item.Any(known => known.StartsWith(name, StringComparison.Ordinal))).Select(month => month.Index + 1).ToList();
        return begun is [var only] ? only : null;
    }
}
