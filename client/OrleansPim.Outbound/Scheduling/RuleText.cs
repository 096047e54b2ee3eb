using OrleansPim.Formats;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Puts the rule of a series into the words of a mail. Pure.</summary>
internal static class RuleText
{
    /// <summary>Such as "every 2 weeks, on Monday, until Monday, 4 January 2027".</summary>
    /// <param name="words">The language.</param>
    /// <param name="rule">The rule.</param>
    /// <param name="until">The day on which it ends, if it names one.</param>
    public static string Describe(InvitationWords words, RecurrenceRule rule, DateTimeOffset? until)
    {
        var end = until is { } day ? words.Format("rule.until", words.Day(day))
            : rule.Count is { } count ? words.Format(count == 1 ? "rule.once" : "rule.count", count)
            : null;
        return string.Join(", ", PatternOf(words, rule).Append(end).OfType<string>());
    }

    private static IEnumerable<string?> PatternOf(InvitationWords words, RecurrenceRule rule)
    {
        // Outlook writes "the second Tuesday" as a position.
        if (rule is { Frequency: RecurrenceFrequency.Monthly, Positions: [var position], Days: [{ Ordinal: 0 } only], MonthDays: [] })
            rule = rule with { Positions = [], Days = [only with { Ordinal = position }] };
        var isUsual = rule is { Frequency: >= RecurrenceFrequency.Daily, IsForeign: false, Positions: [], YearDays: [], Weeks: [] }
            && rule is { Hours: [], Minutes: [], Seconds: [] } && rule.Days.All(day => day.Ordinal is >= -1 and <= 5) && rule.MonthDays.All(day => day > 0);
        if (!isUsual)
            return [words.Format("rule.other")];
        return
        [
            words.Format(rule.Interval == 1 ? $"rule.{rule.Frequency}" : $"rule.{rule.Frequency}.many", rule.Interval),
            List("rule.months", rule.Months.Select(month => words.Pick("months", month - 1))),
            List("rule.month-days", rule.MonthDays.Select(day => words.Format("rule.month-day", day))),
            List("rule.days", rule.Days.Select(day => day.Ordinal == 0
                ? words.Pick("weekdays", (int)day.Day)
                : $"{words.Pick("ordinals", Math.Max(day.Ordinal, 0))} {words.Pick("weekdays", (int)day.Day)}")),
        ];

        string? List(string key, IEnumerable<string> names) => string.Join(", ", names) is { Length: > 0 } text ? words.Format(key, text) : null;
    }
}
