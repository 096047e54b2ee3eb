using System.Collections.Frozen;
using System.Globalization;
using System.Text.RegularExpressions;
using NodaTime;

namespace OrleansPim.Pages;

/// <summary>Localizes texts, numbers and dates for one user (the reader).</summary>
/// <remarks>
/// A text may contain placeholders, <c>{0}</c>, and emphasis, <c>*like this*</c>. An inserted string is never interpreted as markup. Integers get the
/// language's group separator. Immutable.
/// </remarks>
public sealed partial class Words
{
    private readonly FrozenDictionary<string, string> _texts;

    internal Words(FrozenDictionary<string, string> texts, Language language, RegionalFormat format, DateTimeZone zone, DateTimeOffset now)
    {
        (_texts, Language, Format, Zone, Now) = (texts, language, format, zone, now);
        Today = Local(now).Date;
    }

    /// <summary>The reader's language.</summary>
    public Language Language { get; }

    /// <summary>How the reader's region writes times and dates.</summary>
    public RegionalFormat Format { get; }

    /// <summary>The time zone in which times are displayed.</summary>
    public DateTimeZone Zone { get; }

    /// <summary>The time at which the page is rendered.</summary>
    public DateTimeOffset Now { get; }

    /// <summary>The current date in the reader's time zone.</summary>
    public LocalDate Today { get; }

    /// <summary>Returns a text with its placeholders filled, without emphasis.</summary>
    /// <exception cref="KeyNotFoundException">The key has no text.</exception>
    public string this[string key, params object?[] values] =>
        Place().Replace(_texts[key].Replace("*", string.Empty, StringComparison.Ordinal), place => Text(values[place.ValueSpan[1] - '0']));

    /// <summary>Whether a key has a text. Use it for keys that are built from stored data.</summary>
    public bool Has(string key) => _texts.ContainsKey(key);

    /// <summary>Returns the plural form <c>key.one</c> or <c>key.other</c>. The count fills placeholder 0, and the values the following ones.</summary>
    public string Count(string key, long count, params object?[] values) => this[Form(key, count), [count, .. values]];

    /// <summary>Renders a text with its emphasis. A value may be a render fragment, such as a link.</summary>
    public RenderFragment Rich(string key, params object?[] values) => builder =>
    {
        foreach (var (index, part) in _texts[key].Split('*').Index())
        {
            if (index % 2 == 1)
                builder.OpenElement(0, "strong");
            builder.AddContent(1, Fill(part, values));
            if (index % 2 == 1)
                builder.CloseElement();
        }
    };

    /// <summary>Like <see cref="Count"/>, with emphasis.</summary>
    public RenderFragment RichCount(string key, long count, params object?[] values) => Rich(Form(key, count), [count, .. values]);

    /// <summary>Formats an integer: "10,000".</summary>
    public string Number(long number) => number.ToString("N0", CultureInfo.InvariantCulture).Replace(",", _texts["number.group"], StringComparison.Ordinal);

    /// <summary>Formats a size: "1.5 MB".</summary>
    public string Bytes(long bytes)
    {
        var (unit, size) = bytes switch { >= 1L << 30 => ("GB", 1L << 30), >= 1L << 20 => ("MB", 1L << 20), _ => ("KB", 1L << 10) };
        var value = Math.Max((double)bytes / size, bytes > 0 ? 0.1 : 0);
        return $"{value.ToString(value < 10 ? "0.#" : "0", CultureInfo.InvariantCulture).Replace(".", _texts["number.decimal"], StringComparison.Ordinal)}\u00a0{unit}";
    }

    /// <summary>Formats a list: "Ann, Ben and Cleo", or "Ann, Ben, Cleo and 43 more".</summary>
    /// <param name="names">The names to show.</param>
    /// <param name="more">The number of omitted names.</param>
    public string List(IReadOnlyList<string> names, long more = 0) => more > 0 ? this["list.more", string.Join(", ", names), more]
        : names.Count > 1 ? this["list.and", string.Join(", ", names.SkipLast(1)), names[^1]]
        : string.Concat(names);

    /// <summary>Converts an instant to the reader's local date and time.</summary>
    public LocalDateTime Local(DateTimeOffset moment) => Instant.FromDateTimeOffset(moment).InZone(Zone).LocalDateTime;

    /// <summary>Formats a time: "07:52" or "7:52 AM".</summary>
    public string Time(LocalTime time) => Format.Has12HourClock
        ? WithHalfOfDay(time, this["date.time", Digits(time.ClockHourOfHalfDay), Digits(time.Minute, "00")])
        : this["date.time", Digits(time.Hour, "00"), Digits(time.Minute, "00")];

    /// <summary>A time where space is short: 15:00, or 3 PM.</summary>
    public string ShortTime(LocalTime time) => Format.Has12HourClock && time.Minute == 0 ? WithHalfOfDay(time, Digits(time.ClockHourOfHalfDay)) : Time(time);

    /// <summary>Formats the time of an instant in the reader's zone.</summary>
    public string Time(DateTimeOffset moment) => Time(Local(moment).TimeOfDay);

    /// <summary>The name of a weekday: "Sunday".</summary>
    public string Weekday(IsoDayOfWeek day) => Name("date.weekdays", (int)day);

    /// <summary>The abbreviation of a weekday: "Su".</summary>
    public string ShortWeekday(IsoDayOfWeek day) => Name("date.short-weekdays", (int)day);

    /// <summary>The name of a month: "December".</summary>
    public string Month(int month) => Name("date.months", month);

    /// <summary>Formats a month as a heading: "December 2026".</summary>
    public string Month(YearMonth month) => Capital(this["date.month-year", Month(month.Month), Digits(month.Year)]);

    /// <summary>Formats a date without a year: "20 December" or "December 20".</summary>
    public string Date(int month, int day) => this[Format.IsMonthFirst ? "date.month-first" : "date.day-month", Digits(day), Month(month)];

    /// <summary>Formats a date: "20 December 2026" or "December 20, 2026".</summary>
    public string Date(LocalDate date) =>
        this[Format.IsMonthFirst ? "date.month-first.with-year" : "date.with-year", Date(date.Month, date.Day), Digits(date.Year)];

    /// <summary>Formats a date with its weekday: "Sunday, 20 December". The year is added unless it is the current one.</summary>
    public string LongDate(LocalDate date) => this["date.with-weekday", Weekday(date.DayOfWeek), date.Year == Today.Year ? Date(date.Month, date.Day) : Date(date)];

    /// <summary>A day as a heading: Today, Yesterday, Tomorrow, or Sunday, 20 December.</summary>
    public string Day(LocalDate date) => Capital(DayInSentence(date));

    /// <summary>Formats a day for use within a sentence: "today".</summary>
    public string DayInSentence(LocalDate date) => Period.DaysBetween(Today, date) switch
    {
        -1 => this["date.yesterday"],
        0 => this["date.today"],
        1 => this["date.tomorrow"],
        _ => LongDate(date),
    };

    /// <summary>A moment within a sentence: today at 07:52.</summary>
    public string Moment(DateTimeOffset moment) => this["date.at", DayInSentence(Local(moment).Date), Time(moment)];

    /// <summary>Capitalizes the first letter.</summary>
    public static string Capital(string text) => text.Length == 0 ? text : char.ToUpperInvariant(text[0]) + text[1..];

    // All three languages have only these two plural forms.
    private static string Form(string key, long count) => count == 1 ? $"{key}.one" : $"{key}.other";

    private static string Digits(int number, string format = "0") => number.ToString(format, CultureInfo.InvariantCulture);

    private string WithHalfOfDay(LocalTime time, string digits) => this[time < LocalTime.Noon ? "date.am" : "date.pm", digits];

    private string Name(string key, int number) => _texts[key].Split(',')[number - 1];

    private string Text(object? value) => value switch
    {
        int number => Number(number),
        long number => Number(number),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty,
    };

    private RenderFragment Fill(string text, object?[] values) => builder =>
    {
        // Split includes the captured groups, so every second part is the number of a placeholder.
        foreach (var (index, part) in Place().Split(text).Index())
        {
            var value = index % 2 == 0 ? part : values[part[0] - '0'];
            if (value is RenderFragment markup)
                builder.AddContent(0, markup);
            else
                builder.AddContent(1, Text(value));
        }
    };

    [GeneratedRegex(@"\{([0-9])\}")]
    private static partial Regex Place();
}
