using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: the contact list is dense, and acts on exactly the selected contacts, with one Undo. Method: forms and Chromium at a gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed partial class ContactSelectionTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact]
    public async Task Whole_page_is_deleted_once_by_a_double_click_and_restored_by_one_Undo()
    {
        using var owner = await FillAsync(105);
        var page = await owner.Browser.GetAsync("/contacts");

        var deleted = await owner.Browser.PressAsync(page, "Delete", Select(page, 100));
        var again = await owner.Browser.PressAsync(page, "Delete", Select(page, 100));

        Assert.Equal("100 contacts deleted Undo", deleted.Notice);
        Assert.StartsWith("Contacts 5 contacts.", again.Text, StringComparison.Ordinal);
        Assert.StartsWith("Contacts 105 contacts.", (await owner.Browser.PressAsync(deleted, "Undo")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_deleted_if_a_phone_has_changed_a_selected_contact_or_the_selection_is_invalid()
    {
        using var owner = await FillAsync(3);
        var page = await owner.Browser.GetAsync("/contacts");
        var href = (await owner.Phone.PropfindAsync(owner.Phone.Contacts, 1, "<getetag/>")).Hrefs.First(one => !one.EndsWith('/'));
        await owner.PutAsync(href, (await owner.Phone.GetAsync(href)).Text.Replace("555", "556", StringComparison.Ordinal));
        var entries = await owner.CountEntriesAsync();

        Assert.Contains("in the meantime", (await owner.Browser.PressAsync(page, "Delete", Select(page, 3))).Notice, StringComparison.Ordinal);
        Assert.Contains("Select contacts", (await owner.Browser.PressAsync(page, "Delete")).Notice, StringComparison.Ordinal);
        Assert.Equal(200, (await owner.Browser.PressAsync(page, "Delete", ("contact", "x//.."))).Status);
        Assert.Equal(entries, await owner.CountEntriesAsync());
    }

    [Theory, InlineData(1280, 12), InlineData(390, 5), Trait("Category", "Slow")]
    public async Task Subscriber_selects_contacts_groups_and_deletes_them_and_no_confirmation_moves_the_page(int width, int visibleRows)
    {
        using var owner = await FillAsync(130);
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        var (page, close) = (user.Page, user.Page.GetByRole(AriaRole.Button, new() { Name = "Close" }));
        await user.GoAsync(new Uri(host.Address, "/contacts"));
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);
        var top = await TopAsync();
        Assert.InRange((await page.Locator(".letters").BoundingBoxAsync())!.Height, 24, 60);
        Assert.InRange((await page.Locator(".contacts li").Nth(visibleRows - 1).BoundingBoxAsync())!.Y, 0, page.ViewportSize!.Height - 38);

        await user.PointAsync(page.GetByRole(AriaRole.Checkbox).Nth(1));
        await user.PointAsync(page.GetByRole(AriaRole.Checkbox).Nth(2));
        await page.Keyboard.PressAsync("Enter");
        await InspectAsync("contacts-selected");
        await user.PressAsync("Add to group");
        Assert.Contains("2 contacts added to “Choir”", await page.ReadAsync(), StringComparison.Ordinal);
        Assert.Equal(top, await TopAsync());
        await InspectAsync("contacts-confirmation");
        await user.PointAsync(close);
        await Assertions.Expect(close).ToBeHiddenAsync();

        await user.PointAsync(page.GetByRole(AriaRole.Checkbox).First);
        await user.PointAsync(page.GetByText("Select all"));
        await user.PressAsync("Delete");
        Assert.Contains("100 contacts deleted", await page.ReadAsync(), StringComparison.Ordinal);

        async Task<float> TopAsync() => (await page.Locator("form.search").BoundingBoxAsync())!.Y;

        // An inspection covers both sizes, and leaves the window at the larger one.
        async Task InspectAsync(string name) => Assert.Empty(screen.HasTouch ? [] : await page.InspectAsync(name));
    }

    private static (string, string?)[] Select(WebPage page, int count) =>
        [.. Box().Matches(page.Html).Take(count).Select(box => ("contact", (string?)WebUtility.HtmlDecode(box.Groups[1].Value)))];

    [GeneratedRegex("name=\"contact\" value=\"([^\"]*)\"")]
    private static partial Regex Box();

    private async Task<Owner> FillAsync(int count)
    {
        string[] given = ["Alva", "Bengt", "Ingrid", "Olof", "Samira"];
        var owner = await Owner.NewAsync(host);
        await owner.Phone.ImportAsync(string.Concat(Enumerable.Range(0, count).Select(number =>
        {
            var (first, last) = (given[number % 5], $"{(char)('A' + (number / 5))}sander");
            string[] details = [$"TEL:+46 70 555 0{number:000}", $"EMAIL:{first}.{last}@example.org", number == 0 ? "CATEGORIES:Choir" : "ORG:Example AB"];
            return Owner.Card($"{number}", [$"FN:{first} {last}", $"N:{last};{first};;;", .. details]);
        })));
        return owner;
    }
}
