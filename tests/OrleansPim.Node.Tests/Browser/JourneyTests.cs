using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Portal.Items;
using OrleansPim.Tests.Silo.Desk;

namespace OrleansPim.Tests.Browser;

/// <summary>Goal: a new user who follows the README gets in and can undo a mass deletion. Method: a real node, and Chromium by mouse and by touch.</summary>
[Collection(BrowserNodeCollection.Name)]
[Trait("Category", "Slow")]
public sealed class JourneyTests(DeskNode desk, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const int Imported = 30, Deleted = 25;

    [Theory, InlineData(1280), InlineData(390)]
    public async Task New_user_signs_in_at_the_printed_URL_imports_contacts_and_undoes_a_phones_mass_deletion(int width)
    {
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        var (url, account) = (new Uri(Printed("URL")), new DeskCustomer(desk, Printed("User"), Printed("Password")));
        var phone = new Phone(url, SubscriberId.Parse(account.Id), (await account.AddDeviceAsync($"phone-{width}")).Password);
        var before = await ReadContactsAsync(phone);

        await user.GoAsync(url);
        Assert.True(await user.Page.ShowsHeadingAsync(), "The heading of the sign-in page is not in the first viewport.");
        await user.SignInAsync(account.Id, account.Password);

        var cards = Enumerable.Range(0, Imported)
            .Select(number => Owner.Card($"{width}-{number}", $"FN:Guest {width}-{number}", $"N:{width}-{number};Guest;;;"));
        await user.NavigateAsync("Import");
        await user.ChooseFileAsync("Select a file", "contacts.vcf", Encoding.UTF8.GetBytes(string.Concat(cards)));
        await user.PressAsync("Import");
        Assert.Contains($"Imported {Imported} contacts", await user.Page.ReadAsync(), StringComparison.Ordinal);
        var imported = await ReadContactsAsync(phone);
        Assert.Equal(before.Count + Imported, imported.Count);

        foreach (var href in imported.Keys.Except(before.Keys).Take(Deleted))
            Assert.Equal(204, (await phone.SendAsync("DELETE", href)).Code);
        await user.NavigateAsync("Today");
        Assert.Contains($"deleted {Deleted} contacts", await user.Page.ReadAsync(), StringComparison.Ordinal);
        await user.PressAsync($"Restore {Deleted} contacts");

        var text = await user.Page.ReadAsync();
        Assert.Contains($"{Deleted} contacts restored", text, StringComparison.Ordinal);
        Assert.DoesNotContain($"Restore {Deleted}", text, StringComparison.Ordinal);
        Assert.Equal(imported, await ReadContactsAsync(phone));
    }

    [Fact]
    public async Task Button_of_an_undo_counts_only_what_is_ticked()
    {
        var screen = Screen.Of(1280);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(Printed("URL")));
        await user.SignInAsync(Printed("User"), Printed("Password"));
        var cards = Enumerable.Range(0, Imported).Select(number => Owner.Card($"ticked-{number}", $"FN:Ticked {number}", $"N:{number};Ticked;;;"));
        await user.NavigateAsync("Import");
        await user.ChooseFileAsync("Select a file", "contacts.vcf", Encoding.UTF8.GetBytes(string.Concat(cards)));
        await user.PressAsync("Import");
        await user.PressAsync("Undo");
        await user.Page.WaitForLoadStateAsync();
        var (box, button) = (user.Page.Locator("main [type=checkbox]"), user.Page.Locator("main button.primary"));

        await box.UncheckAsync();
        Assert.Equal("Restore", (await button.InnerTextAsync()).Trim());
        await box.CheckAsync();
        Assert.Equal($"Delete {Imported}", (await button.InnerTextAsync()).Trim());
        await user.PressAsync($"Delete {Imported}");
    }

    private static async Task<SortedDictionary<string, string>> ReadContactsAsync(Phone phone)
    {
        var cards = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var href in (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Hrefs.Where(href => !href.EndsWith('/')))
            cards[href] = (await phone.GetAsync(href)).Text;
        return cards;
    }

    private string Printed(string label) =>
        desk.Node.Console.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .First(words => words is [var first, _] && first == label)[1];
}
