using System.Globalization;
using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Feeds;

/// <summary>Generates the yearly events of one contact: birthday, anniversary and other dates. They are all-day events without a time zone.</summary>
internal static class BirthdayEvents
{
    private const string Born = "🎂", Married = "💍", Other = "📅";
    private const int MaximumTextLength = 200;

    // A leap year that every program can show.
    private const int SomeYear = 1972;

    /// <param name="card">The contact's body.</param>
    /// <param name="identity">A key that is unique among the subscriber's contacts.</param>
    /// <param name="reminderDays">How many days before the event a reminder fires, at 09:00; <see langword="null"/> for no reminder.</param>
    /// <returns>The events; none if the card is malformed.</returns>
    public static IReadOnlyList<MadeEvent> Of(ReadOnlyMemory<byte> card, string identity, int? reminderDays)
    {
        try
        {
            var root = ComponentReader.Read(card);
            var dates = ContactDay.AllOf(root).Take(ContactFields.MaximumValues).Select(DateOf).ToList();
            var name = dates.Count > 0 ? Shorten(ContactFields.Of(root).Name) : string.Empty;

            // Only a second anniversary shares its key with another date.
            var keys = new HashSet<string>(StringComparer.Ordinal);
            return [.. dates.Select(date => Write(MadeEvent.UidOf($"{identity}\n{KeyOf(date)}"), name, date, reminderDays))];

            string KeyOf(Date date) => keys.Add(date.Key) ? date.Key : $"{date.Key} {Text(date.Day.Date)}";
        }
        catch (ContentFormatException)
        {
            return [];
        }
    }

    private static Date DateOf(ContactDay date)
    {
        // Programs use these years as placeholders for an unknown year.
        var day = date.Day.Year is 1904 or <= Birthday.NoYear or >= 9999 ? date.Day with { Year = null } : date.Day;
        return new Date(date.Kind switch { ContactDayKind.Birthday => Born, ContactDayKind.Anniversary => Married, _ => Other }, Shorten(date.Label), day);
    }

    private static MadeEvent Write(string uid, string name, Date date, int? reminderDays)
    {
        var first = date.Day.In(date.Day.Year is >= 1900 and var known ? known : SomeYear);
        var year = date.Day.Year is null ? null : string.Create(CultureInfo.InvariantCulture, $" ({(date.Sign == Born ? "*" : null)}{date.Day.Year})");
        var title = LineText.Escape($"{date.Sign} {name}{(date.Label.Length > 0 ? ": " : null)}{date.Label}{year}");
        string[] reminder = reminderDays is { } days
            ? ["BEGIN:VALARM", "ACTION:DISPLAY", $"DESCRIPTION:{title}", days == 0 ? "TRIGGER:PT9H" : $"TRIGGER:-PT{(days * 24) - 9}H", "END:VALARM"]
            : [];
        string[] lines =
        [
            "BEGIN:VEVENT", $"UID:{uid}", MadeEvent.Stamp, $"DTSTART;VALUE=DATE:{Text(first)}", $"DTEND;VALUE=DATE:{Text(first.AddDays(1))}",
            date.Day is { Month: 2, Day: 29 } ? "RRULE:FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=-1" : "RRULE:FREQ=YEARLY",
            $"SUMMARY:{title}", "TRANSP:TRANSPARENT", .. reminder, "END:VEVENT", "END:VCALENDAR",
        ];
        var output = MadeEvent.Begin();
        foreach (var line in lines)
            ContentLineWriter.WriteFolded(output, line);
        return new MadeEvent(uid, output.WrittenSpan.ToArray());
    }

    private static string Text(DateOnly day) => day.ToString("yyyyMMdd", CultureInfo.InvariantCulture);

    private static string Shorten(string text) => string.Concat(text.EnumerateRunes().Where(rune => !Rune.IsControl(rune)).Take(MaximumTextLength));

    private sealed record Date(string Sign, string Label, Birthday Day)
    {
        // The key of a birthday or anniversary omits the date, so a corrected date keeps the event's UID.
        public string Key => Sign == Other ? $"{Label} {Text(Day.Date)}" : Sign;
    }
}
