using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: every value of a contact is seen, and none is dropped by a merge, an import or a move. Method: a browser at a whole gateway.</summary>
public sealed class ContactValueTests(GatewayHost host, SharedChromium chromium) : IClassFixture<GatewayHost>, IClassFixture<SharedChromium>
{
    private const string Page = "/contacts/contacts/a.vcf";

    private static readonly string[] Full =
    [
        "FN:Dr. Jürgen Müller Jr.", "N:Müller;Jürgen;Karl;Dr.;Jr.", "ORG:Acme;Research", "TITLE:Chemist", "TITLE:Lecturer", "NICKNAME:Jogi", "NICKNAME:Doc",
        "NOTE:Nuts", "NOTE:Peas", "X-PHONETIC-LAST-NAME:Myuler", "TEL;TYPE=CELL:0176 44556677", "ADR;TYPE=HOME:Box 7;Loft;1 Main St;Springfield;IL;62704;USA",
    ];

    private static readonly string[] Other = ["FN:J. Müller Jr.", "ORG:<b>Globex", "TITLE:Chef", "NICKNAME:JM", "NOTE:Milk", "TEL:0176 44556677"];

    [Fact]
    public async Task Every_part_is_seen_found_and_edited()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", Full);

        var text = await owner.ReadAsync(Page);
        string[] seen = ["JM", "Dr. Jürgen Karl Müller Jr.", "Research", "Lecturer", "Jogi, Doc", "Nuts Peas", "Myuler", "Loft 1 Main St Springfield, IL"];
        Assert.All(seen, part => Assert.Contains(part, text, StringComparison.Ordinal));
        foreach (var typed in (string[])["karl", "research", "lecturer", "doc", "peas", "myuler", "loft", "+49 176 4455", "0049 (0)176 44"])
            Assert.Contains("Müller", (await owner.PressAsync("/contacts", "Search", ("q", typed))).Text, StringComparison.Ordinal);
        await owner.PressAsync(
            $"{Page}/edit", "Save", ("middle", "Otto"), ("prefix", ""), ("suffix", "Sr."), ("department", "Sales"), ("further0", ""), ("further1", "Miler"),
            ("nickname", "Doc"), ("note", "Peas"), ("box0", ""), ("extended0", "Flat 2"));

        string[] edited =
        [
            "FN:Jürgen Otto Müller Sr.", "N:Müller;Jürgen;Otto;;Sr.", "ORG:Acme;Sales", "TITLE:Chemist", "NICKNAME:Doc", "NOTE:Peas",
            "X-PHONETIC-LAST-NAME:Miler", Full[^2], "ADR;TYPE=HOME:;Flat 2;1 Main St;Springfield;IL;62704;USA",
        ];
        Assert.Equal([Owner.Card("a", edited)], await owner.ReadAllAsync(owner.Phone.Contacts));
    }

    [Theory]
    [InlineData("0", "1", "a", "Globex")]
    [InlineData("1", "0", "b", "Acme")]
    public async Task Merge_gives_what_was_chosen_and_otherwise_its_preview(string keep, string company, string uid, string expected)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", Full);
        await owner.PutCardAsync("b", Other);
        var preview = await owner.Browser.GetAsync("/contacts/same");

        await owner.Browser.PressAsync(preview, "Merge", ("keep", keep), ("from-ORG", company));

        var text = await owner.ReadAsync($"/contacts/contacts/{uid}.vcf");
        Assert.Contains("Company Acme, Research <b>Globex", preview.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("<b>", preview.Html, StringComparison.Ordinal);
        Assert.All([preview.Text, text], page => Assert.Contains("Note Nuts Peas Milk Nickname Jogi, Doc, JM", page, StringComparison.Ordinal));
        Assert.All([expected, "Chemist", keep == "0" ? "Karl" : "J. Müller Jr."], part => Assert.Contains(part, text, StringComparison.Ordinal));
        var card = Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts));
        Assert.All(["UID:", "\nFN:", "\nN:", "ORG:", "NOTE:", "NICKNAME:"], name => Assert.Equal(2, card.Split(name).Length));
    }

    [Fact]
    public async Task Preview_shows_differing_values_and_imports_those_that_are_selected()
    {
        using var owner = await WithKnownItemsAsync();
        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("all.zip", ChangedItems()));
        var ids = preview.Form("Import selection").Fields.Single(field => field.Name == "differing").Value.Split(',');

        var done = await owner.Browser.PressAsync(preview, "Import selection", ($"take-{ids[1]}", "on"));

        Assert.All(["Company Acme <b>Globex", "Here There"], part => Assert.Contains(part, preview.Text, StringComparison.Ordinal));
        Assert.DoesNotContain("Already in your account", preview.Text, StringComparison.Ordinal);
        Assert.Contains("Globex", Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts)), StringComparison.Ordinal);
        Assert.Contains("LOCATION:Here", Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar)), StringComparison.Ordinal);
        Assert.Contains("The file has different values for “Dentist” (Location). Yours were kept.", done.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Import_without_a_preview_names_every_item_and_field_that_it_has_left_out()
    {
        using var owner = await WithKnownItemsAsync();

        var done = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Import", ("all.zip", ChangedItems()));

        Assert.Contains("“Dr. Jürgen Müller Jr.” (Company, Job title) and “Dentist” (Location).", done.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Preview_says_that_a_number_is_added_and_that_a_company_is_replaced_only_once_that_is_selected()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Raj Patel", "ORG:Initech", "TEL:+1 555 010 0100");
        var file = Imports.Pack(("a.vcf", Owner.Card("b", "FN:Raj Patel", "ORG:Hooli", "TEL:+1 555 010 0100", "TEL:+1 555 010 0999")));

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("all.zip", file));
        var ids = preview.Form("Import selection").Fields.Single(field => field.Name == "differing").Value.Split(',');
        var taken = await owner.Browser.PressAsync(preview, "Update preview", ($"take-{ids[1]}", "on"));

        Assert.Contains("Raj Patel Phone: +1 555 010 0100 Will be added: Phone: +1 555 010 0999", preview.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Will be replaced", preview.Text, StringComparison.Ordinal);
        Assert.Contains("Will be replaced: Company: Initech", taken.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Merge_names_the_details_that_it_would_leave_out_and_no_others()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", Full);
        await owner.PutCardAsync("b", Other);
        var plain = await owner.Browser.GetAsync("/contacts/same");
        await owner.PutCardAsync("a", [.. Full, "SORT-STRING:Mueller-Luedenscheidt", $"X-LONGER:{new string('x', 100)}"]);
        await owner.PutCardAsync("b", [.. Other, "ADR;TYPE=HOME;X-DOOR=4711:Box 7;Loft;1 Main St;Springfield;IL;62704;USA"]);

        var page = await owner.Browser.GetAsync("/contacts/same");

        Assert.DoesNotContain("leave out", plain.Text, StringComparison.Ordinal);
        Assert.All(["leave out", "X-DOOR=4711", "Mueller-Luedenscheidt"], part => Assert.Contains(part, page.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Contact_that_is_kept_keeps_its_labels_and_its_source()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", [.. Full, "EMAIL:j@example.org"]);
        await owner.PutCardAsync("b", [.. Other, "item1.EMAIL:j@example.org", "item1.X-ABLabel:Club", "SOURCE:https://example.org/b"]);

        await owner.PressAsync("/contacts/same", "Merge", ("keep", "1"));

        var card = Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts));
        Assert.All(["UID:b", "merged1.EMAIL:", "merged1.X-ABLabel:Club", "SOURCE:"], part => Assert.Contains(part, card, StringComparison.Ordinal));
    }

    [Theory, InlineData(null), InlineData("REQUEST")]
    public async Task Preview_shows_every_line_that_an_event_would_lose_and_none_twice(string? method)
    {
        using var owner = await Owner.NewAsync(host);
        string[] lines =
        [
            "DTSTART:20310301T090000Z", "SUMMARY;ALTREP=\"cid:agenda\":Dentist", "LOCATION:Here", "X-GOOGLE-CONFERENCE:abc-defg", "COMMENT:Bring the card",
            $@"DESCRIPTION:{new string('x', 700)}\nDoor code 4711", "RRULE:FREQ=YEARLY;BYWEEKNO=9",
            "BEGIN:VLOCATION", "UID:p", "NAME:Car park", "END:VLOCATION",
        ];
        await owner.PutAsync($"{owner.Phone.Calendar}e.ics", Owner.Calendar("VEVENT", "e", lines));
        var newer = Dentist("There\r\nSEQUENCE:1");
        var file = method is null ? newer : newer.Replace("VERSION:2.0", $"VERSION:2.0\r\nMETHOD:{method}", StringComparison.Ordinal);

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("all.zip", Imports.Pack(("b.ics", file))));

        string[] lost = ["Here", "abc-defg", "Bring the card", "cid:agenda", "Door code 4711", "BYWEEKNO=9"];
        Assert.All(lost, part => Assert.Equal(2, preview.Text.Split(part).Length));
        Assert.DoesNotContain("20310301", preview.Text, StringComparison.Ordinal);

        // A scheduling message without subcomponents keeps the stored ones.
        Assert.Equal(method is null ? 2 : 1, preview.Text.Split("Car park").Length);
    }

    [Theory]
    [InlineData("ORG;SORT-AS=Emca:Acme", "ORG:Globex", "Emca")]
    [InlineData("ORG;X-ID=4711:Acme", "ORG:Acme;Research", "4711")]
    [InlineData("BDAY:1980-02-03|BDAY:1981-04-05|TITLE:Cook", "BDAY:1980-02-03|BDAY:1982-04-05|TITLE:Chef", "1981-04-05")]
    [InlineData("PHOTO;VALUE=uri:https://example.org/raj.jpg", "PHOTO;ENCODING=b:AAAA", "example.org/raj.jpg")]
    [InlineData("NOTE:Nuts|NOTE;LANGUAGE=gsw:Peas", "NOTE:Milk", "gsw")]
    public async Task Preview_shows_every_line_that_a_contact_would_lose(string own, string other, string lost)
    {
        using var owner = await Owner.NewAsync(host);
        string[] common = ["FN:Raj Patel", "TEL:+1 555 010 0100"];
        await owner.PutCardAsync("a", [.. common, .. own.Split('|')]);
        var file = Imports.Pack(("a.vcf", Owner.Card("b", [.. common, .. other.Split('|')])));

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("all.zip", file));

        Assert.Contains(lost, preview.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Preview_of_an_export_names_its_own_collections_and_counts_groups_apart()
    {
        using var source = await Owner.NewAsync(host);
        using var owner = await Owner.NewAsync(host);
        await source.PutCardAsync("a", Full);
        await source.PutCardAsync("g", "FN:Choir", "X-ADDRESSBOOKSERVER-KIND:group");
        await source.Phone.SendAsync("MKCOL", $"/dav/addressbooks/{source.Phone.Segment}/club/");
        await source.Phone.ImportAsync(Imports.Archive(("Takeout/Calendar/Work.ics", Samples.Event("e"))));
        await owner.Phone.SendAsync("MKCOL", $"/dav/addressbooks/{owner.Phone.Segment}/choir/");
        var export = (await source.Phone.GetAsync($"/api/v1/subscribers/{source.Phone.Segment}/export")).Body;

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("export.zip", export));

        string[] parts = ["Found 1 contact, 1 group and 1 event", "The calendar “Work” will be created", "The address book “club” will be created"];
        Assert.All(parts, part => Assert.Contains(part, preview.Text, StringComparison.Ordinal));
        Assert.DoesNotContain("Import contacts into", preview.Text, StringComparison.Ordinal);
        Assert.StartsWith("Imported 1 contact, 1 group and", (await owner.Browser.PressAsync(preview, "Import selection")).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Move_to_another_address_book_names_the_groups_that_the_contact_leaves()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.Phone.SendAsync("MKCOL", $"/dav/addressbooks/{owner.Phone.Segment}/club/");
        await owner.PutCardAsync("a", "FN:Ida", "CATEGORIES:Neighbours");
        await owner.PutCardAsync("g", "FN:Choir", "X-ADDRESSBOOKSERVER-KIND:group", "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:a");

        var moved = await owner.PressAsync($"{Page}/edit", "Save", ("collection", "club"));

        Assert.EndsWith("has left these groups of Contacts: Choir. Undo", moved.Notice, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Pages_with_all_parts_and_differing_values_are_accessible()
    {
        using var owner = await WithKnownItemsAsync();
        var screen = Screen.Of(1280);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(host.Address, "/import"));
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);
        await user.ChooseFileAsync("Select a file", "all.zip", ChangedItems());
        await user.PressAsync("Preview");
        Assert.Empty(await user.Page.InspectAsync("import-differences"));

        await owner.PutCardAsync("b", Other);
        foreach (var (name, address) in new[] { ("contact-parts", Page), ("contact-parts-form", $"{Page}/edit"), ("contact-merge", "/contacts/same") })
        {
            await user.GoAsync(new Uri(host.Address, address));
            Assert.Empty(await user.Page.InspectAsync(name));
        }
    }

    private static byte[] ChangedItems() => Imports.Pack(
        ("a.vcf", Owner.Card("b", Full[0], Full[1], "ORG:<b>Globex", "TITLE:Chef", Full[^2])), ("b.ics", Dentist("There")));

    private static string Dentist(string place) => Owner.Calendar("VEVENT", "e", "DTSTART:20310301T100000Z", "SUMMARY:Dentist", $"LOCATION:{place}");

    private async Task<Owner> WithKnownItemsAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", Full);
        await owner.PutAsync($"{owner.Phone.Calendar}e.ics", Dentist("Here"));
        return owner;
    }
}
