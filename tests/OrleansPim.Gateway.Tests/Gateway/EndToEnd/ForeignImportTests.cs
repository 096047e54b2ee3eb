using System.Globalization;
using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Formats.Charsets;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: people bring along what they have elsewhere. Method: files as phones and other services export them.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ForeignImportTests(GatewayHost host)
{
    private const string AddressBook =
        "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann Example\r\nN:Example;Ann;;;\r\nEND:VCARD\r\n"
        + "BEGIN:VCARD\r\nVERSION:2.1\r\nN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:;=4A=C3=B6=72=67;;;\r\nTEL;CELL:+49151\r\nEND:VCARD\r\n"
        + "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ben\r\nUID:ben@example.com\r\nEND:VCARD\r\n";

    private const string Calendar =
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Example//EN\r\nMETHOD:PUBLISH\r\nX-WR-CALNAME:Mine\r\n"
        + "BEGIN:VEVENT\r\nUID:e1\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nSUMMARY:One\r\nEND:VEVENT\r\n"
        + "BEGIN:VTODO\r\nUID:t1\r\nDTSTAMP:20260101T000000Z\r\nSUMMARY:Do\r\nEND:VTODO\r\n"
        + "BEGIN:VEVENT\r\nUID:e2\r\nDTSTAMP:20260101T000000Z\r\nSUMMARY:No start\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    [Theory]
    [InlineData("text/vcard")]
    [InlineData("text/x-vcard")]
    [InlineData("application/zip")]
    public async Task Address_book_in_one_file_becomes_its_contacts_and_none_twice(string type)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal((3, 0, 0), Tally(await ImportAsync(phone, AddressBook, type)));
        Assert.Equal((0, 3, 0), Tally(await ImportAsync(phone, AddressBook, type)));
        Assert.Equal(["Ann Example", "Ben", "Jörg"], await NamesAsync(phone));
        Assert.Contains("TEL;TYPE=CELL:+49151", (await ContactsAsync(phone)).Single(card => card.Contains("Jörg", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-16", "Jörg", "")]
    [InlineData("utf-16BE", "Jörg", "")]
    [InlineData("utf-8", "Jörg", "")]
    [InlineData("utf-8", "Jörg", "?charset=windows-1252")]
    [InlineData("iso-8859-1", "Jörg", "?charset=windows-1252")]
    [InlineData("gb2312", "小校", "?charset=gb2312")]
    public async Task File_is_read_in_the_encoding_that_its_mark_or_the_user_names(string encoding, string name, string query)
    {
        var phone = await host.NewPhoneAsync();
        var card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nFN:{name}\r\nN:;{name};;;\r\nEND:VCARD\r\n";
        var saved = StrictText.Find(encoding)!;

        foreach (var (text, type) in new[] { (card, "text/vcard"), (Calendar.Replace("One", name, StringComparison.Ordinal), "text/calendar"), ($"Name;Phone\n{name} Two;1\n", "text/csv") })
            Assert.True(Tally(await ImportAsync(phone, [.. saved.GetPreamble(), .. saved.GetBytes(text)], type, query)).Stored > 0, type);

        Assert.Equal([name, $"{name} Two"], await NamesAsync(phone));
        Assert.Contains($"SUMMARY:{name}", (await phone.GetAsync(phone.Calendar + "e1.ics")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\r", "\r")]
    [InlineData("\n", "\r")]
    [InlineData("\r\n", "\r")]
    [InlineData("\r\r\n", "\r\r\n")]
    public async Task Lines_end_in_any_way_and_in_two_ways_within_a_file(string first, string then)
    {
        var phone = await host.NewPhoneAsync();
        var half = Calendar.IndexOf("BEGIN:VTODO", StringComparison.Ordinal);
        var text = Calendar[..half].Replace("\r\n", first, StringComparison.Ordinal) + Calendar[half..].Replace("\r\n", then, StringComparison.Ordinal);

        Assert.Equal((2, 0, 1), Tally(await ImportAsync(phone, text, "text/calendar")));
        Assert.Contains("SUMMARY:One", (await phone.GetAsync(phone.Calendar + "e1.ics")).Text, StringComparison.Ordinal);
    }

    /// <summary>Goal: no name is garbled, and no file is half imported. Method: the only letter outside ASCII is in the last item, raw or escaped.</summary>
    [Theory]
    [InlineData("a.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann\r\nEND:VCARD\r\nBEGIN:VCARD\r\nVERSION:3.0\r\nFN:José\r\nEND:VCARD\r\n")]
    [InlineData("a.vcf", "BEGIN:VCARD\r\nFN:Ann\r\nEND:VCARD\r\nBEGIN:VCARD\r\nVERSION:2.1\r\nFN;ENCODING=QUOTED-PRINTABLE:Jos=E9\r\nEND:VCARD\r\n")]
    [InlineData("a.vcf", "BEGIN:VCARD\r\nFN:Ann\r\nEND:VCARD\r\nBEGIN:VCARD\r\nVERSION:3.0\r\nFN;ENCODING=QUOTED-PRINTABLE:Jos=E9\r\nEND:VCARD\r\n")]
    [InlineData("a.csv", "Phone;Name\r\n1;Ann\r\n2;José")]
    public async Task Nothing_is_stored_of_a_file_in_another_encoding(string path, string text)
    {
        const string Reason = "is not UTF-8. Choose its encoding with charset=";
        var phone = await host.NewPhoneAsync();
        var file = Encoding.Latin1.GetBytes(text);
        using var archive = new MemoryStream();
        await using (var zip = new ZipArchive(archive, ZipArchiveMode.Create, leaveOpen: true))
        {
            await using var entry = await zip.CreateEntry(path).OpenAsync(CancellationToken.None);
            entry.Write(file);
        }

        var alone = await PostAsync(phone, file, "text/plain", string.Empty);
        var marked = await PostAsync(phone, [.. Encoding.UTF8.Preamble, .. file], "text/plain", "?charset=windows-1252");
        var archived = await ImportAsync(phone, archive.ToArray());

        Assert.Equal((400, 400, (0, 0, 1)), (alone.Code, marked.Code, Tally(archived)));
        Assert.Contains($"The file {Reason}", alone.Text, StringComparison.Ordinal);
        Assert.Contains("is marked as UTF-8", marked.Text, StringComparison.Ordinal);
        Assert.StartsWith($"{path} {Reason}", (string)archived["refusals"]![0]!["reason"]!, StringComparison.Ordinal);
        Assert.Empty(await NamesAsync(phone));
        Assert.Equal((2, 0, 0), Tally(await ImportAsync(phone, archive.ToArray(), query: "?charset=windows-1252")));
        Assert.Equal(["Ann", "José"], await NamesAsync(phone));
    }

    [Fact]
    public async Task Calendar_in_another_encoding_is_refused_whole()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await PostAsync(phone, Encoding.Latin1.GetBytes(Calendar.Replace("No start", "Café", StringComparison.Ordinal)), "text/calendar", "");

        Assert.Contains("The file is not UTF-8", answer.Text, StringComparison.Ordinal);
        Assert.Equal(404, (await phone.GetAsync(phone.Calendar + "e1.ics")).Code);
    }

    [Fact]
    public async Task Value_that_names_its_encoding_and_a_fold_within_a_character_need_no_choice()
    {
        const string Cards = "BEGIN:VCARD\r\nVERSION:2.1\r\nFN;CHARSET=Windows-1252:José\r\nEND:VCARD\r\n"
            + "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann\r\nNOTE:\u00C3\r\n \u00A9\r\nEND:VCARD\r\n"
            + "BEGIN:VCARD\r\nVERSION:2.1\r\nFN;CHARSET=UTF-8:Zoë\r\nEND:VCARD\r\n";
        var phone = await host.NewPhoneAsync();

        var answer = await ImportAsync(phone, Encoding.Latin1.GetBytes(Cards), "text/vcard");

        Assert.Equal((2, 0, 1), Tally(answer));
        Assert.Equal("A value is not UTF-8, although its CHARSET says so.", (string)answer["refusals"]![0]!["reason"]!);
        Assert.Equal(["Ann", "José"], await NamesAsync(phone));
    }

    [Fact]
    public async Task Calendar_in_one_file_becomes_events_and_tasks_and_names_what_it_refuses()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await ImportAsync(phone, Calendar, "text/calendar");

        Assert.Equal((2, 0, 1), Tally(answer));
        Assert.Equal(
            "the file, number 3, \"No start\": An event must have exactly one DTSTART.",
            $"{answer["refusals"]![0]!["path"]}: {answer["refusals"]![0]!["reason"]}");
        Assert.Contains("SUMMARY:One", (await phone.GetAsync(phone.Calendar + "e1.ics")).Text, StringComparison.Ordinal);
        Assert.Contains("SUMMARY:Do", (await phone.GetAsync(phone.Tasks + "t1.ics")).Text, StringComparison.Ordinal);
    }

    /// <summary>Goal: what another service hands out as one archive can be given to us as it is. Method: folders of its own, the same contacts in two lists, a list of ours beside.</summary>
    [Fact]
    public async Task Archive_of_another_service_is_taken_as_it_is()
    {
        var phone = await host.NewPhoneAsync();
        var archive = Archive(
            ("Takeout/Contacts/All/All.vcf", AddressBook), ("Takeout/Contacts/Starred/Starred.vcf", AddressBook), ("Takeout/Calendar/Mine.ics", Calendar),
            ("Takeout/archive_browser.html", "<html/>"), ("calendars/work/Work.ics", Calendar), ("contacts/contacts/own.vcf", Samples.Card("own")),
            ("contacts/contacts/all.vcf", AddressBook));

        var answer = await ImportAsync(phone, archive);

        Assert.Equal((3 + 2 + 2 + 1, 3 + 3, 1 + 1), Tally(answer));
        Assert.Equal(Samples.Card("own"), (await phone.GetAsync(phone.Contacts + "own.vcf")).Text);
        Assert.Equal(200, (await phone.GetAsync($"/dav/calendars/{phone.Segment}/work/e1.ics")).Code);
        Assert.Equal(4, (await ContactsAsync(phone)).Count);
    }

    /// <summary>Goal: a contact that a phone has uploaded already is not there twice. Method: it has the UID of the file and another name.</summary>
    [Fact]
    public async Task Contact_that_is_there_under_another_name_is_kept_or_replaced()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("phone-1.vcf", Samples.Card("ben@example.com", "Old Ben"));

        Assert.Equal((2, 1, 0), Tally(await ImportAsync(phone, AddressBook, "text/vcard")));
        Assert.Contains("Old Ben", (await phone.GetAsync(phone.Contacts + "phone-1.vcf")).Text, StringComparison.Ordinal);

        Assert.Equal((3, 0, 0), Tally(await ImportAsync(phone, AddressBook, "text/vcard", "?existing=replace")));
        Assert.Contains("FN:Ben", (await phone.GetAsync(phone.Contacts + "phone-1.vcf")).Text, StringComparison.Ordinal);
        Assert.Equal(3, (await ContactsAsync(phone)).Count);
    }

    /// <summary>Goal: two people named 1.vcf by two services are both there. Method: the name is taken by another UID; the body is short, then long; once more changes nothing.</summary>
    [Theory]
    [InlineData(10, "")]
    [InlineData(20_000, "")]
    [InlineData(10, "?existing=replace")]
    public async Task Contact_whose_name_another_one_has_is_stored_beside_it(int length, string query)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("1.vcf", Samples.Card("ann"));
        var archive = Archive(("contacts/contacts/1.vcf", Samples.Card("ben", new string('b', length))));

        Assert.Equal((1, 0, 0), Tally(await ImportAsync(phone, archive, query: query)));
        Assert.Equal(Samples.Card("ann"), (await phone.GetAsync(phone.Contacts + "1.vcf")).Text);
        Assert.Equal((0, 1, 0), Tally(await ImportAsync(phone, archive)));
        Assert.Equal(2, (await ContactsAsync(phone)).Count);
    }

    /// <summary>Goal: who copies a contact to make another one of it has both. Method: two people with one UID, one with an empty one; the first is there in two versions.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("?existing=replace")]
    public async Task People_whom_a_careless_program_gave_the_same_UID_are_all_there(string query)
    {
        const string Format = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{0}\r\nFN:{1}\r\nN:{1};;;;\r\nEND:VCARD\r\n";
        var phone = await host.NewPhoneAsync();
        var file = string.Concat(new[] { ("1", "Ann"), ("1", "Ben"), ("", "Cleo"), ("1", "Ann") }.Select(card => string.Format(CultureInfo.InvariantCulture, Format, card.Item1, card.Item2)));

        await ImportAsync(phone, file, "text/vcard", query);
        await ImportAsync(phone, file, "text/vcard", query);

        Assert.Equal(["Ann", "Ben", "Cleo"], await NamesAsync(phone));
    }

    /// <summary>Goal: portraits come along. Method: two cards that are too long to be stored inline, and one longer than any may be.</summary>
    [Fact]
    public async Task Contacts_with_portraits_are_imported_and_what_is_too_long_is_told_of()
    {
        var phone = await host.NewPhoneAsync();
        var portrait = Convert.ToBase64String(new byte[60_000]);
        var file = string.Concat(new[] { portrait, new string('A', 11 * 1024 * 1024), portrait[..^4] }.Select(photo =>
            $"BEGIN:VCARD\r\nVERSION:2.1\r\nN:Example;Ann;;;\r\nPHOTO;ENCODING=BASE64;JPEG:{photo}\r\n\r\nEND:VCARD\r\n"));

        var answer = await ImportAsync(phone, file, "text/vcard");

        Assert.Equal((2, 0, 1), Tally(answer));
        Assert.StartsWith("the file, number 2", (string)answer["refusals"]![0]!["path"]!, StringComparison.Ordinal);
        Assert.Contains(await ContactsAsync(phone), card => card.Replace("\r\n ", string.Empty, StringComparison.Ordinal).Contains(portrait, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:1\r\n")]
    [InlineData("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nEND:VCALENDAR\r\n")]
    [InlineData("amount,day\r\n12,Monday\r\n")]
    public async Task File_that_holds_nothing_of_the_kind_is_refused(string file)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(400, (await PostAsync(phone, Encoding.UTF8.GetBytes(file), "text/calendar", string.Empty)).Code);
    }

    /// <summary>Goal: a short file cannot keep a server busy for hours. Method: more cards than anybody can have, none of which is one.</summary>
    [Fact]
    public async Task Import_ends_after_more_contacts_than_anybody_can_have()
    {
        const int More = 1_000;
        var phone = await host.NewPhoneAsync();
        var file = string.Concat(Enumerable.Repeat("BEGIN:VCARD\nEND:VCARD\n", ImportLimits.ForeignObjects + More));

        Assert.Equal((0, 0, ImportLimits.ForeignObjects + 1), Tally(await ImportAsync(phone, file, "text/vcard")));
    }

    private static async Task<List<string>> ContactsAsync(Phone phone)
    {
        var items = JsonNode.Parse((await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/items?kind=addressBook&collection=contacts")).Text)!["items"]!.AsArray();
        var cards = new List<string>();
        foreach (var item in items)
            cards.Add((await phone.GetAsync(phone.Contacts + Uri.EscapeDataString((string)item!["name"]!))).Text);
        return cards;
    }

    private static async Task<IEnumerable<string>> NamesAsync(Phone phone) => (await ContactsAsync(phone))
        .Select(card => card.Split("\r\n").Single(line => line.StartsWith("FN:", StringComparison.Ordinal))[3..]).Order(StringComparer.Ordinal);

    private static (int Stored, int Kept, int Refused) Tally(JsonNode answer) => ((int)answer["stored"]!, (int)answer["kept"]!, (int)answer["refused"]!);

    private static byte[] Archive(params (string Path, string Text)[] files)
    {
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (path, text) in files)
            {
                using var output = archive.CreateEntry(path).Open();
                output.Write(Encoding.UTF8.GetBytes(text));
            }
        }
        return bytes.ToArray();
    }

    private static Task<JsonNode> ImportAsync(Phone phone, string file, string type, string query = "") => ImportAsync(phone, Encoding.UTF8.GetBytes(file), type, query);

    private static async Task<JsonNode> ImportAsync(Phone phone, byte[] file, string type = "application/zip", string query = "")
    {
        var answer = await PostAsync(phone, file, type, query);
        Assert.True(answer.Code == 200, answer.Text);
        return JsonNode.Parse(answer.Text)!;
    }

    private static Task<Answer> PostAsync(Phone phone, byte[] file, string type, string query)
    {
        var content = new ByteArrayContent(file);
        content.Headers.ContentType = new MediaTypeHeaderValue(type);
        return phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/import{query}", content);
    }
}
