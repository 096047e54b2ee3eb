using System.IO.Compression;
using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Formats.Charsets;
using OrleansPim.Gateway.Photos;
using OrleansPim.Portal.Import;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: people see by name what a file would do, before it does it. Method: a browser and a phone at a whole gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed class ImportPagesTests(GatewayHost host)
{
    [Fact]
    public async Task Preview_tells_by_name_who_is_new_here_already_completed_and_left_out_and_stores_nothing()
    {
        using var owner = await WithPeopleAsync();
        var before = await owner.CountEntriesAsync();

        var text = (await LookAsync(owner, Owner.MixedImport)).Text;

        string[] parts =
        [
            "Found 3 contacts Preview of “people.vcf”. Nothing has been imported yet.", "1 New Will be imported Alva Nord Mobile: 070-1 · Birthday: 9 May",
            "1 Already in your account Will not be changed Amira Aziz", "Erik Sand Phone: 070-174 06 12 Will be added: Email: erik@sand.example",
            "2 Errors Cannot be imported Odd One The item is invalid.", "Cut Off The file is incomplete", "Import 1 contact and update 1",
        ];
        Assert.All(parts, part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.Equal(before, await owner.CountEntriesAsync());
    }

    [Fact]
    public async Task Import_does_what_its_preview_said_once_and_one_click_undoes_it()
    {
        using var owner = await WithPeopleAsync();
        var before = await owner.ReadAllAsync(owner.Phone.Contacts);
        var preview = await LookAsync(owner, Owner.MixedImport);

        var pages = await Task.WhenAll(owner.Browser.PressAsync(preview, "Import 1"), owner.Browser.PressAsync(preview, "Import 1"));

        Assert.All(pages, page => Assert.Equal(
            "Imported 1 contact Updated 1 existing item. 1 item was already in your account. Could not import: Odd One and Cut Off. Undo", page.Notice));
        Assert.Equal(3, (await owner.ReadAllAsync(owner.Phone.Contacts)).Count);
        await owner.Browser.PressAsync(pages[1], "Undo");
        Assert.Equal(before, await owner.ReadAllAsync(owner.Phone.Contacts));
    }

    [Fact]
    public async Task Undo_of_an_import_leaves_what_the_same_browser_did_meanwhile()
    {
        using var owner = await Owner.NewAsync(host);
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            // Each folder is an entry of its own, so there is room between them.
            for (var folder = 0; folder < 40; folder++)
            {
                using var entry = archive.CreateEntry($"Day {folder}/a.jpg").Open();
                entry.WriteByte((byte)folder);
            }
        }

        var (tab, added) = (await owner.Browser.GetAsync("/tasks"), 0);
        var import = owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Import", ("all.zip", bytes.ToArray()));
        while (!import.IsCompleted)
            await owner.Browser.PressAsync(tab, "Add", ("title", $"Task {++added}"));
        var page = await import;
        await owner.Browser.PressAsync(await owner.Browser.PressAsync(page, "Undo"), "Delete 40");

        Assert.Equal(("Imported 40 photos Undo", added), (page.Notice, (await owner.ReadAllAsync(owner.Phone.Tasks)).Count));
        Assert.Equal([owner.Phone.Photos], (await owner.Phone.PropfindAsync(owner.Phone.Photos, 1, "<getetag/>")).Hrefs);
    }

    [Fact]
    public async Task People_are_kept_apart_or_go_into_another_address_book_if_that_is_chosen()
    {
        using var owner = await WithPeopleAsync();
        var choir = $"/dav/addressbooks/{owner.Phone.Segment}/choir/";
        await owner.Phone.SendAsync("MKCOL", choir);
        var preview = await LookAsync(owner, Owner.MixedImport);

        var apart = await owner.Browser.PressAsync(preview, "Update preview", ("apart", "on"));
        await owner.Browser.PressAsync(preview, "Import 1", ("book", "choir"));

        Assert.Contains("3 New", apart.Text, StringComparison.Ordinal);
        Assert.Equal((2, 3), ((await owner.ReadAllAsync(owner.Phone.Contacts)).Count, (await owner.ReadAllAsync(choir)).Count));
    }

    [Fact]
    public async Task Events_are_told_by_day_and_zone_without_codes()
    {
        using var owner = await Owner.NewAsync(host);

        var text = (await LookAsync(owner, Encoding.UTF8.GetBytes(Owner.Calendar("VEVENT", "a", "DTSTART:20210706T070000Z", "RRULE:FREQ=WEEKLY;BYDAY=TU,TH;INTERVAL=2", "SUMMARY:Swim")))).Text;

        Assert.Contains("Time zone: Stockholm. Swim Starts: Tuesday, 6 July 2021, 09:00 · Repeats: Every 2 weeks, Tuesday and Thursday", text, StringComparison.Ordinal);
    }

    [Theory, InlineData("Preview"), InlineData("Import")]
    public async Task Table_in_another_encoding_asks_for_it_without_a_second_upload(string button)
    {
        using var owner = await Owner.NewAsync(host);
        var table = StrictText.Find("windows-1257")!.GetBytes("Name;Phone;Shoe\r\nRūta;+370 600 12345;38\r\n");

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), button, ("people.csv", table));

        Assert.Contains("“people.csv” is not in the character encoding", preview.Text, StringComparison.Ordinal);
        Assert.Empty(await owner.ReadAllAsync(owner.Phone.Contacts));

        var western = await owner.Browser.PressAsync(preview, "Update preview", ("charset", "windows-1252"));
        var baltic = await owner.Browser.PressAsync(western, "Update preview", ("charset", "windows-1257"));
        await owner.Browser.PressAsync(baltic, "Import 1");

        Assert.Contains("Rûta", western.Text, StringComparison.Ordinal);
        Assert.Contains("Unrecognised columns are skipped: Shoe", baltic.Text, StringComparison.Ordinal);
        Assert.Contains("FN:Rūta", Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Archive_from_Windows_asks_for_the_encoding_of_its_names_and_then_of_its_files()
    {
        using var owner = await Owner.NewAsync(host);
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true, StrictText.Find("ibm850")))
        {
            using var entry = archive.CreateEntry("Köln.csv").Open();
            entry.Write(Encoding.Latin1.GetBytes("Name;Phone\r\nJörg;1\r\n"));
        }

        var names = await LookAsync(owner, bytes.ToArray());
        var files = await owner.Browser.PressAsync(names, "Update preview", ("nameCharset", "ibm850"));
        var preview = await owner.Browser.PressAsync(files, "Update preview", ("charset", "windows-1252"));
        await owner.Browser.PressAsync(preview, "Import 1");

        Assert.Contains("The file names in this archive", names.Text, StringComparison.Ordinal);
        Assert.Contains("“Köln.csv” is not in the character encoding", files.Text, StringComparison.Ordinal);
        Assert.Contains("FN:Jörg", Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Archive_that_is_too_long_for_the_regions_is_uploaded_once_unless_its_temporary_file_is_gone()
    {
        using var owner = await Owner.NewAsync(host);
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (name, body) in new[] { ("a.vcf", Encoding.UTF8.GetBytes(Samples.Card("a"))), ("Summer/a.jpg", [1]), ("index.html", new byte[KeptFile.MaximumLength]) })
            {
                using var entry = archive.CreateEntry(name, CompressionLevel.NoCompression).Open();
                entry.Write(body);
            }
        }

        var replaced = await LookAsync(owner, bytes.ToArray());
        var preview = await owner.Browser.PressAsync(await LookAsync(owner, bytes.ToArray()), "Update preview");

        Assert.All(["Found 1 contact and 1 photo", "index.html"], part => Assert.Contains(part, preview.Text, StringComparison.Ordinal));
        Assert.EndsWith("Select it again.", (await owner.Browser.PressAsync(replaced, "Import")).Notice, StringComparison.Ordinal);
        Assert.Equal("Imported 1 contact and 1 photo Skipped 1 file. Undo", (await owner.Browser.PressAsync(preview, "Import")).Notice);
    }

    [Fact]
    public async Task Photo_without_a_date_is_named_and_the_part_with_its_date_is_previewed_imported_and_undone()
    {
        const string Photo = "Takeout/Google Photos/Lake/a.jpg";
        using var owner = await Owner.NewAsync(host);

        var first = await owner.Browser.PressAsync(await LookAsync(owner, Imports.Archive((Photo, "a"))), "Import");
        var preview = await LookAsync(owner, Imports.Archive(($"{Photo}.json", """{"photoTakenTime":{"timestamp":"1559995200"}}""")));
        var second = await owner.Browser.PressAsync(preview, "Update 1 item");
        var dated = await TakenAtAsync();
        await owner.Browser.PressAsync(second, "Undo");

        Assert.Contains("The photo “Lake/a.jpg” has no date", first.Text, StringComparison.Ordinal);
        Assert.Contains("Updated 1 existing item.", second.Notice, StringComparison.Ordinal);
        Assert.Equal(("2019-06-08T12:00:00-00:00", null), (dated, await TakenAtAsync()));

        async Task<string?> TakenAtAsync() => PhotoDate.Of((await host.Client.Operator.Subscriber(owner.Phone.Subscriber)
            .GetItemAsync(new CollectionId(CollectionKind.Photos, "Lake"), new ItemName("a.jpg"), TestContext.Current.CancellationToken))!.Info);
    }

    [Fact]
    public async Task Undo_of_a_part_says_that_it_keeps_a_photo_which_a_later_part_has_dated()
    {
        const string Photo = "Takeout/Google Photos/Lake/a.jpg";
        using var owner = await Owner.NewAsync(host);
        var first = await owner.Browser.PressAsync(await LookAsync(owner, Imports.Archive((Photo, "a"), ("Takeout/Google Photos/Lake/b.jpg", "b"))), "Import");
        var preview = await LookAsync(owner, Imports.Archive(($"{Photo}.json", """{"photoTakenTime":{"timestamp":"1559995200"}}""")));
        await owner.Browser.PressAsync(preview, "Update 1 item");

        var undone = await owner.Browser.PressAsync(first, "Undo");

        Assert.Contains("1 item was skipped because it was changed again later.", undone.Notice, StringComparison.Ordinal);
        Assert.Equal("a", (await owner.Phone.GetAsync($"{owner.Phone.Photos}Lake/a.jpg")).Text);
        Assert.Equal(404, (await owner.Phone.GetAsync($"{owner.Phone.Photos}Lake/b.jpg")).Code);
    }

    [Fact]
    public async Task Calendar_file_gets_its_own_calendar_and_a_copy_into_another_is_warned_of()
    {
        using var owner = await Owner.NewAsync(host);
        var file = Encoding.UTF8.GetBytes(Owner.Calendar("VEVENT", "a", "DTSTART:20210706T070000Z")
            .Replace("BEGIN:VEVENT", "X-WR-CALNAME:Family\r\nBEGIN:VEVENT", StringComparison.Ordinal));

        var first = await LookAsync(owner, file);
        await owner.Browser.PressAsync(first, "Import");
        var again = await owner.Browser.PressAsync(await LookAsync(owner, file), "Update preview", ("calendar", "calendar"));
        var copied = await owner.Browser.PressAsync(again, "Import");

        Assert.Contains("The calendar “Family” will be created.", first.Text, StringComparison.Ordinal);
        Assert.Contains("1 item is already in “Family” and will appear twice.", again.Text, StringComparison.Ordinal);
        Assert.Contains("1 item was already in “Family” and now appears twice.", copied.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("%PDF-1.7")]
    [InlineData("PK and no archive")]
    public async Task File_of_another_kind_is_refused_with_what_is_taken(string content)
    {
        using var owner = await Owner.NewAsync(host);

        Assert.StartsWith("Nothing was imported The file is empty, damaged or in an unsupported",
            (await LookAsync(owner, Encoding.UTF8.GetBytes(content))).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Preview_is_for_its_owner_alone()
    {
        using var owner = await Owner.NewAsync(host);
        using var other = await Owner.NewAsync(host);

        var page = await other.Browser.GetAsync((await LookAsync(owner, Owner.MixedImport)).Address);

        Assert.EndsWith("Select it again.", page.Notice, StringComparison.Ordinal);
    }

    private static async Task<WebPage> LookAsync(Owner owner, byte[] file) =>
        await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("people.vcf", file));

    private async Task<Owner> WithPeopleAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Amira Aziz", "TEL:+46701740609");
        await owner.PutCardAsync("e", "FN:Erik Sand", "TEL:070-174 06 12");
        return owner;
    }
}
