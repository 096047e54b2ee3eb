using System.Text;

namespace OrleansPim.ClusterTests.Hostile;

/// <summary>Files for an import that would keep a careless reader busy. They are looked at and not stored, so that only the reading is measured.</summary>
internal static class HostileFiles
{
    private const string Preview = "/api/v1/subscribers/mallory/import?preview=true";
    private const string CardStart = "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Mallory\r\n";
    private const string EventStart = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nX-WR-TIMEZONE:Europe/Berlin\r\n";

    /// <summary>All of them.</summary>
    public static IEnumerable<HostileRequest> All()
    {
        yield return File("a table of quotes", 400, "Name;Phone\n" + Repeat("\"", 500_000));
        yield return File("a table of 100,000 columns", 400, Repeat("Name;", 100_000) + "\n");
        yield return File("a table of dates that are none", 200, "Name;Birthday\n" + Repeat("A;1/1/1/1/1/1\n", 2_000));
        yield return File("a card of 100,000 lines that belong to none", 200, CardStart + "NOTE:a\r\n" + Repeat("b\r\n", 100_000) + "END:VCARD\r\n");
        yield return File("a card of 1,000,000 control characters", 200, CardStart + "NOTE:" + Repeat("\v", 200_000) + Repeat("\u0001", 800_000) + "\r\nEND:VCARD\r\n");
        yield return File("letters of every character set", 400, [.. Encoding.UTF8.GetBytes(CardStart + "NOTE:"), .. Enumerable.Range(0, 500_000).Select(unit => (byte)(0x80 + (unit % 0x80))), .. "\r\nEND:VCARD\r\n"u8]);
        yield return File("2,000 events of one UID", 200,
            EventStart + string.Concat(Enumerable.Range(0, 2_000).Select(day => $"BEGIN:VEVENT\r\nUID:a\r\nCREATED:20260101T000000Z\r\nSEQUENCE:{day}\r\nDTSTART:20260101T000000\r\nEND:VEVENT\r\n")) + "END:VCALENDAR\r\n");
        yield return File("a calendar that never ends its events", 400, EventStart + Repeat("BEGIN:VEVENT\r\n", 100_000));
    }

    private static HostileRequest File(string name, int status, string body) => File(name, status, Encoding.UTF8.GetBytes(body));

    private static HostileRequest File(string name, int status, byte[] body) => HostileRequest.Of($"file: {name}", status, "POST", Preview, body, "Content-Type: application/octet-stream");

    private static string Repeat(string text, int count) => new StringBuilder(text.Length * count).Insert(0, text, count).ToString();
}
