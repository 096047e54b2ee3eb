using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: groups work in every form that phones store, and survive a merge. Method: a browser and a phone at a whole gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed class ContactGroupTests(GatewayHost host)
{
    private const string Choir = "/contacts/group?group=contacts%2FChoir";
    private const string Kind = "X-ADDRESSBOOKSERVER-KIND:group", Member = "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:";

    [Theory]
    [InlineData("3.0", Kind, Member + "A")]
    [InlineData("4.0", "KIND:group", "MEMBER:urn:uuid:a")]
    public async Task Group_card_and_category_are_one_group_that_filters_the_list_and_is_no_person(string version, string kind, string member)
    {
        using var owner = await NewChoirAsync();
        await owner.PutAsync($"{owner.Phone.Contacts}g.vcf", Owner.Card("g", "FN:Choir", kind, member).Replace("3.0", version, StringComparison.Ordinal));

        var filtered = await owner.PressAsync("/contacts", "Search", ("group", "contacts/Choir"));

        Assert.All(["3 contacts.", "Choir (2)", "A A Ann B B Bo Selected:"], text => Assert.Contains(text, filtered.Text, StringComparison.Ordinal));
        Assert.Contains("A Ann Remove: Ann B Bo Remove: Bo", await owner.ReadAsync("/contacts/contacts/g.vcf"), StringComparison.Ordinal);
        await owner.PressAsync($"{Choir}&q=cleo", "Add: Cleo");
        var cards = await owner.ReadAllAsync(owner.Phone.Contacts);
        Assert.Equal(Owner.Card("c", "FN:Cleo", "CATEGORIES:Choir"), cards[2]);
        Assert.Contains($"\r\n{member[..^1]}c\r\n", cards[3], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Group_is_renamed_and_deleted_in_both_forms_with_one_undo_each()
    {
        using var owner = await NewChoirAsync();
        var before = await owner.ReadAllAsync(owner.Phone.Contacts);

        var renamed = await owner.PressAsync(Choir, "Rename", ("title", "Altos, St. Clara"));

        var card = before[3].Replace(";;;;", string.Empty, StringComparison.Ordinal).Replace("Choir", "Altos\\, St. Clara", StringComparison.Ordinal);
        Assert.Equal(
            [before[0], Owner.Card("b", "FN:Bo", "CATEGORIES:Work,Altos\\, St. Clara"), before[2], card], await owner.ReadAllAsync(owner.Phone.Contacts));
        await owner.Browser.PressAsync(renamed, "Undo");
        var deleted = await owner.PressAsync(Choir, "Delete Choir");
        Assert.Equal([before[0], Owner.Card("b", "FN:Bo", "CATEGORIES:Work"), before[2]], await owner.ReadAllAsync(owner.Phone.Contacts));
        await owner.Browser.PressAsync(deleted, "Undo");
        Assert.Equal(before, await owner.ReadAllAsync(owner.Phone.Contacts));
    }

    [Fact]
    public async Task Group_that_got_a_member_since_it_was_shown_is_not_deleted()
    {
        using var owner = await NewChoirAsync();
        var page = await owner.Browser.GetAsync(Choir);
        await owner.PutCardAsync("c", "FN:Cleo", "CATEGORIES:Choir");

        Assert.StartsWith("Nothing was changed", (await owner.Browser.PressAsync(page, "Delete Choir")).Notice, StringComparison.Ordinal);
        Assert.Equal(4, (await owner.ReadAllAsync(owner.Phone.Contacts)).Count);
    }

    [Fact]
    public async Task Contact_leaves_one_group_and_founds_another_once_by_a_double_click()
    {
        using var owner = await NewChoirAsync();
        var (page, entries) = (await owner.Browser.GetAsync("/contacts/contacts/a.vcf"), await owner.CountEntriesAsync());

        await owner.Browser.PressAsync(page, "Save groups", ("in", null), ("title", "Family"));
        await owner.Browser.PressAsync(page, "Save groups", ("in", null), ("title", "Family"));

        Assert.Equal(entries + 1, await owner.CountEntriesAsync());
        Assert.Contains("Choir Bo Family Ann Work Bo", await owner.ReadAsync("/contacts/groups"), StringComparison.Ordinal);
        var again = await owner.PressAsync("/contacts/groups", "Create group", ("title", "family"));
        Assert.Contains("already has a group", again.Notice, StringComparison.Ordinal);
        Assert.Equal("“Club” saved Undo", (await owner.PressAsync("/contacts/groups", "Create group", ("title", "Club"))).Notice);
    }

    [Fact]
    public async Task Read_only_address_book_shows_its_groups_and_refuses_changes()
    {
        using var owner = await NewChoirAsync();
        var family = await new Family(host, owner.Phone, await host.NewPhoneAsync(), CollectionId.Contacts).ShareAsync("read");
        using var other = await host.SignInAsync(family.Other);
        var (key, entries) = ($"shared-{family.Id}/Choir", await owner.CountEntriesAsync());

        var page = await other.GetAsync($"/contacts/group?group={key}");
        var refused = await other.PostAsync("/contacts/group/rename", ("request", $"{Guid.NewGuid():N}"), ("group", key), ("title", "Mine"));

        Assert.Contains("Members A Ann B Bo", page.Text, StringComparison.Ordinal);
        Assert.Equal((403, entries), (refused.Status, await owner.CountEntriesAsync()));
    }

    [Fact]
    public async Task All_identical_duplicates_are_merged_at_once_with_their_groups_and_one_undo()
    {
        const int Copies = 60;
        using var owner = await Owner.NewAsync(host);
        for (var number = 0; number < Copies; number++)
        {
            await owner.PutCardAsync($"a{number}", $"FN:Ann {number}x", $"TEL;TYPE=CELL,VOICE:{number}");
            await owner.PutCardAsync($"b{number}", $"TEL;type=voice;type=cell:{number}", "NOTE:", $"FN:Ann {number}x", "REV:2020-01-01", "CATEGORIES:Work");
        }

        await owner.PutCardAsync("g", "FN:Choir", Kind, $"{Member}a0", $"{Member}b0", $"{Member}b1");
        var before = await owner.Phone.BodiesAsync();

        var done = await owner.PressAsync("/contacts/same", "Merge all 60 identical duplicates");

        Assert.Equal("60 duplicates merged Undo", done.Notice);
        var after = await owner.Phone.BodiesAsync();
        Assert.Equal((Copies + 1, Copies), (after.Count, after.Count(card => card.Contains("CATEGORIES:Work", StringComparison.Ordinal))));
        Assert.Contains(Owner.Card("g", "FN:Choir", Kind, $"{Member}a0", $"{Member}a1"), after);
        await owner.Browser.PressAsync(done, "Undo");
        Assert.Equal(before, await owner.Phone.BodiesAsync());
    }

    [Fact]
    public async Task Merging_all_keeps_more_categories_than_are_read()
    {
        using var owner = await Owner.NewAsync(host);
        var common = string.Join(',', Enumerable.Range(0, 10_000));
        foreach (var uid in (string[])["a", "b"])
            await owner.PutCardAsync(uid, "FN:Ann", "TEL:1234567", $"CATEGORIES:{common}", $"CATEGORIES:only-{uid}");
        await owner.PutCardAsync("c", "FN:Ann", "TEL:1234567", $"CATEGORIES:{common}", "CATEGORIES:only-c");

        await owner.PressAsync("/contacts/same", "Merge all 2 identical duplicates");

        var merged = Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts));
        Assert.All("abc", uid => Assert.Contains($"only-{uid}", merged, StringComparison.Ordinal));
        Assert.Equal(4, merged.Split("CATEGORIES:").Length - 1);
    }

    [Fact]
    public async Task Merging_all_spares_copies_that_differ_are_named_by_a_relative_or_are_declared_different()
    {
        using var owner = await Owner.NewAsync(host);
        var note = $"NOTE:{new string('x', 9_000)}";
        await owner.PutCardAsync("a1", "FN:Ann");
        await owner.PutCardAsync("a2", "FN:Ann");
        await owner.PressAsync("/contacts/same", "Not duplicates");
        await owner.PutCardAsync("b1", "FN:Bo", "TEL;TYPE=HOME:1");
        await owner.PutCardAsync("b2", "FN:Bo", "TEL;TYPE=WORK:1");
        foreach (var uid in (string[])["c1", "c2", "c3", "d1", "d2"])
            await owner.PutCardAsync(uid, $"FN:{uid[0]}", note);
        await owner.PutCardAsync("e", "FN:Eva", "RELATED:urn:uuid:c2");
        var page = await owner.Browser.GetAsync("/contacts/same");
        await owner.PutCardAsync("d2", "FN:d", note, "TEL:2");

        await owner.Browser.PressAsync(page, "Merge all 3 identical duplicates");

        Assert.Equal("a1.vcf a2.vcf b1.vcf b2.vcf c2.vcf d1.vcf d2.vcf e.vcf", await Family.NamesAsync(owner.Phone, owner.Phone.Contacts));
    }

    [Fact]
    public async Task Merge_across_address_books_names_the_group_that_is_lost_and_leaves_no_missing_member()
    {
        using var owner = await Owner.NewAsync(host);
        var work = owner.Phone.Contacts.Replace("/contacts/", "/work/", StringComparison.Ordinal);
        await owner.Phone.SendAsync("MKCOL", work, """
            <mkcol xmlns="DAV:"><set><prop><resourcetype><collection/><addressbook xmlns="urn:ietf:params:xml:ns:carddav"/></resourcetype></prop></set></mkcol>
            """);
        await owner.PutCardAsync("a", "FN:Ida", "TEL:+447700900104", "NOTE:Met at the conference");
        await owner.PutAsync($"{work}b.vcf", Owner.Card("b", "FN:Ida", "TEL:+447700900104"));
        await owner.PutAsync($"{work}g.vcf", Owner.Card("g", "FN:Project Owl", Kind, $"{Member}b", $"{Member}c"));
        var page = await owner.Browser.GetAsync("/contacts/same");

        await owner.Browser.PressAsync(page, "Merge");

        Assert.Contains("in Contacts, it will not be in these groups of the other address book: Project Owl.", page.Text, StringComparison.Ordinal);
        Assert.Equal([Owner.Card("g", "FN:Project Owl", Kind, $"{Member}c")], await owner.ReadAllAsync(work));
    }

    private async Task<Owner> NewChoirAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Ann");
        await owner.PutCardAsync("b", "FN:Bo", "CATEGORIES:choir,Work");
        await owner.PutCardAsync("c", "FN:Cleo");
        await owner.PutCardAsync("g", "FN:Choir", "N:Choir;;;;", Kind, $"{Member}a");
        return owner;
    }
}
