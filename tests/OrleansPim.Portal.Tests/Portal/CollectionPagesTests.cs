using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Feeds;
using OrleansPim.Tests.Gateway.Sharing;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: subscribers create, rename, export and delete collections, and phones follow. Method: a browser and a phone at a whole gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed class CollectionPagesTests(GatewayHost host)
{
    private const string Choir = "/collections/calendar/choir";
    private const string Properties = "<displayname/><calendar-color xmlns='http://apple.com/ns/ical/'/>"
        + "<supported-calendar-component-set xmlns='urn:ietf:params:xml:ns:caldav'/>";

    [Theory]
    [InlineData("Calendar", "calendars", "VEVENT")]
    [InlineData("List", "calendars", "VTODO")]
    [InlineData("Book", "addressbooks", "")]
    public async Task New_collection_reaches_the_phone_once_with_its_name_and_colour_and_is_undone(string type, string home, string component)
    {
        using var owner = await Owner.NewAsync(host);
        var path = $"/dav/{home}/{owner.Phone.Segment}/";
        var (form, before) = (await owner.Browser.GetAsync("/collections"), (await owner.Phone.PropfindAsync(path, 1, Properties)).Hrefs);
        (string, string?)[] typed = [("type", type), ("title", "<Mum & Dad>"), ("colour", "#CF4A3C")];

        await owner.Browser.PressAsync(form, "Create", typed);
        var done = await owner.Browser.PressAsync(form, "Create", typed);

        var listing = await owner.Phone.PropfindAsync(path, 1, Properties);
        var created = listing.Response(Assert.Single(listing.Hrefs.Except(before)));
        Assert.Equal("<Mum & Dad>", created.Descendants("{DAV:}displayname").Single().Value);
        Assert.Equal("#CF4A3CFF", created.Descendants("{http://apple.com/ns/ical/}calendar-color").Single().Value);
        Assert.Equal(component, string.Concat(created.Descendants("{urn:ietf:params:xml:ns:caldav}comp").Select(one => one.Attribute("name")!.Value)));
        await owner.Browser.PressAsync(done, "Undo");
        Assert.Equal(before, (await owner.Phone.PropfindAsync(path, 1, Properties)).Hrefs);
    }

    [Theory, InlineData(" ", "Enter a name"), InlineData("calendar", "You already have")]
    public async Task Wrong_name_is_explained_and_creates_nothing(string name, string error)
    {
        using var owner = await Owner.NewAsync(host);
        var before = await owner.CountEntriesAsync();

        var page = await owner.PressAsync("/collections", "Create", ("title", name));

        Assert.Equal((422, before), (page.Status, await owner.CountEntriesAsync()));
        Assert.Contains(error, page.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Renaming_keeps_the_colour_that_a_phone_set_meanwhile()
    {
        using var owner = await NewChoirAsync();
        var (form, path) = (await owner.Browser.GetAsync(Choir), $"{owner.Phone.Home()}choir/");
        const string Colour = "<calendar-color xmlns='http://apple.com/ns/ical/'>#123456</calendar-color>";
        await owner.Phone.SendAsync("PROPPATCH", path, $"<propertyupdate xmlns='DAV:'><set><prop>{Colour}</prop></set></propertyupdate>");

        await owner.Browser.PressAsync(form, "Save", ("title", "Singing"));

        var listing = (await owner.Phone.PropfindAsync(path, 0, Properties)).Text;
        Assert.All([">Singing<", ">#123456<"], value => Assert.Contains(value, listing, StringComparison.Ordinal));
        Assert.StartsWith("No changes to", (await owner.PressAsync(Choir, "Save")).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Import_by_calendar_name_names_the_existing_calendar_and_its_readers()
    {
        using var owner = await NewChoirAsync();
        var file = ("a.ics", Encoding.UTF8.GetBytes(
            "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nX-WR-CALNAME:Choir\r\nBEGIN:VEVENT\r\nUID:b\r\nDTSTART:20210310T120000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"));
        var unshared = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", file);
        var family = await new Family(host, owner.Phone, await host.NewPhoneAsync(), new CollectionId(CollectionKind.Calendar, "choir")).ShareAsync("read");
        await owner.Browser.MakeLinkAsync(calendar: "choir");

        var preview = await owner.Browser.GetAsync(unshared.Address);
        var done = await owner.Browser.PressAsync(preview, "Import 1 event");

        Assert.Contains("will be imported into “choir”.", unshared.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("is shared with|has a public link", unshared.Text);
        var warnings = $"“choir” is shared with {Regex.Escape(family.Other.Subscriber.ToString())}.*“choir” has a public link";
        Assert.All([preview.Text, done.Text], text => Assert.Matches(warnings, text));
    }

    [Fact]
    public async Task Deleting_says_what_goes_and_undo_brings_back_items_shares_and_links()
    {
        using var owner = await NewChoirAsync();
        var family = await new Family(host, owner.Phone, await host.NewPhoneAsync(), new CollectionId(CollectionKind.Calendar, "choir")).ShareAsync("read");
        var link = await owner.Browser.MakeLinkAsync(calendar: "choir");
        var (page, items) = (await owner.Browser.GetAsync(Choir), await owner.ReadAllAsync(family.Own));

        await owner.Browser.PressAsync(page, "Delete choir");
        var done = await owner.Browser.PressAsync(page, "Delete choir");

        Assert.Contains(
            $"including 1 item. It will no longer be shared with {family.Other.Subscriber}. The public link for Kitchen will stop working.", page.Text,
            StringComparison.Ordinal);
        Assert.Equal((false, 404), (await family.IsListedAsync(), (await owner.Browser.GetAsync(link)).Status));
        await owner.Browser.PressAsync(done, "Undo");
        Assert.Equal(items, await owner.ReadAllAsync(family.Own));
        Assert.Equal(("a.ics", 200), (await Family.NamesAsync(family.Other, family.Link), (await owner.Browser.GetAsync(link)).Status));
    }

    [Theory]
    [InlineData("/history", "choir was deleted, with 1 event")]
    [InlineData("/history/deleted", "choir, with 1 event")]
    public async Task Deleted_calendar_is_found_by_its_name_and_comes_back_with_its_events(string address, string title)
    {
        using var owner = await NewChoirAsync();
        var path = new Family(host, owner.Phone, owner.Phone, new CollectionId(CollectionKind.Calendar, "choir")).Own;
        var items = await owner.ReadAllAsync(path);
        await owner.PressAsync(Choir, "Delete choir");

        var found = await owner.Browser.GetAsync($"{address}?q=CHOI");
        await owner.Browser.PressAsync(found, "Restore");

        Assert.Contains(title, found.Text, StringComparison.Ordinal);
        Assert.Equal(Assert.Single(items), Assert.Single(await owner.ReadAllAsync(path)));
        Assert.Contains("choir was restored, with 1 event", (await owner.Browser.GetAsync("/history")).Text, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Collection_that_got_an_item_or_a_link_since_it_was_shown_is_not_deleted(bool isItem)
    {
        using var owner = await NewChoirAsync();
        var page = await owner.Browser.GetAsync(Choir);
        await (isItem ? owner.PutAsync($"{owner.Phone.Home()}choir/b.ics", Samples.Event("b")) : owner.Browser.MakeLinkAsync(calendar: "choir"));

        Assert.StartsWith("Nothing was deleted", (await owner.Browser.PressAsync(page, "Delete choir")).Notice, StringComparison.Ordinal);
        Assert.NotEmpty(await owner.ReadAllAsync($"{owner.Phone.Home()}choir/"));
    }

    [Fact]
    public async Task Default_collection_cannot_be_deleted()
    {
        using var owner = await Owner.NewAsync(host);

        var refused = await owner.Browser.PostAsync("/collections/calendar/tasks/delete", ("request", $"{Guid.NewGuid():N}"));

        Assert.EndsWith("it cannot be deleted.", refused.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("/delete", refused.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recipient_of_a_read_only_share_renames_it_for_itself_and_exports_no_private_event()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("open");
        await family.PutAsync("secret", "CLASS:PRIVATE\r\n");
        using var other = await host.SignInAsync(family.Other);
        var (address, entries) = ($"/collections/calendar/shared-{family.Id}", await family.SequenceAsync());

        var saved = await other.PressAsync(await other.GetAsync(address), "Save", ("title", "Theirs"));

        Assert.Contains(">Theirs<", (await family.Other.PropfindAsync(family.Link, 0, Properties)).Text, StringComparison.Ordinal);
        await other.PressAsync(saved, "Undo");
        Assert.DoesNotContain("Theirs", (await family.Other.PropfindAsync(family.Link, 0, Properties)).Text, StringComparison.Ordinal);
        var file = (await other.GetAsync($"{address}/export")).Html;
        Assert.Equal((true, false), (file.Contains("UID:open", StringComparison.Ordinal), file.Contains("secret", StringComparison.Ordinal)));
        Assert.Equal((404, entries), ((await other.PostAsync($"{address}/delete", ("request", $"{Guid.NewGuid():N}"))).Status, await family.SequenceAsync()));
    }

    [Fact]
    public async Task Share_form_creates_a_calendar_once_and_undo_removes_it()
    {
        using var owner = await Owner.NewAsync(host);
        var other = await host.NewPhoneAsync();
        var form = await owner.Browser.GetAsync("/shares");
        (string, string?)[] typed = [("what", "new/Calendar"), ("title", "Family"), ("who", other.Subscriber.Value)];

        Assert.Equal(422, (await owner.Browser.PressAsync(form, "Send invitation", typed[0], typed[2])).Status);
        await owner.Browser.PressAsync(form, "Send invitation", typed);
        var sent = await owner.Browser.PressAsync(form, "Send invitation", typed);

        Assert.Contains("Family", Assert.Single(await Family.SharesAsync(other, "received")).GetRawText(), StringComparison.Ordinal);
        Assert.Contains($"Family 0 items · Shared with {other.Subscriber}", await owner.ReadAsync("/collections"), StringComparison.Ordinal);
        await owner.Browser.PressAsync(sent, "Undo");
        Assert.DoesNotContain("Family", await owner.ReadAsync("/collections"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Contact_is_moved_into_another_address_book_and_back_by_undo()
    {
        using var owner = await Owner.NewAsync(host);
        var work = $"/dav/addressbooks/{owner.Phone.Segment}/work/";
        await owner.Phone.SendAsync("MKCOL", work);
        await owner.PutCardAsync("a", "FN:Ann");

        var moved = await owner.PressAsync("/contacts/contacts/a.vcf/edit", "Save", ("collection", "work"));

        Assert.Equal([Owner.Card("a", "FN:Ann")], await owner.ReadAllAsync(work));
        Assert.Contains(("collection", "work"), (await owner.Browser.FollowAsync(moved, "Edit")).Form("Save").Fields);
        await owner.Browser.PressAsync(moved, "Undo");
        Assert.Equal([Owner.Card("a", "FN:Ann")], await owner.ReadAllAsync(owner.Phone.Contacts));
    }

    [Fact]
    public async Task Task_stays_in_the_default_calendar_until_it_is_moved_into_a_list()
    {
        using var owner = await NewChoirAsync();
        await owner.PutAsync($"{owner.Phone.Calendar}t.ics", Owner.Calendar("VTODO", "t", "SUMMARY:Fee"));

        await owner.PressAsync("/tasks/calendar/t.ics", "Save", ("title", "Choir fee"));
        Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar));
        await owner.PressAsync("/tasks/calendar/t.ics", "Save", ("collection", "choir"));

        Assert.Equal("a.ics t.ics", await Family.NamesAsync(owner.Phone, $"{owner.Phone.Home()}choir/"));
        Assert.Equal("/collections?type=List", (await owner.Browser.GetAsync("/tasks")).Link("Manage task lists"));
        Assert.Equal("/collections", (await owner.Browser.GetAsync("/agenda")).Link("Manage calendars"));
    }

    [Fact]
    public async Task Address_book_is_one_file_that_another_account_imports()
    {
        using var owner = await Owner.NewAsync(host);
        string[] cards = [Owner.Card("a", "FN:Åsa", $"NOTE:{new string('x', 70_000)}"), Owner.Card("b", "FN:Bo"), Owner.Card("c", "FN:Cleo")];
        await owner.PutAsync($"{owner.Phone.Contacts}a.vcf", cards[0].TrimEnd());
        await owner.PutAsync($"{owner.Phone.Contacts}b.vcf", $"\uFEFF{cards[1].ReplaceLineEndings("\n")}\n");
        await owner.PutAsync($"{owner.Phone.Contacts}c.vcf", cards[2]);

        var file = await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/settings"), "Contacts.vcf");

        Assert.Equal(string.Concat(cards), file.Html);
        Assert.StartsWith("attachment; filename=Contacts.vcf", file.Headers["Content-Disposition"], StringComparison.Ordinal);
        Assert.Equal((3, 0, 0), (await (await host.NewPhoneAsync()).ImportAsync(file.Html)).Tally());
    }

    [Fact]
    public async Task Calendar_is_one_file_with_alarms_private_events_and_one_meaning_for_each_zone()
    {
        using var owner = await Owner.NewAsync(host);
        const string Alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Now\r\nTRIGGER:-PT5M\r\nEND:VALARM";
        await owner.PutEventAsync("a", "DTSTART;TZID=Europe/Berlin:20310301T100000", "CLASS:PRIVATE", "SUMMARY:Doctor", Alarm);
        await owner.PutAsync($"{owner.Phone.Calendar}t.ics", Owner.Calendar("VTODO", "t", "DUE;TZID=Europe/Berlin:20310301T100000", "SUMMARY:Fee"));
        foreach (var offset in (string[])["+0300", "-0500"])
        {
            await owner.PutAsync($"{owner.Phone.Calendar}z{offset[2]}.ics", Samples.Calendar(
                $"BEGIN:VTIMEZONE\r\nTZID:Own\r\nBEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:{offset}\r\nTZOFFSETTO:{offset}\r\n"
                + "END:STANDARD\r\nEND:VTIMEZONE\r\nBEGIN:VEVENT\r\n"
                + $"UID:z{offset[2]}\r\nDTSTART;TZID=Own:20310301T100000\r\nSUMMARY:{offset}\r\nEND:VEVENT\r\n"));
        }

        var file = (await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/collections"), "Download: Calendar")).Html;

        Assert.All(["CLASS:PRIVATE", Alarm, "SUMMARY:Fee"], line => Assert.Contains(line, file, StringComparison.Ordinal));
        Assert.Equal(3, ValuesOf(file, "\nTZID:(.*)\r").Count);
        Assert.Equal(ValuesOf(file, "\nTZID:(.*)\r"), ValuesOf(file, ";TZID=(.*?):").Distinct());
        using var other = await Owner.NewAsync(host);
        Assert.Equal((4, 0, 0), (await other.Phone.ImportAsync(file)).Tally());
        var day = await other.ReadAsync("/agenda?from=2031-03-01");
        Assert.All(["08:00 +0300", "16:00 -0500"], entry => Assert.Contains(entry, day, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Download_of_an_address_book_has_only_vcard_3()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Kim");
        await owner.PutAsync($"{owner.Phone.Contacts}b.vcf", "BEGIN:VCARD\r\nVERSION:4.0\r\nUID:b\r\nFN:Lea\r\nBDAY:--0920\r\nEND:VCARD\r\n");

        var file = (await owner.Browser.GetAsync("/collections/addressBook/contacts/export")).Html;

        Assert.Equal(["3.0", "3.0"], ValuesOf(file, "\nVERSION:(.*)\r"));
        Assert.Contains("BDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-09-20", file, StringComparison.Ordinal);
    }

    [Theory, InlineData(0), InlineData(20)]
    public async Task Export_with_an_unreadable_item_fails_instead_of_being_short(int cardsBefore)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.Phone.ImportAsync(string.Concat(Enumerable.Range(0, cardsBefore).Select(NewCard).Append(NewCard(99))));
        await owner.PutCardAsync("z", "FN:Lost", $"NOTE:{new string('x', 9_000)}");
        await host.LoseAsync(blob => blob.StartsWith($"content/{owner.Phone.Subscriber}/", StringComparison.Ordinal));

        var download = owner.Browser.GetAsync("/collections/addressBook/contacts/export");

        if (cardsBefore > 0)
            await Assert.ThrowsAsync<HttpRequestException>(() => download);
        else
            Assert.Equal((503, false), ((await download).Status, (await download).Headers.ContainsKey("Content-Disposition")));

        static string NewCard(int number) => Owner.Card($"a{number}", $"FN:Ann {number}", $"NOTE:{new string('x', 6_000)}");
    }

    private static List<string> ValuesOf(string file, string pattern) => [.. Regex.Matches(file, pattern).Select(match => match.Groups[1].Value)];

    private async Task<Owner> NewChoirAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.Phone.SendAsync("MKCALENDAR", $"{owner.Phone.Home()}choir/");
        await owner.PutAsync($"{owner.Phone.Home()}choir/a.ics", Samples.Event("a"));
        return owner;
    }
}
