using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: of a file that ends in the middle, as after a broken download, all that is whole is imported, and its owner hears of the rest. Method: files of three, which end in the third.</summary>
[Collection(nameof(GatewayTests))]
public sealed class CutOffImportTests(GatewayHost host)
{
    private const string Reason = "The file ends in the middle, and nothing is imported from there on.";
    private const string Event = "BEGIN:VEVENT\r\nUID:{0}\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nSUMMARY:{0}\r\nEND:VEVENT\r\n";

    /// <summary>What a file is called, two that are whole, and all of the third that a cut can take away.</summary>
    public static TheoryData<string, string, string> Files => new()
    {
        { "a.vcf", Samples.Card("1", "Ann") + Samples.Card("2", "Ben"), "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Zoë\r\nBDAY:19840229\r\nEND:VCARD" },
        { "old.vcf", Samples.Card("1", "Ann") + Samples.Card("2", "Ben"), "BEGIN:VCARD\r\nVERSION:2.1\r\nN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:;Zo=C3=AB;;;\r\nTEL;CELL:1\r\nEND:VCARD" },
        { "a.ics", "BEGIN:VCALENDAR\r\nVERSION:2.0\r\n" + Events("Ann", "Ben"), Events("Zoë").TrimEnd().Replace("END", "BEGIN:VALARM\r\nACTION:AUDIO\r\nTRIGGER:-PT15M\r\nEND:VALARM\r\nEND", StringComparison.Ordinal) },
        { "a.vcs", "BEGIN:VCALENDAR\r\nVERSION:1.0\r\n" + Events("Ann", "Ben"), Events("Zoë").TrimEnd().Replace("END", "AALARM:20260105T084500Z\r\nEND", StringComparison.Ordinal) },
        { "a.csv", "Name,Notes\r\nAnn,1\r\nBen,\"\"\"2\"\"\"\r\nZoë,", "\"one,\r\ntwo ë\r\n\"" },
    };

    /// <summary>Goal: nothing half is taken for whole, and nothing is missing in silence. Method: each byte may be the last one.</summary>
    [Theory, MemberData(nameof(Files))]
    public async Task All_that_is_whole_is_found_wherever_the_file_ends(string path, string whole, string last)
    {
        var phone = await host.NewPhoneAsync();
        var file = Encoding.UTF8.GetBytes(whole + last);

        for (var end = Encoding.UTF8.GetByteCount(whole) + 1; end < file.Length; end++)
        {
            // A table that ends within a character cannot be told from one in another encoding, and is refused whole.
            if (path == "a.csv" && !System.Text.Unicode.Utf8.IsValid(file.AsSpan(0, end)))
                continue;
            var seen = await phone.ImportAsync(file[..end], "?preview=true");

            Assert.Equal((path, end, 2, 1), (path, end, (int)seen["found"]!, (int)seen["refused"]!));
            Assert.StartsWith("the file, number 3", (string)seen["refusals"]![0]!["path"]!, StringComparison.Ordinal);
            Assert.Equal(Reason, (string)seen["refusals"]![0]!["reason"]!);
            Assert.Empty(seen["notes"]!.AsArray());
        }
    }

    [Theory, MemberData(nameof(Files))]
    public async Task What_is_cut_off_is_named_and_comes_with_the_whole_file(string path, string whole, string last)
    {
        var phone = await host.NewPhoneAsync();
        var file = (whole + last)[..^1];
        var end = Path.GetExtension(path) is ".ics" or ".vcs" ? "\r\nEND:VCALENDAR" : string.Empty;

        var done = await phone.ImportAsync(file);
        var archived = await phone.ImportAsync(Imports.Archive((path, file)));
        var complete = await phone.ImportAsync(whole + last + end);

        Assert.Equal((2, 0, 1), done.Tally());
        Assert.Equal($"the file, number 3, \"Zoë\": {Reason}", First(done));
        Assert.Equal((0, 2, 1), archived.Tally());
        Assert.Equal($"{path}, number 3, \"Zoë\": {Reason}", First(archived));
        Assert.Equal((1, 2, 0), complete.Tally());
    }

    /// <summary>Goal: the end is found however a program saves its files. Method: two bytes for each letter, and old ends of lines.</summary>
    [Theory]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\n")]
    [InlineData("windows-1252", "\r")]
    public async Task What_is_cut_off_is_named_in_any_encoding(string encoding, string lineEnd)
    {
        var phone = await host.NewPhoneAsync();
        var saved = StrictText.Find(encoding)!;

        foreach (var (path, whole, last) in Files.Select(row => row.Data))
        {
            byte[] file = [.. saved.GetPreamble(), .. saved.GetBytes((whole + last).Replace("\r\n", lineEnd, StringComparison.Ordinal))];
            var seen = await phone.ImportAsync(file[..^saved.GetByteCount("a")], $"?preview=true&charset={encoding}");

            Assert.Equal((path, 2, $"the file, number 3, \"Zoë\": {Reason}"), (path, (int)seen["found"]!, First(seen)));
        }
    }

    [Theory]
    [InlineData("a.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann\r\nTEL:1")]
    [InlineData("a.ics", "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nSUMMARY:Ann\r\nDTST")]
    [InlineData("a.vcs", "BEGIN:VCALENDAR\r\nVERSION:1.0\r\nBEGIN:VEVENT\r\nSUMMARY:Ann\r\nDTST")]
    [InlineData("a.csv", "Name,Notes\r\nAnn,\"one")]
    public async Task File_that_ends_in_its_first_one_is_refused_for_that_reason(string path, string file)
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/import", file, ("Content-Type", "application/octet-stream"));

        Assert.Equal((400, Reason), (answer.Code, (string)JsonNode.Parse(answer.Text)!["detail"]!));
        Assert.Equal($"{path}: {Reason}", First(await phone.ImportAsync(Imports.Archive((path, file)))));
    }

    /// <summary>Goal: whoever reads the first lines only hears of it, and knows how to get the exceptions of a series. Method: three odd events, and a series after them.</summary>
    [Fact]
    public async Task The_end_is_told_first_and_what_a_series_may_lack()
    {
        var phone = await host.NewPhoneAsync();
        var odd = Events("1", "2", "3").Replace("DTSTART", "X-START", StringComparison.Ordinal);

        var done = await phone.ImportAsync("BEGIN:VCALENDAR\r\nVERSION:2.0\r\n" + odd + Events("Ann").Replace("SUMMARY", "RRULE:FREQ=DAILY\r\nSUMMARY", StringComparison.Ordinal));

        Assert.Equal((1, 0, 4), done.Tally());
        Assert.Equal($"the file, number 5: {Reason}", First(done));
        Assert.StartsWith("Repeated events may lack exceptions", (string)Assert.Single(done["notes"]!.AsArray())!, StringComparison.Ordinal);
    }

    /// <summary>Goal: no event stays half for ever, since an import keeps what is there. Method: an exception before its series, another that is cut off, and then the whole file.</summary>
    [Fact]
    public async Task Series_of_which_a_part_is_missing_comes_with_the_whole_file()
    {
        const string Exception = "RECURRENCE-ID:20260106T090000Z\r\nSUMMARY";
        const string Series = "RRULE:FREQ=DAILY\r\nSUMMARY";
        var phone = await host.NewPhoneAsync();
        var file = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\n" + Events("Ann").Replace("SUMMARY", Exception, StringComparison.Ordinal)
            + Events("Ben").Replace("SUMMARY", Series, StringComparison.Ordinal) + Events("Zoë") + Events("Ben").Replace("SUMMARY", Exception, StringComparison.Ordinal);
        var end = Events("Ann").Replace("SUMMARY", Series, StringComparison.Ordinal) + "END:VCALENDAR\r\n";

        var done = await phone.ImportAsync(file.TrimEnd()[..^1]);

        Assert.Equal((1, 0, 1), done.Tally());
        Assert.Equal(["\"Ann\"", "\"Ben\""], done["notes"]!.AsArray().Select(note => ((string)note!).Split(' ')[0]).Take(2));
        Assert.Equal((2, 1, 0), (await phone.ImportAsync(file + end)).Tally());
    }

    private static string Events(params string[] names) => string.Concat(names.Select(name => Event.Replace("{0}", name, StringComparison.Ordinal)));

    private static string First(JsonNode done) => $"{done["refusals"]![0]!["path"]}: {done["refusals"]![0]!["reason"]}";
}
