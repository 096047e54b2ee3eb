using System.Text;
using Microsoft.AspNetCore.Http;
using NodaTime;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Desk.Customers;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Browser;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>Goal: the desk sees what it needs and no contents. Method: its pages over HTTP, of customers whose devices speak CardDAV and CalDAV.</summary>
[Trait("Category", "Slow")]
public sealed class DeskPagesTests(DeskNode desk) : IClassFixture<DeskNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Customer_is_found_by_name_number_or_address()
    {
        await desk.NewCustomerAsync("nora", "Nora Lindgren", "+46 70 123 45 67");
        await desk.NewCustomerAsync("jonas", "<i>Jonas</i> Lindgren");
        using var browser = await desk.SignInAsync();
        var search = await browser.GetAsync("/desk");

        foreach (var text in (string[])["nora lindgren", "070-123 45 67", "nora@example.org"])
            Assert.Equal((text, "/desk/nora"), (text, (await browser.PressAsync(search, "Search", ("q", text))).Address));
        var both = await browser.PressAsync(search, "Search", ("q", "Lindgren"));

        Assert.Equal(("/desk/nora", "/desk/jonas"), (both.Link("Nora Lindgren"), both.Link("<i>Jonas</i>")));
        foreach (var text in (string[])["+46 60 123 45 67", "123 45 67", "ora@example.org"])
            Assert.Matches("No exact match .*Nora Lindgren", (await browser.PressAsync(search, "Search", ("q", text))).Text);
        foreach (var text in (string[])["Zebedäus", "???"])
            Assert.Contains("No customers match", (await browser.PressAsync(search, "Search", ("q", text))).Text, StringComparison.Ordinal);
    }

    [Theory, InlineData(10, "in about 1 minute."), InlineData(130, "in about 3 minutes.")]
    public async Task Incomplete_search_gives_the_time_until_all_customers_can_be_searched(int seconds, string expected)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = body } };
        http.Features.Set(Caller.WithNodeToken);
        var words = new Vocabulary(typeof(SearchPage).Assembly).For(Language.English, DateTimeZone.Utc, DateTimeOffset.UnixEpoch);
        var found = new SearchResult([], HasMore: false, IsComplete: false, Searched: 12_000);
        var searched = new Searched("Nora", found, Helped: null, Limit: 20, TimeSpan.FromSeconds(seconds), Total: 400_000);

        await new PageResult(typeof(SearchPage), words, new DeskVisit(http), searched).ExecuteAsync(http);

        var page = Encoding.UTF8.GetString(body.ToArray());
        Assert.Contains($"All customers can be searched {expected}", page, StringComparison.Ordinal);
        Assert.Contains("Searched so far: 12,000 of about 400,000.", page, StringComparison.Ordinal);
        Assert.DoesNotContain("in a moment", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("en", "25 contacts deleted Initial password", "30 contacts added Initial password", "1 event added laptop")]
    [InlineData("de", "25 Kontakte gelöscht Initialpasswort", "30 Kontakte hinzugefügt Initialpasswort", "1 Termin hinzugefügt laptop")]
    [InlineData("es", "25 contactos eliminados Contraseña inicial", "30 contactos añadidos Contraseña inicial", "1 evento añadido laptop")]
    public async Task Pages_tell_kinds_counts_and_devices_and_nothing_that_was_saved(string language, params string[] expected)
    {
        var customer = await desk.NewCustomerAsync($"counted-{language}");
        var laptop = await customer.AddDeviceAsync("laptop");
        await customer.AddContactsAsync(30);
        await laptop.AddEventAsync("private-party", "Private place");
        await (await customer.AddDeviceAsync("tablet")).AddContactsAsync(30, "private-copy");
        await customer.DeleteContactsAsync(25);
        using var browser = await desk.SignInAsync();
        browser.Http.DefaultRequestHeaders.Add("Accept-Language", language);

        var overview = await browser.GetAsync(customer.Page);
        List<WebPage> pages = [overview, await browser.FollowAsync(overview, language switch { "de" => "Vorschau", "es" => "Vista previa", _ => "Preview" })];
        foreach (var tab in (string[])["back?day=2020-01-01", "back?day=2020-01-01&what=all", "doubles", "zones", "profile"])
            pages.Add(await browser.GetAsync($"{customer.Page}/{tab}"));

        Assert.All(expected, row => Assert.Contains(row, overview.Text, StringComparison.Ordinal));
        Assert.All(pages, page => Assert.Equal((page.Address, 200), (page.Address, page.Status)));
        Assert.All(pages, page => Assert.DoesNotMatch("(?i)private|Samira|Haddad|555 01|Dentist", page.Html));
    }

    [Theory, InlineData("de"), InlineData("es")]
    public async Task Refusal_is_in_the_language_of_the_browser(string language)
    {
        using var browser = await desk.SignInAsync();
        browser.Http.DefaultRequestHeaders.Add("Accept-Language", language);

        Assert.StartsWith(language == "de" ? "Kunde nicht gefunden" : "Cliente no encontrado", (await browser.GetAsync("/desk/unknown")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Earlier_changes_are_on_further_pages()
    {
        var customer = await desk.NewCustomerAsync("busy");
        await customer.AddContactsAsync(2);
        for (var number = 0; number < 8; number++)
        {
            await customer.AddEventAsync("again", "Europe/Stockholm");
            await customer.DeleteEventAsync("again");
        }

        using var browser = await desk.SignInAsync();
        var newest = await browser.GetAsync(customer.Page);

        Assert.DoesNotContain("2 contacts added", newest.Text, StringComparison.Ordinal);
        Assert.Contains("2 contacts added", (await browser.FollowAsync(newest, "Older")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failed_sign_ins_name_the_device_that_was_signed_out()
    {
        var customer = await desk.NewCustomerAsync("failing");
        var tablet = await customer.AddDeviceAsync("tablet");
        await customer.Subscriber.RevokeDeviceAsync(new DeviceId("tablet"), Stop);
        using var browser = await desk.SignInAsync();

        Assert.False(await tablet.IsLetInAsync());
        Assert.False(await (customer with { Password = "wrong" }).IsLetInAsync());

        var page = await browser.GetAsync(customer.Page);
        Assert.Contains("tablet is signed out, and tried to connect", page.Text, StringComparison.Ordinal);
        Assert.Contains("Wrong password", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Change_that_brought_more_than_doubles_is_said_to()
    {
        var customer = await desk.NewCustomerAsync("doubled");
        await customer.AddContactsAsync(3);
        using var browser = await desk.SignInAsync();
        Assert.Contains("No duplicates among 3 contacts", (await browser.GetAsync($"{customer.Page}/doubles")).Text, StringComparison.Ordinal);
        await (await customer.AddDeviceAsync("laptop")).AddContactsAsync(5, "copy");

        var page = await browser.GetAsync($"{customer.Page}/doubles");

        Assert.Contains("3 of 8 contacts are duplicates", page.Text, StringComparison.Ordinal);
        Assert.Contains("by laptop Undoing that change would affect other items too: 5 contacts added.", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_different_people_are_no_doubles()
    {
        var customer = await desk.NewCustomerAsync("namesakes");
        await customer.AddContactsAsync(2);
        await customer.AddContactsAsync(2, "copy");
        var copy = await customer.Subscriber.GetItemAsync(CollectionId.Contacts, new ItemName("copy-0.vcf"), Stop);
        var properties = new Dictionary<string, string?> { [DifferentPeople.Property] = DifferentPeople.MarkOf(copy!.Info.Uid) };
        var change = new PutItemProperties { Collection = CollectionId.Contacts, Name = new ItemName("private-0.vcf"), Properties = properties };
        await customer.Subscriber.ChangeAsync(new DeviceId("phone"), [change], Stop);
        using var browser = await desk.SignInAsync();

        Assert.Contains("1 of 4 contacts", (await browser.GetAsync($"{customer.Page}/doubles")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_account_is_said_to_be_deleted_and_gets_no_link()
    {
        var customer = await desk.NewCustomerAsync("gone");
        await customer.Subscriber.DeleteAccountAsync(Stop);
        using var browser = await desk.SignInAsync();

        Assert.Contains("This account was deleted", (await browser.GetAsync(customer.Page)).Text, StringComparison.Ordinal);
        foreach (var tab in (string[])["back", "doubles", "zones", "profile"])
            Assert.Contains("This account has been deleted", (await browser.GetAsync($"{customer.Page}/{tab}")).Text, StringComparison.Ordinal);
        Assert.Equal(409, (await browser.PostAsync($"{customer.Page}/links/phone/show", ("request", "1"), ("reason", "Called"))).Status);
    }

    [Fact]
    public async Task Held_customer_is_said_to_be_held_on_every_page_and_can_only_be_secured()
    {
        await using var own = new DeskNode();
        await own.InitializeAsync();
        var customer = await own.NewCustomerAsync("held");
        await customer.AddContactsAsync(3);
        await LoseHeadAsync(own, customer.Id);
        using var browser = await own.SignInAsync();

        var pages = await Task.WhenAll(((string[])["", "/back", "/doubles", "/zones", "/profile"]).Select(tab => browser.GetAsync(customer.Page + tab))
            .Append(browser.PostAsync($"{customer.Page}/links/phone/show", ("request", "1"), ("reason", "Called"))));

        Assert.All(pages, page => Assert.Equal((503, true), (page.Status, page.Text.StartsWith("This account is on hold The data of held is protected", StringComparison.Ordinal))));
        Assert.Empty(await own.ReadTrailAsync(customer.Id));

        var secured = await browser.PressAsync(pages[0], "Sign everybody out", ("reason", "Stolen"));
        Assert.Equal((202, true), (secured.Status, secured.Text.StartsWith("Account secured", StringComparison.Ordinal)));
    }

    private static async Task LoseHeadAsync(DeskNode own, string id)
    {
        var key = new BlobKey($"heads/{id}");
        await own.Node.AwaitHealthyAsync();
        foreach (var region in own.Get<RegionSet>().Regions)
            Assert.True(await region.Store.TryDeleteAsync(key, (await region.Store.ReadAsync(key, Stop))!.Value.Version, Stop));
        await own.Node.StopAsync();
        await own.Node.StartAsync();
        await own.Node.AwaitReadyAsync();
    }
}
