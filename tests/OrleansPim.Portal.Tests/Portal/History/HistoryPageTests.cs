using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: anybody can see and undo any change. Method: phones change things over CardDAV, and their owner uses the pages.</summary>
[Collection(nameof(PortalTests))]
public sealed class HistoryPageTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private static readonly string[] Given = ["Agnes", "Bertil", "Carin", "Dag", "Elsa", "Filip", "Greta", "Hugo"];
    private static readonly string[] Family = ["Ekström", "Nyström", "Sjöberg", "Wallin", "Forsberg", "Norén", "Åkesson"];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Mother_sees_that_her_old_phone_deleted_46_contacts_and_presses_one_button()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("samira.vcf", Card("samira", "Samira Haddad", "070-174 06 31"));
        await WipeAsync(await host.NewDeviceAsync(phone, "old-phone"));
        await (await host.NewDeviceAsync(phone, "laptop")).PutCardAsync("samira.vcf", Card("samira", "Samira Haddad", "070-174 06 58"));
        var mother = await host.SignInAsync(phone, chromium);

        await mother.FollowAsync("History");
        await mother.ToggleAsync("Samira Haddad has a new number");
        Assert.Contains("Old-phone deleted 46 contacts", await mother.ReadAsync(), StringComparison.Ordinal);
        await mother.InspectAsync("history");
        await mother.FollowAsync("Restore to before this change");
        await mother.InspectAsync("go-back");
        await mother.FollowAsync("Cancel");
        await mother.FollowAsync("Select");
        await mother.InspectAsync("choose");
        await mother.FollowAsync("Back to History");
        await mother.FollowAsync("Restore 46 contacts");

        Assert.Equal("done", await mother.Page.EvaluateAsync<string>("document.activeElement.id"));
        Assert.Contains("46 contacts restored", await mother.ReadAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("Keep deleted", await mother.ReadAsync(), StringComparison.Ordinal);
        Assert.Equal(47, await CountAsync(phone));
        await mother.FollowAsync("Deleted items");
        await mother.InspectAsync("deleted");
    }

    [Fact]
    public async Task Answer_has_its_undo_after_a_reload_and_a_double_press_has_one_effect()
    {
        var phone = await host.NewPhoneAsync();
        await WipeAsync(phone);
        using var browser = await host.SignInAsync(phone);
        var history = await browser.GetAsync("/history");

        var both = await Task.WhenAll(browser.PressAsync(history, "Restore 46"), browser.PressAsync(history, "Restore 46"));
        await phone.PutCardAsync("new.vcf", Card("new", "New"));
        var undone = await browser.PressAsync(await browser.PressAsync(await browser.GetAsync(both[1].Address), "Undo"), "Delete 46");

        Assert.All(both, page => Assert.StartsWith("46 contacts restored", page.Notice, StringComparison.Ordinal));
        Assert.DoesNotContain("contacts", both[0].Address, StringComparison.Ordinal);
        Assert.StartsWith("46 contacts removed", undone.Notice, StringComparison.Ordinal);
        Assert.Equal(1, await CountAsync(phone));
    }

    [Fact]
    public async Task Offer_ends_when_it_was_on_purpose_and_comes_again_if_that_is_undone()
    {
        var phone = await host.NewPhoneAsync();
        await WipeAsync(phone);
        using var browser = await host.SignInAsync(phone);

        var noted = await browser.PressAsync(await browser.GetAsync("/history"), "Keep deleted");

        Assert.DoesNotContain("initial password deleted 46", noted.Text, StringComparison.Ordinal);
        Assert.Contains("46 contacts were deleted", noted.Text, StringComparison.Ordinal);
        Assert.Contains("initial password deleted 46", (await browser.PressAsync(noted, "Undo")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_change_is_shown_with_before_and_after_and_undone_byte_for_byte()
    {
        var phone = await host.NewPhoneAsync();
        var old = Card("s", "Samira", "070-1");
        await phone.PutCardAsync("s.vcf", old);
        await phone.PutCardAsync("s.vcf", Card("s", "Samira", "070-2"));
        using var browser = await host.SignInAsync(phone);
        var history = await browser.GetAsync("/history");

        var done = await browser.PressAsync(history, "Undo this");

        Assert.Matches("Samira has a new number .*Initial password.* 070-1 070-2", history.Text);
        Assert.Matches("Change to Samira undone .*You, in the browser", done.Text);
        Assert.Equal(old, (await phone.GetAsync(phone.Contacts + "s.vcf")).Text);
    }

    [Fact]
    public async Task Second_tab_is_told_that_something_was_changed_again_and_may_undo_that_too()
    {
        var phone = await host.NewPhoneAsync();
        foreach (var number in (string[])["1", "2"])
            await phone.PutCardAsync("s.vcf", Card("s", "Samira", number));
        using var browser = await host.SignInAsync(phone);
        var stale = await browser.GetAsync("/history");
        await phone.PutCardAsync("s.vcf", Card("s", "Samira", "3"));

        var refused = await browser.PressAsync(stale, "Undo this");
        Assert.StartsWith("Nothing was undone 1 item was skipped", refused.Notice, StringComparison.Ordinal);
        Assert.Contains("CELL:3", (await phone.GetAsync(phone.Contacts + "s.vcf")).Text, StringComparison.Ordinal);

        await browser.PressAsync(refused, "Undo the later changes too");
        Assert.Contains("CELL:1", (await phone.GetAsync(phone.Contacts + "s.vcf")).Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("Undo all changes by “laptop”", "a b"), InlineData("Restore to before this change", "a")]
    public async Task Going_back_undoes_what_was_shown_and_nothing_that_came_after_the_look(string link, string left)
    {
        var phone = await host.NewPhoneAsync();
        var laptop = await host.NewDeviceAsync(phone, "laptop");
        await phone.PutCardAsync("a.vcf", Card("a", "Ann"));
        await laptop.SendAsync("DELETE", phone.Contacts + "a.vcf");
        using var browser = await host.SignInAsync(phone);
        var address = (await browser.GetAsync("/history")).Link(link);
        await phone.PutCardAsync("b.vcf", Card("b", "Ben"));
        await laptop.PutCardAsync("c.vcf", Card("c", "Cleo"));

        var look = await browser.GetAsync(address);
        await laptop.PutCardAsync("late.vcf", Card("late", "Late"));
        await browser.PressAsync(look, "Restore");

        Assert.Matches("Cleo will be deleted .*Ann will be restored", look.Text);
        Assert.Equal($"{left} late", string.Join(' ', (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Hrefs.Skip(1).Select(Path.GetFileNameWithoutExtension)));
    }

    [Fact]
    public async Task Going_back_over_many_edits_of_one_item_lists_it_once()
    {
        var phone = await host.NewPhoneAsync();
        for (var number = 0; number < 105; number++)
            await phone.PutCardAsync("s.vcf", Card("s", "Samira", $"{number}"));
        using var browser = await host.SignInAsync(phone);

        var look = await browser.GetAsync("/history/before/3");
        await browser.PressAsync(look, "Restore");

        Assert.Matches("Samira will be restored to an earlier version [^:]*: “104” will change to “0” Contacts Restore", look.Text);
        Assert.Contains("CELL:0\r", (await phone.GetAsync(phone.Contacts + "s.vcf")).Text, StringComparison.Ordinal);
        Assert.Contains("Samira has a new number", (await browser.FollowAsync(await browser.GetAsync("/history"), "Earlier changes")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_contact_is_found_by_name_and_comes_back_alone_with_its_address_book()
    {
        var phone = await host.NewPhoneAsync();
        var choir = new CollectionId(CollectionKind.AddressBook, "6f1c");
        var named = new CreateCollection { Collection = choir, Properties = new Dictionary<string, string> { ["{DAV:}displayname"] = "<displayname xmlns='DAV:' xml:lang='de'>Chor &lt;3</displayname>" } };
        await ChangeAsync(phone, [named, .. Enumerable.Range(0, 10).Select(number => Put(number) with { Collection = choir })]);
        await ChangeAsync(phone, new DeleteCollection { Collection = choir });
        using var browser = await host.SignInAsync(phone);
        Assert.Matches("Chor <3 was deleted, with 10 contacts .*Initial password", (await browser.GetAsync("/history")).Text);

        var found = await browser.PressAsync(await browser.GetAsync("/history/deleted"), "Search", ("q", "carin sjö"));
        var done = await browser.PressAsync(found, "Restore");

        Assert.StartsWith("1 contact restored", done.Notice, StringComparison.Ordinal);
        Assert.Contains("Carin Sjöberg", done.Text, StringComparison.Ordinal);
        Assert.Equal(2, (await phone.PropfindAsync(phone.Contacts.Replace("/contacts/", "/6f1c/", StringComparison.Ordinal), 1, "<getetag/>")).Hrefs.Count);
    }

    [Fact]
    public async Task Some_of_many_are_chosen_and_a_choice_of_none_changes_nothing()
    {
        var phone = await host.NewPhoneAsync();
        await WipeAsync(phone);
        using var browser = await host.SignInAsync(phone);
        var choice = await browser.FollowAsync(await browser.GetAsync("/history/deleted"), "Select");
        var all = (await browser.FollowAsync(choice, "Select all")).Form("Restore selected").Fields.Where(field => field.Name == "change").ToList();

        Assert.StartsWith("Select at least one", (await browser.PressAsync(choice, "Restore selected")).Notice, StringComparison.Ordinal);
        var done = await browser.PressAsync(choice, "Restore selected", ("change", all[3].Value), ("change", all[40].Value));

        Assert.Equal(46, all.Count);
        Assert.StartsWith("2 contacts restored", done.Notice, StringComparison.Ordinal);
        Assert.Equal(2, await CountAsync(phone));
    }

    [Fact]
    public async Task Name_with_markup_stays_text()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("x.vcf", Card("x", "<img src=x onerror=alert(1)> *{1}*"));
        using var browser = await host.SignInAsync(phone);

        foreach (var page in (WebPage[])[await browser.GetAsync("/history"), await browser.GetAsync("/history/before/2"), await browser.GetAsync("/history?q=%3Cimg&by=phone")])
        {
            Assert.Contains("<img src=x onerror=alert(1)> *{1}*", page.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("<img", page.Html, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("/history/before/0", 404), InlineData("/history/before/99", 404), InlineData("/history/before/x", 404), InlineData("/history/changes/9-1-", 400)]
    [InlineData("/history/changes/50-60-phone", 404), InlineData("/history?before=-1&day=9999-12-31&by=%00&done=x", 200), InlineData("/history?day=2001-02-03", 200)]
    public async Task Address_that_names_nothing_is_answered_in_words(string address, int status)
    {
        using var browser = await host.SignInAsync(await host.NewPhoneAsync());

        var page = await browser.GetAsync(address);

        Assert.Equal((status, "text/html; charset=utf-8"), (page.Status, page.Headers["Content-Type"]));
    }

    [Fact]
    public async Task Held_subscriber_is_told_that_the_data_is_safe_on_every_page_and_a_form_keeps_what_it_had()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", "Ann"));
        using var browser = await host.SignInAsync(phone);
        var history = await browser.GetAsync("/history");
        var before = host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await phone.PutCardAsync("b.vcf", Card("b", "Ben"));
        var token = (await phone.SyncAsync(phone.Contacts, string.Empty)).SyncToken;
        await host.RollBackAsync(phone.Subscriber, before);
        await phone.SyncAsync(phone.Contacts, token);

        foreach (var address in (string[])["/", "/history", "/history/deleted"])
        {
            var page = await browser.GetAsync(address);
            Assert.Equal(503, page.Status);
            Assert.StartsWith("Temporarily unavailable. Your data is safe", page.Text, StringComparison.Ordinal);
        }

        Assert.Equal(history.Form("Undo this").Fields, (await browser.PressAsync(history, "Undo this")).Form("Try again").Fields);
    }

    private static string Card(string uid, string name, string number = "070-174 06 00") => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nTEL;TYPE=CELL:{number}\r\nEND:VCARD\r\n";

    private static PutItem Put(int number) => new()
    {
        Collection = CollectionId.Contacts,
        Name = new ItemName($"{number}.vcf"),
        Uid = $"{number}",
        Component = "VCARD",
        ContentType = "text/vcard",
        Body = Encoding.UTF8.GetBytes(Card($"{number}", $"{Given[number % Given.Length]} {Family[number % Family.Length]}")),
    };

    private static async Task<int> CountAsync(Phone phone) => (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Hrefs.Count - 1;

    private async Task ChangeAsync(Phone phone, params Change[] changes) =>
        Assert.True((await host.Client.Operator.Subscriber(phone.Subscriber).ChangeAsync(new DeviceId("phone"), changes, CancellationToken.None)).IsCommitted);

    /// <summary>There are 46 contacts, and a phone deletes them one by one.</summary>
    private async Task WipeAsync(Phone phone)
    {
        await ChangeAsync(phone, [.. Enumerable.Range(0, 46).Select(Put)]);
        for (var number = 0; number < 46; number++)
            await phone.SendAsync("DELETE", $"{phone.Contacts}{number}.vcf");
    }
}
