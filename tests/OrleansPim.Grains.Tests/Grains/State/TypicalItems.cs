using System.Globalization;
using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Contacts and events that are as long as real ones and compress no better.</summary>
internal sealed class TypicalItems(int seed)
{
    private const string Zone = "BEGIN:VTIMEZONE\r\nTZID:Europe/Berlin\r\nBEGIN:DAYLIGHT\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\n"
        + "DTSTART:19810329T020000\r\nRRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU\r\nEND:DAYLIGHT\r\nBEGIN:STANDARD\r\nTZOFFSETFROM:+0200\r\n"
        + "TZOFFSETTO:+0100\r\nDTSTART:19961027T030000\r\nRRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

    private readonly Random _random = new(seed);

    /// <summary>500 contacts and 1,000 events, in the batches of an import.</summary>
    public IEnumerable<Change[]> Import() =>
        Enumerable.Range(0, 1_500).Select(Change (number) => number < 500 ? NewContact() : NewEvent()).Chunk(25);

    public PutItem NewContact() => NewItem(CollectionId.Contacts, "vcf", "VCARD", "text/vcard", uid =>
        $"BEGIN:VCARD\r\nVERSION:3.0\r\nPRODID:-//Example//Phone 1.0//EN\r\nUID:{uid}\r\nFN:{Words(2)}\r\nTEL;TYPE=CELL:+999{Digits()}\r\n"
        + $"TEL;TYPE=HOME:+999{Digits()}\r\nEMAIL;TYPE=INTERNET:{Words(1)}@example.org\r\nNOTE:{Words(5)}\r\nEND:VCARD\r\n");

    private PutItem NewEvent() => NewItem(CollectionId.Calendar, "ics", "VEVENT", "text/calendar", uid =>
        $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Example//Phone 1.0//EN\r\n{Zone}BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:{Digits()}\r\n"
        + $"DTSTART;TZID=Europe/Berlin:{Digits()}\r\nSUMMARY:{Words(3)}\r\nDESCRIPTION:{Words(4)}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n");

    private PutItem NewItem(CollectionId collection, string extension, string component, string type, Func<string, string> body)
    {
        var bytes = new byte[16];
        _random.NextBytes(bytes);
        var uid = new Guid(bytes).ToString();
        return new PutItem
        {
            Collection = collection,
            Name = new ItemName($"{uid}.{extension}"),
            Uid = uid,
            Component = component,
            ContentType = type,
            Body = Encoding.UTF8.GetBytes(body(uid)),
        };
    }

    private string Digits() => _random.Next(1_000_000_000).ToString("D9", CultureInfo.InvariantCulture);

    private string Words(int count) => string.Join(' ', Enumerable.Range(0, count).Select(_ => _random.GetString("abcdefghiklmnoprstuvwz", 6)));
}
