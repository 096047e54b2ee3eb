using System.IO.Compression;
using System.Text;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: what a service or a computer packs is taken as it is. Method: archives as Google, Apple, macOS and Windows make them.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ForeignArchiveTests(GatewayHost host)
{
    [Fact]
    public async Task Photos_keep_their_folders_and_the_files_beside_them_are_skipped()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.ImportAsync(Imports.Archive(
            ("Takeout/Google Fotos/Fotos von 2025/IMG_1.jpg", "one"), ("Takeout/Google Fotos/Fotos von 2025/IMG_1.jpg.supplemental-metadata.json", "{}"),
            ("Takeout/Google Fotos/Málaga/IMG_2.HEIC", "two"), ("Takeout/archive_browser.html", "<html/>"), ("iCloud Photos Part 1 of 2/Photos/IMG_3.mov", "three"),
            ("__MACOSX/Takeout/._IMG_1.jpg", "x"), ("Holiday/.DS_Store", "x"), ("Holiday/IMG_4.png", "four")));

        Assert.Equal((4, 0, 0), answer.Tally());
        Assert.Equal(2, (int)answer["skipped"]!);
        Assert.StartsWith("Photos without a date: 2,", (string)answer["notes"]![0]!, StringComparison.Ordinal);
        Assert.EndsWith(": 1 .html.", (string)answer["notes"]![1]!, StringComparison.Ordinal);
        foreach (var (path, text) in new[] { ("Fotos%20von%202025/IMG_1.jpg", "one"), ("M%C3%A1laga/IMG_2.HEIC", "two"), ("IMG_3.mov", "three"), ("Holiday/IMG_4.png", "four") })
            Assert.Equal(text, (await phone.GetAsync(phone.Photos + path)).Text);
        Assert.Equal("image/heic", (await phone.GetAsync(phone.Photos + "M%C3%A1laga/IMG_2.HEIC")).Headers["Content-Type"]);
    }

    [Fact]
    public async Task Applied_sidecar_is_not_among_the_unrelated_files_of_the_notes()
    {
        var answer = await (await host.NewPhoneAsync()).ImportAsync(Imports.Archive(
            ("Takeout/Google Photos/Lake/a.jpg", "a"), ("Takeout/Google Photos/Lake/a.jpg.json", """{"photoTakenTime":{"timestamp":"1559995200"}}""")));

        Assert.Equal((1, 0, 0), answer.Tally());
        Assert.Empty(answer["notes"]!.AsArray());
    }

    /// <summary>Goal: no photo is left out because a camera began to count anew. Method: the same name three times, twice with the same photo.</summary>
    [Fact]
    public async Task Another_photo_of_the_same_name_is_stored_beside_it_and_the_same_one_is_not()
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal((1, 0, 0), (await phone.ImportAsync(Imports.Archive(("DSC_1.jpg", "first")))).Tally());
        Assert.Equal((0, 1, 0), (await phone.ImportAsync(Imports.Archive(("DSC_1.jpg", "first")))).Tally());
        Assert.Equal((1, 0, 0), (await phone.ImportAsync(Imports.Archive(("DSC_1.jpg", "other")))).Tally());

        Assert.Equal("first", (await phone.GetAsync(phone.Photos + "DSC_1.jpg")).Text);
        Assert.Equal("other", (await phone.GetAsync(phone.Photos + "DSC_1%20(2).jpg")).Text);
    }

    /// <summary>Goal: no photo is left out because another one in the same archive has its name. Method: the parts of an export, each of which counts anew, packed together.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("?existing=replace")]
    public async Task Photos_of_one_name_in_several_parts_of_an_export_are_all_there(string query)
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.ImportAsync(Imports.Archive(
            ("iCloud Photos Part 1 of 3/Photos/IMG_1.jpg", "one"), ("iCloud Photos Part 2 of 3/Photos/IMG_1.jpg", "two"), ("iCloud Photos Part 3 of 3/Photos/IMG_1.jpg", "one")), query);

        Assert.Equal(((2, 0, 0), 1), (answer.Tally(), (int)answer["skipped"]!));
        Assert.Equal("one", (await phone.GetAsync(phone.Photos + "IMG_1.jpg")).Text);
        Assert.Equal("two", (await phone.GetAsync(phone.Photos + "IMG_1%20(2).jpg")).Text);
    }

    [Fact]
    public async Task Refused_contacts_come_first_and_by_name_however_much_else_there_is()
    {
        var phone = await host.NewPhoneAsync();
        var files = Enumerable.Range(0, 1_100).Select(number => ($"Takeout/Google Photos/2024/{number}.jpg.json", "{}"))
            .Append(("Takeout/Contacts/All.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ann Example\r\nUID:1\r\nUID:2\r\nEND:VCARD\r\n")).ToArray();

        var answer = await phone.ImportAsync(Imports.Archive(files));

        Assert.Equal((0, 0, 1), answer.Tally());
        Assert.Equal(1_100, (int)answer["skipped"]!);
        Assert.Equal("Takeout/Contacts/All.vcf, number 1, \"Ann Example\"", (string)answer["refusals"]![0]!["path"]!);
    }

    /// <summary>Goal: a copy that its owner unpacked and packed again comes back whole. Method: macOS puts a folder around it, takes letters apart from their accents, and adds files.</summary>
    [Fact]
    public async Task Export_that_was_packed_again_on_a_Mac_is_still_ours()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("J%C3%BCrgen.vcf", Samples.Card("j"));
        await phone.SendAsync("PROPPATCH", phone.Contacts, "<propertyupdate xmlns='DAV:'><set><prop><displayname>Mine</displayname></prop></set></propertyupdate>");
        await phone.SendAsync("PUT", phone.Photos + "M%C3%BCnchen.jpg", "photo");
        var export = (await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/export")).Body;
        var other = await host.NewPhoneAsync();

        var answer = await other.ImportAsync(Repack(export));

        Assert.Equal((2, 0, 0), answer.Tally());
        Assert.Equal(Samples.Card("j"), (await other.GetAsync(other.Contacts + "J%C3%BCrgen.vcf")).Text);
        Assert.Equal("photo", (await other.GetAsync(other.Photos + "M%C3%BCnchen.jpg")).Text);
        Assert.Contains("Mine", (await other.PropfindAsync(other.Contacts, 0, "<displayname/>")).Text, StringComparison.Ordinal);
    }

    /// <summary>Goal: a folder is there once, whatever packed it. Method: macOS takes letters apart from their accents, and Korean ones from each other.</summary>
    [Fact]
    public async Task Names_that_a_Mac_took_apart_are_those_that_all_others_write()
    {
        var phone = await host.NewPhoneAsync();

        await phone.ImportAsync(Imports.Archive(("Ma\u0301laga/Vie\u0323\u0302t.jpg", "x"), ("\u1112\u1161\u11AB/\u30AB\u3099.jpg", "y")));

        Assert.Equal("x", (await phone.GetAsync(phone.Photos + Uri.EscapeDataString("Málaga") + "/" + Uri.EscapeDataString("Việt.jpg"))).Text);
        Assert.Equal("y", (await phone.GetAsync(phone.Photos + Uri.EscapeDataString("한") + "/" + Uri.EscapeDataString("ガ.jpg"))).Text);
    }

    /// <summary>Goal: folders with accents keep them. Method: Windows writes their names in the character set of its console, and does not say so.</summary>
    [Fact]
    public async Task Names_that_Windows_packed_are_read_once_their_encoding_is_named()
    {
        var phone = await host.NewPhoneAsync();
        using var bytes = new MemoryStream();
        await using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true, CodePagesEncodingProvider.Instance.GetEncoding(850)))
        {
            await using var output = await archive.CreateEntry("Málaga/Müller.jpg").OpenAsync(CancellationToken.None);
            output.Write("x"u8);
        }

        using var content = new ByteArrayContent(bytes.ToArray());
        content.Headers.ContentType = new("application/zip");
        var refused = await phone.SendAsync("POST", phone.Api("import"), content);

        Assert.Contains("not UTF-8. Choose their encoding with nameCharset=", refused.Text, StringComparison.Ordinal);
        Assert.Equal((1, 0, 0), (await phone.ImportAsync(bytes.ToArray(), "?nameCharset=ibm850")).Tally());
        Assert.Equal(200, (await phone.GetAsync(phone.Photos + "M%C3%A1laga/M%C3%BCller.jpg")).Code);
    }

    [Fact]
    public async Task Table_of_contacts_in_an_archive_is_read_and_other_tables_are_not()
    {
        var phone = await host.NewPhoneAsync();

        var budget = Encoding.Latin1.GetBytes("Posten;Betrag\nMüll;12\n");
        var answer = await phone.ImportAsync(Imports.Pack(
            ("Contacts.csv", "Name,Phone\nJörg,1\n"), ("budget.csv", budget),
            ("iCloud Photos/Photo Details.csv", "imgName,fileChecksum,favorite\na.jpg,1,no\n")));

        Assert.Equal((1, 0, 0), answer.Tally());
        Assert.Equal(2, (int)answer["skipped"]!);
        Assert.Contains("FN:Jörg", Assert.Single(await phone.BodiesAsync()), StringComparison.Ordinal);
    }

    private static byte[] Repack(byte[] export)
    {
        var files = new List<(string Path, string Text)> { ("__MACOSX/copy/._manifest.json", "x"), ("copy/.DS_Store", "x") };
        using var archive = new ZipArchive(new MemoryStream(export));
        foreach (var entry in archive.Entries)
        {
            using var text = new StreamReader(entry.Open());
            files.Add(($"copy/{entry.FullName.Replace("ü", "u\u0308", StringComparison.Ordinal)}", text.ReadToEnd()));
        }

        return Imports.Archive([.. files]);
    }
}
