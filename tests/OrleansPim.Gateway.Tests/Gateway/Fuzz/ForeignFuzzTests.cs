using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Fuzz;

/// <summary>Goal: a damaged file of another program is refused in one way only, and nothing in it is read for ever. Method: damaged samples of both versions.</summary>
public sealed class ForeignFuzzTests
{
    private const int MaximumLength = 4_096;

    private static readonly string[] Tokens =
    [
        "\r\n", "\r\n ", "\n\t", "=\r\n", "=", "=C3=BC", "=0D=0A", "BEGIN:VCARD\r\n", "END:VCARD\r\n", "BEGIN:VCALENDAR\r\n", "END:VCALENDAR\r\n", "BEGIN:VEVENT\r\n", "END:VEVENT\r\n",
        "VERSION:2.1\r\n", "VERSION:3.0\r\n", ";ENCODING=QUOTED-PRINTABLE", ";ENCODING=BASE64", ";BASE64", ";CHARSET=UTF-8", ";CHARSET=Shift_JIS", ";CHARSET=none", ";CHARSET=utf-7", ";X-Büro", ";", ":",
        "\\", "\\;", "\\n", ",", "N:a;b\r\n", "UID:\r\n", "UID:x\r\n", "FN:\r\n", ";TZID=Own", "\uFEFF", "🦉", "BEGIN:VTIMEZONE\r\nTZID:Own\r\nEND:VTIMEZONE\r\n",
    ];

    private static readonly byte[][] Cards =
    [
        .. new[]
        {
            Samples.Card("a") + Samples.Card("b"),
            "BEGIN:VCARD\r\nVERSION:2.1\r\nN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=4D=C3=BC=6C=\r\n=6C=65=72;=4A;;;\r\nTEL;HOME;FAX:1\r\nNOTE:a\\;b\r\n c\r\nPHOTO;ENCODING=BASE64;JPEG:/9j/\r\n AAAA\r\n\r\nEND:VCARD\r\n",
        }.Select(Encoding.UTF8.GetBytes),
    ];

    private static readonly byte[][] Calendars =
        [.. new[] { Samples.Event("a") + Samples.Task("b"), Samples.Calendar("X-WR-TIMEZONE:Europe/Brussels\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTART:20260105T090000\r\nDESCRIPTION:one\r\ntwo: three\r\nEND:VEVENT\r\n"), "BEGIN:VCALENDAR\r\nVERSION:1.0\r\nBEGIN:VEVENT\r\nDTSTART:20260915T070000Z\r\nRRULE:MP1 1+ MO #5\r\nAALARM:20260915T064500Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n", Samples.Calendar("METHOD:PUBLISH\r\nBEGIN:VTIMEZONE\r\nTZID:Own\r\nEND:VTIMEZONE\r\nBEGIN:VEVENT\r\nDTSTART;TZID=Own:20260105T090000\r\nEND:VEVENT\r\n") }.Select(Encoding.UTF8.GetBytes)];

    private static readonly byte[][] Newer =
    [
        .. new[]
        {
            "BEGIN:VCARD\r\nVERSION:4.0\r\nUID:1\r\nFN:A\r\nFN:B\r\nKIND:org\r\nBDAY:--0229\r\nTEL;VALUE=uri;PREF=1;TYPE=\"cell,home\":tel:+1\r\nPHOTO:data:image/png;base64,AAAA\r\nADR;LABEL=\"a^nb\":;;;;;;\r\nRELATED;VALUE=text:x\r\nANNIVERSARY:20100607\r\nGEO:geo:1,2\r\nEND:VCARD\r\n",
        }.Select(Encoding.UTF8.GetBytes),
    ];

    private static readonly byte[] Other = Encoding.UTF8.GetBytes(Samples.Card("other"));

    private static readonly string[] TableTokens = ["\"", ",", ";", "\t", "\r\n", "\r", "Name", "E-mail 1 - Value", "Phone 1 - Label", "Geburtstag", "1/2/1984", "13.2.1984", ":::", "* ", "\uFEFF", "ř", "\0", "sep=;\n"];

    private static readonly byte[][] Spreadsheets =
    [
        .. new[]
        {
            "First Name,Last Name,E-mail 1 - Label,E-mail 1 - Value,Phone 1 - Value,Birthday,Notes\nEva,Nováková,* Home,eva@example.com,+420 603 111 222 ::: 1,2/29/1984,\"a, b\"\n",
            "Kontakte\n\nName;Telefon;Straße;PLZ;Ort;Geburtstag\nJürgen Müller;0171 5551234;Weg 1;12345;Köln;29.02.1984\n",
        }.Select(Encoding.UTF8.GetBytes),
    ];

    [Fact]
    public void Address_books() => FuzzRun.Run(new Mutator(Cards, Tokens), file =>
    {
        var reader = new CardFileReader(new MemoryStream(file), MaximumLength);
        var length = 0;
        while (Next(reader) is { } card)
        {
            length += card.Length;
            Assert.InRange(length, 1, file.Length);
            Assert.InRange(card.Length, 1, MaximumLength);
            try
            {
                Assert.Contains(ComponentReader.Read(ForeignCard.Mend(card, EncodingOf(file))).Lines, line => line.Name == "FN");
            }
            catch (Exception refusal) when (refusal is ContentFormatException or DecoderFallbackException)
            {
                // Told of, and the next one is read.
            }
        }
    });

    [Fact]
    public void Calendars_of_many_events() => FuzzRun.Run(new Mutator(Calendars, Tokens), file =>
    {
        try
        {
            Assert.All(CalendarFile.Split(LegacyCalendar.Modernize(file, EncodingOf(file)), Assert.NotNull), Assert.NotEmpty);
        }
        catch (Exception refusal) when (refusal is ContentFormatException or DecoderFallbackException)
        {
            // The file as a whole is refused.
        }
    });

    /// <summary>Goal: no table is read for ever, and what comes of one is always a contact. Method: damaged headers, separators, quotes and dates.</summary>
    [Fact]
    public void Tables() => FuzzRun.Run(new Mutator(Spreadsheets, TableTokens), file =>
    {
        if (ContactTable.Find(StrictText.Show(file, null)) is not { } table)
            return;
        table.FindUnknown();
        table.FindCutOff();
        table.FindShort();
        Assert.All(table.Read(), card => Assert.NotEmpty(VCard.Read(card).Uid));
    });

    /// <summary>Goal: whoever reads version 3.0 only gets it or the card itself, and what is put together stays a contact.</summary>
    [Fact]
    public void Contacts_in_other_forms() => FuzzRun.Run(new Mutator([.. Cards, .. Newer], Tokens), body =>
    {
        VCard card;
        try
        {
            card = VCard.Read(body);
        }
        catch (ContentFormatException)
        {
            return;
        }

        if (card.Version == "4.0")
            Assert.Equal("3.0", VCard.Read(OlderVCard.Instance.Apply(body)!.Value).Version);
        Assert.All(Duplicates.StrictKeysOf(ContactKey.Of(ContactFields.Of(card), ("mark", string.Empty))), Assert.NotEmpty);
        if (ContactMerge.Add(Other, VCard.Read(Other), body, int.MaxValue) is { } merged)
            Assert.Null(ContactMerge.Add(merged, VCard.Read(merged), body, int.MaxValue));
    });

    /// <summary>What is in memory is read without waiting.</summary>
    private static byte[]? Next(CardFileReader reader)
    {
        var next = reader.ReadAsync(CancellationToken.None);
        return next.IsCompleted ? next.Result : throw new InvalidOperationException("It waits.");
    }

    /// <summary>What a user would name for a file, so that damaged ones also reach the parsers.</summary>
    private static Encoding EncodingOf(byte[] file) => System.Text.Unicode.Utf8.IsValid(file) ? StrictText.Utf8 : Encoding.Latin1;
}
