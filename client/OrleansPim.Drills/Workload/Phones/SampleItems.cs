using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Drills.Workload.Phones;

/// <summary>Random contacts and events with the size and compressibility of those that phones store.</summary>
/// <remarks>Thread-safe.</remarks>
internal static class SampleItems
{
    private const string CalendarStart =
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Example//Phone 1.0//EN\r\nBEGIN:VTIMEZONE\r\nTZID:Europe/Berlin\r\n"
        + "BEGIN:DAYLIGHT\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\nTZNAME:CEST\r\nDTSTART:19810329T020000\r\n"
        + "RRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU\r\nEND:DAYLIGHT\r\n"
        + "BEGIN:STANDARD\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\nTZNAME:CET\r\nDTSTART:19961027T030000\r\n"
        + "RRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

    private static readonly DateTime FirstDay = new(2022, 1, 1, 8, 0, 0, DateTimeKind.Unspecified);
    private static readonly string[] PhoneKinds = ["CELL", "HOME", "WORK"];
    private static readonly string[] Vocabulary = [.. Enumerable.Range(0, 20_000).Select(_ => NewWord())];

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>A random UID.</summary>
    public static string NewUid() => new Guid(RandomNumberGenerator.GetBytes(16)).ToString();

    /// <summary>A number from 0 to below <paramref name="limit"/>.</summary>
    public static int Below(int limit) => RandomNumberGenerator.GetInt32(limit);

    /// <summary>One vCard.</summary>
    public static string Contact(string uid)
    {
        var (given, family) = (Words(1), Words(1));
        var card = new StringBuilder().Append(
            Invariant, $"BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Example//Phone 1.0//EN\r\nUID:{uid}\r\nN:{family};{given};;;\r\nFN:{given} {family}\r\n");
        foreach (var kind in PhoneKinds.Take(1 + Below(PhoneKinds.Length)))
            card.Append(Invariant, $"TEL;TYPE={kind}:+999{Below(1_000_000_000):D9}\r\n");
        card.Append(Invariant, $"EMAIL;TYPE=INTERNET:{given}.{family}@{Words(1)}.example\r\n");
        if (Below(100) < 50)
            card.Append(Invariant, $"ADR;TYPE=HOME:;;{Words(2)} {1 + Below(200)};{Words(1)};;{10_000 + Below(90_000)};\r\nORG:{Words(2)}\r\n");
        if (Below(100) < 30)
            card.Append(Invariant, $"NOTE:{Words(8)}\r\n");
        return card.Append(Invariant, $"REV:{FirstDay.AddMinutes(Below(500_000)):s}Z\r\nEND:VCARD\r\n").ToString();
    }

    /// <summary>A calendar with one event for each UID.</summary>
    public static string Calendar(IEnumerable<string> uids) => $"{CalendarStart}{string.Concat(uids.Select(Event))}END:VCALENDAR\r\n";

    private static string Event(string uid)
    {
        var start = FirstDay.AddDays(Below(1_800)).AddMinutes(30 * Below(20));
        var text = new StringBuilder()
            .Append(Invariant, $"BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:{Stamp(start.AddSeconds(-Below(3_000_000)))}Z\r\n")
            .Append(Invariant, $"DTSTART;TZID=Europe/Berlin:{Stamp(start)}\r\nDTEND;TZID=Europe/Berlin:{Stamp(start.AddHours(1))}\r\nSUMMARY:{Words(3)}\r\n");
        if (Below(100) < 40)
            text.Append(Invariant, $"LOCATION:{Words(3)}\r\nDESCRIPTION:{Words(7)}\r\n");
        if (Below(100) < 5)
            text.Append("RRULE:FREQ=WEEKLY;COUNT=20\r\n");
        return text.Append("END:VEVENT\r\n").ToString();
    }

    private static string Stamp(DateTime time) => time.ToString("yyyyMMdd'T'HHmmss", Invariant);

    private static string Words(int count) => string.Join(' ', RandomNumberGenerator.GetItems<string>(Vocabulary, count));

    private static string NewWord() => string.Concat(Enumerable.Range(0, 2 + Below(3))
        .Select(_ => RandomNumberGenerator.GetString("bcdfghklmnprstvwz", 1) + RandomNumberGenerator.GetString("aeiou", 1)));
}
