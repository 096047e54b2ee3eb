using System.Globalization;
using System.Text.Json;
using Microsoft.Playwright;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: an owner locks a thief out and undoes the damage, and cannot be locked out by that. Method: browsers and phones at a gateway.</summary>
public sealed class SecuringTests(GatewayHost host, SharedChromium chromium) : IClassFixture<GatewayHost>, IClassFixture<SharedChromium>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Thief_is_locked_out_and_a_repeated_form_shows_the_same_password()
    {
        var phone = await NewPhoneAsync();
        using FormClient owner = await host.SignInAsync(phone), thief = await host.SignInAsync(phone);
        var link = await owner.PressAsync(await owner.FollowAsync(await owner.GetAsync("/devices"), "Has someone else"), "Continue");
        Assert.True(await AccountPages.WorksAsync(phone));

        var first = await owner.PressAsync(link, "Secure my account");
        var again = await owner.PressAsync(link, "Secure my account");

        Assert.Equal(AccountPages.PasswordOn(first), AccountPages.PasswordOn(again));
        Assert.False(await AccountPages.WorksAsync(phone));
        Assert.True(await AccountPages.WorksAsync(phone.With(AccountPages.PasswordOn(first))));
        Assert.StartsWith("/sign-in", (await thief.GetAsync("/devices")).Address, StringComparison.Ordinal);
        Assert.Contains("href=\"/devices/secured\"", again.Html, StringComparison.Ordinal);
    }

    [Theory, InlineData("Continue", ""), InlineData("Secure and keep this address", "new@example.org")]
    public async Task Page_says_what_becomes_of_the_address_and_the_owner_chooses(string button, string expected)
    {
        var phone = await NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        var device = (await subscriber.Access.GetAsync(Stop)).Devices[0].Id;
        await subscriber.SetProfileAsync(new RequestId(Guid.NewGuid()), device, new() { Email = "new@example.org" }, Stop);
        using var owner = await host.SignInAsync(phone);

        var page = await owner.GetAsync("/devices/secure");
        await owner.PressAsync(await owner.PressAsync(page, button), "Secure my account");

        Assert.Contains("The email address new@example.org is removed", page.Text, StringComparison.Ordinal);
        Assert.Equal(expected, (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Profile?.Email ?? string.Empty);
    }

    [Theory, InlineData("2020-01-01", 200), InlineData("2999-01-01", 422), InlineData("0001-01-01", 422), InlineData("soon", 422)]
    public async Task Day_of_the_theft_leads_to_the_preview_of_an_undo(string day, int status)
    {
        var phone = await NewPhoneAsync();
        (await phone.SendAsync("MKCOL", $"{phone.Photos}thief/")).EnsureSuccess();
        using var owner = await host.SignInAsync(phone);

        var page = await owner.GetAsync($"/devices/secured?day={day}");

        Assert.Equal((status, status == 200), (page.Status, page.Address == "/history/before/2"));
    }

    [Fact]
    public async Task Retried_request_adds_no_second_device()
    {
        var phone = await NewPhoneAsync();
        var body = JsonSerializer.Serialize(new { name = "Tablet", requestId = Guid.NewGuid() });

        var first = await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/devices", body, ("Content-Type", "application/json"));
        var again = await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/devices", body, ("Content-Type", "application/json"));

        Assert.Equal(first.EnsureSuccess().Text, again.Text);
        Assert.Equal(2, (await host.Client.Operator.Subscriber(phone.Subscriber).Access.GetAsync(Stop)).Devices.Count);
    }

    [Fact]
    public async Task Library_redeems_a_link_for_photos()
    {
        var phone = await NewPhoneAsync();
        var request = new LinkRequest(LinkPurpose.Phone, DeviceId.Administration) { Scope = DeviceScope.AddPhotos };
        var link = (await host.Client.Operator.Subscriber(phone.Subscriber).Access.MakeLinkAsync(request, Stop)).Link!;

        var redemption = await host.Client.RedeemAsync(phone.Subscriber, link.Secret, new RequestId(Guid.NewGuid()), Stop);

        Assert.Equal(207, (await phone.With(redemption.Result.Credential!.Password).PropfindAsync(phone.Photos, 0, "<getetag/>")).Code);
    }

    [Fact]
    public async Task Password_for_photos_is_refused_a_share_without_a_server_error()
    {
        var phone = await NewPhoneAsync();
        var access = host.Client.Operator.Subscriber(phone.Subscriber).Access;
        var link = (await access.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, DeviceId.Administration) { Scope = DeviceScope.AddPhotos }, Stop)).Link!;
        var app = phone.With((await access.RedeemAsync(link.Secret, new RequestId(Guid.NewGuid()), Stop)).Credential!.Password);

        var answer = await app.GetAsync($"/api/v1/subscribers/{phone.Segment}/items?kind=addressBook&collection=shared-{Guid.NewGuid():N}");

        Assert.Equal(403, answer.Code);
    }

    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task Account_is_secured_with_the_mouse(int width)
    {
        var phone = await NewPhoneAsync();
        (await phone.SendAsync("MKCOL", $"{phone.Photos}thief/")).EnsureSuccess();
        var page = await chromium.OpenAsync(Screen.Of(width));
        await new Person(page).SignInAsync(host.Address, phone.Subscriber.Value, phone.Password!);
        await page.GotoAsync(new Uri(host.Address, "/devices").AbsoluteUri);

        await ClickAsync(AriaRole.Link, "Has someone else", "secure");
        await ClickAsync(AriaRole.Button, "Continue", "secure-link");
        await ClickAsync(AriaRole.Button, "Secure my account", "secure-password");
        await page.NavigateByAsync(() => page.Locator("main a.primary").ClickAsync());
        Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync("secured")));
        await page.GetByLabel("Undo changes since").FillAsync(TimeProvider.System.GetUtcNow().AddDays(-1).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
        await ClickAsync(AriaRole.Button, "Show the changes", "secured-preview");

        Assert.False(await AccountPages.WorksAsync(phone));
        Assert.EndsWith("/history/before/2", page.Url, StringComparison.Ordinal);

        async Task ClickAsync(AriaRole role, string name, string nextPage)
        {
            await page.NavigateByAsync(() => page.GetByRole(role, new() { Name = name }).ClickAsync());
            Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync(nextPage)));
        }
    }

    private Task<Phone> NewPhoneAsync()
    {
        return host.NewPhoneAsync();
    }
}
