using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansPim.Formats.Fields;

/// <summary>A valid calendar date whose year may be unknown.</summary>
/// <param name="Year"><see langword="null"/> if it is not known.</param>
/// <param name="Month">From 1.</param>
/// <param name="Day">From 1.</param>
internal readonly partial record struct Birthday(int? Year, int Month, int Day)
{
    /// <summary>The leap year that Apple's programs write in vCard 3.0 for an unknown year.</summary>
    public const int NoYear = 1604;

    /// <summary>The date, in <see cref="NoYear"/> if the year is unknown.</summary>
    public DateOnly Date => new(Year ?? NoYear, Month, Day);

    /// <returns><see langword="null"/> if there is no such day.</returns>
    public static Birthday? Find(int? year, int month, int day) =>
        year is null or (>= 1 and <= 9999) && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year ?? NoYear, month) ? new(year, month, day) : null;

    /// <returns><see langword="null"/> if the line has no valid date.</returns>
    public static Birthday? Find(ContentLine? line) => line is null ? null : Read(line.Value, line.Parameter("X-APPLE-OMIT-YEAR"));

    /// <summary>Parses the unambiguous notations: the year first, no year, or <c>31.12.1984</c>.</summary>
    /// <param name="text">The day.</param>
    /// <param name="omittedYear">A placeholder year that means "unknown".</param>
    /// <returns><see langword="null"/> if the text is not a valid date.</returns>
    public static Birthday? Read(string text, string? omittedYear = null)
    {
        if (Form().Match(text.Trim()) is not { Success: true } form)
            return null;
        var year = form.Groups["year"].Value;
        var isKnown = year is not ("--" or "") && year != omittedYear && Number("year") is not (0 or NoYear);
        return Find(isKnown ? Number("year") : null, Number("month"), Number("day"));

        int Number(string name) => int.Parse(form.Groups[name].ValueSpan, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the anniversary in a year. 29 February becomes the 28th outside leap years.</summary>
    public DateOnly In(int year) => new(year, Month, Math.Min(Day, DateTime.DaysInMonth(year, Month)));

    [GeneratedRegex(@"^(?:(?<year>--|[0-9]{4})-?(?<month>[0-9]{2})-?(?<day>[0-9]{2})|(?<year>[0-9]{4})[-/.](?<month>[0-9]{1,2})[-/.](?<day>[0-9]{1,2})"
        + @"|(?<day>[0-9]{1,2})\.(?<month>[0-9]{1,2})\.(?<year>[0-9]{4})?)(?:T.*| [0-9]{1,2}:.*)?$")]
    private static partial Regex Form();
}
