using System.Text.RegularExpressions;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Rewrites a rule of a vCalendar 1.0, such as <c>W1 TU #0</c>, as one of an iCalendar.</summary>
internal static partial class LegacyRecurrence
{
    /// <summary>Returns the <c>RRULE</c> value; <see langword="null"/> if the text is not a vCalendar rule.</summary>
    public static string? Read(string text)
    {
        if (text.Length > RecurrenceRuleReader.MaximumTextLength)
            return null;
        var words = text.Trim().ToUpperInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0 || Begin().Match(words[0]) is not { Success: true } begin || Find(begin.Groups[1].Value) is not var (frequency, part))
            return null;

        // In vCalendar 1.0, a rule without a count or an end date has two occurrences.
        var (end, places, isUsed) = (";COUNT=2", new List<string>(), false);
        var values = new List<string>();
        foreach (var word in words.Skip(1))
        {
            if (word.StartsWith('#'))
                end = word == "#0" ? string.Empty : $";COUNT={word[1..]}";
            else if (word.Length >= DateLength)
                end = $";UNTIL={word}";
            else if (Place().Match(word) is { Success: true } found)
            {
                // A "place" is an ordinal such as 1+ or 2-. A group of them applies to all the weekdays that follow it, up to the next group.
                if (isUsed)
                    places.Clear();
                places.Add((found.Groups[2].Value == "-" ? "-" : string.Empty) + found.Groups[1].Value);
                isUsed = false;
            }
            else
            {
                values.AddRange(part == "BYMONTHDAY" ? [word == "LD" ? "-1" : word] : places.Count == 0 ? [word] : places.Select(place => place + word));
                isUsed = true;
            }
        }

        // For days of the month, the ordinal itself is the value: 2- is the last day but one.
        if (part == "BYMONTHDAY")
            values.AddRange(places);

        return $"FREQ={frequency};INTERVAL={begin.Groups[2].Value}{(values.Count > 0 && part.Length > 0 ? $";{part}={string.Join(',', values)}" : string.Empty)}{end}";
    }

    private const int DateLength = 8;

    private static (string Frequency, string Part)? Find(string kind) => kind switch
    {
        "D" => ("DAILY", string.Empty),
        "W" => ("WEEKLY", "BYDAY"),
        "MP" => ("MONTHLY", "BYDAY"),
        "MD" => ("MONTHLY", "BYMONTHDAY"),
        "YM" => ("YEARLY", "BYMONTH"),
        "YD" => ("YEARLY", "BYYEARDAY"),
        _ => null,
    };

    [GeneratedRegex("^(D|W|MP|MD|YM|YD)([0-9]{1,4})$")]
    private static partial Regex Begin();

    /// <summary>The ordinal of a day or weekday, counted from the start (+) or the end (-) of the month.</summary>
    [GeneratedRegex("^([1-9]|[12][0-9]|3[01])([+-])$")]
    private static partial Regex Place();
}
