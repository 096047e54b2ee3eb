using Microsoft.Playwright;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;
using OrleansPim.Tests.Browser;

namespace OrleansPim.Tests.Portal.Identity;

/// <summary>Goal: the sign-in works across sites in a real browser, and its pages are accessible. Method: Chromium, a mouse and axe-core.</summary>
[Collection(nameof(ProviderPages)), Trait("Category", "Slow")]
public sealed class ProviderJourneyTests(ProviderHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact]
    public async Task Subscriber_signs_in_confirms_an_action_and_signs_out_everywhere()
    {
        host.Ahead = TimeSpan.Zero;
        var (login, _) = await host.NewPersonAsync();
        var user = new PointerUser(await chromium.OpenAsync(Screen.Resizable), Screen.Resizable);
        var page = user.Page;

        await user.GoAsync(new Uri(host.Gateway.Address, "/sign-in"));
        await InspectAsync("provider-or-password");
        await user.GoAsync(new Uri(host.Strict.Address, "/devices/add"));
        await LogInAsync(string.Empty, "Sign-in failed");
        await InspectAsync("provider-cancelled");
        await LogInAsync(login, "Add a phone");

        host.Ahead = Session.Freshness;
        await user.PressAsync("Show QR code");
        host.Ahead = TimeSpan.Zero;
        await InspectAsync("provider-again");
        await LogInAsync(login, "You are signed in");
        await InspectAsync("provider-continue");
        await user.PressAsync("Continue");
        Assert.Contains("/devices/add/", page.Url, StringComparison.Ordinal);

        await user.NavigateAsync("Settings");
        await InspectAsync("provider-settings");
        await user.NavigateAsync("Devices");
        await user.PointAsync(page.Locator("summary", new() { HasText = "Single sign-on" }));
        await InspectAsync("provider-devices");
        await user.PressAsync("Sign out everywhere");
        await InspectAsync("provider-signed-out");
        await FollowAsync("Sign out of Acme ID");
        await user.PressAsync("Log out");
        Assert.Equal("Logged out", await page.ReadAsync());

        Task FollowAsync(string link) => page.NavigateByAsync(() => user.PointAsync(page.GetByRole(AriaRole.Link, new() { Name = link })));

        async Task LogInAsync(string name, string heading)
        {
            await FollowAsync(ProviderHost.Link);
            await user.TypeAsync("Login", name);
            var back = await page.RunAndWaitForResponseAsync(
                () => user.PointAsync(page.GetByRole(AriaRole.Button, new() { Name = "Log in" })),
                response => new Uri(response.Url).AbsolutePath == CodeFlow.CallbackPath);
            Assert.Equal("cross-site", await back.Request.HeaderValueAsync("Sec-Fetch-Site"));
            await page.GetByRole(AriaRole.Heading, new() { Name = heading }).WaitForAsync();
            await page.WaitForLoadStateAsync();
        }

        async Task InspectAsync(string name) => Assert.Equal(string.Empty, string.Join('\n', await page.InspectAsync(name)));
    }
}
