using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Portal.Items;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: the first page guides a new subscriber, and comes at once for a large one. Method: a whole gateway, HTML clients and Chromium.</summary>
/// <remarks>It has its own host, whose clock other tests have not put forward.</remarks>
public sealed class FirstVisitTests(AccountHost host, SharedChromium chromium) : IClassFixture<AccountHost>, IClassFixture<SharedChromium>
{
    private const string Loading = "Still loading: birthdays.";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Welcome_works_without_a_script_and_ends_when_its_steps_are_done()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = await host.Gateway.SignInAsync(phone);

        var page = await browser.PressAsync(await browser.GetAsync("/"), "Set time zone", ("zone", "Asia/Kolkata"));
        Assert.Contains("Time zone: Kolkata", page.Text, StringComparison.Ordinal);
        await browser.PressAsync(page, "Send confirmation link", ("mail", phone.Subscriber.Value));
        await browser.PressAsync(await browser.GetAsync(await host.ReadLinkAsync(phone.Subscriber.Value)), "Confirm address");
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        Assert.Contains("Welcome", (await browser.GetAsync("/")).Text, StringComparison.Ordinal);
        await host.AddAsync(phone, "Tablet");

        Assert.DoesNotContain("Welcome", (await browser.GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.Equal(new SubscriberProfile { Email = phone.Subscriber.Value, TimeZone = "Asia/Kolkata" }, await host.Of(phone).GetProfileAsync(Stop));
    }

    [Fact]
    public async Task Welcome_is_dismissed_for_all_browsers_and_Undo_brings_it_back()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using FormClient browser = await host.Gateway.SignInAsync(phone), other = await host.Gateway.SignInAsync(phone);

        var page = await browser.PressAsync(await browser.GetAsync("/"), "Hide these steps");

        Assert.DoesNotContain("Welcome", (await other.GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.Contains("Welcome", (await browser.PressAsync(page, "Undo")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Large_list_is_called_loading_is_read_once_in_the_background_and_its_link_waits_for_it()
    {
        using var owner = await WithContactsAsync(DigestCache.MaximumQuickItems + 1);
        var (release, firstSyncs) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), 0);
        host.BeforeCall = call =>
        {
            if (call.Request.GetArgumentCount() == 0 || call.Request.GetArgument(0) is not SyncRequest { Since: 0 })
                return Task.CompletedTask;
            Interlocked.Increment(ref firstSyncs);
            return release.Task;
        };
        try
        {
            var pages = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => owner.Browser.GetAsync("/")));
            Assert.All(pages, page => Assert.Contains(Loading, page.Text, StringComparison.Ordinal));
            await Eventually.HoldsAsync("the phone has synced", () => Volatile.Read(ref firstSyncs) > 0);
            var complete = owner.Browser.FollowAsync(pages[0], "Wait and show everything");
            release.SetResult();

            Assert.Contains("Birthdays", (await complete).Text, StringComparison.Ordinal);
            Assert.Contains("Birthdays", await owner.ReadAsync("/"), StringComparison.Ordinal);
            Assert.Equal(1, firstSyncs);
        }
        finally
        {
            host.BeforeCall = null;
            release.TrySetResult();
        }
    }

    [Fact]
    public async Task List_that_fails_in_the_background_is_logged_and_gives_503_until_it_can_be_read()
    {
        using var owner = await WithContactsAsync(DigestCache.MaximumQuickItems + 1);
        host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.SyncAsync) ? throw new UnavailableException("Injected.") : Task.CompletedTask;
        try
        {
            Assert.Contains(Loading, await owner.ReadAsync("/"), StringComparison.Ordinal);
            await Eventually.HoldsAsync("the load continues in the background",
                () => host.Gateway.Log.Lines.Any(line => line.Contains("in the background", StringComparison.Ordinal)));

            Assert.Equal(503, (await owner.Browser.GetAsync("/")).Status);
        }
        finally
        {
            host.BeforeCall = null;
        }

        Assert.Contains("Birthdays", await owner.ReadAsync("/"), StringComparison.Ordinal);
    }

    [Theory, InlineData(1280), InlineData(390), Trait("Category", "Slow")]
    public async Task New_subscriber_is_welcomed_adds_a_phone_and_later_signs_in_by_mail(int width)
    {
        var (screen, address) = (Screen.Of(width), NewAddress(width));
        var subscriber = host.Gateway.Client.Operator.Subscriber(SubscriberId.Parse($"nora-{width}"));
        var user = new PointerUser(await chromium.OpenAsync(screen, timeZone: Owner.Zone), screen);

        await OpenAsync((await subscriber.ProvisionAsync(NewInvitation(), Stop)).Link!.Path, "welcome-link", "Welcome");
        await user.PointAsync(user.Page.GetByLabel("Remember this browser"));
        await user.PressAsync("Show my password");
        var phone = new Phone(host.Gateway.Address, subscriber.Id, await user.Page.Locator(".copy").Last.TextContentAsync());
        await user.PointAsync(user.Page.GetByText("I have saved it"));
        await ShownAsync("Time zone: Stockholm");
        Assert.Equal(0, await user.Page.Locator("#done").CountAsync());
        await OpenAsync("/", "welcome", "Welcome, Nora Lindgren");
        await user.TypeAsync("Email", address);
        await user.PressAsync("Send confirmation link");
        await OpenAsync(await host.ReadLinkAsync(address), "confirm", "Confirm your email address");
        await user.PressAsync("Confirm address");
        await OpenAsync("/settings", "settings", $"{address} is confirmed");
        await AddPhoneAsync(user);
        await ShownAsync("Finish the setup on “My phone”");

        // Another browser: the first one is then listed under Devices.
        await user.Page.Context.ClearCookiesAsync();
        await OpenAsync("/sign-in", "sign-in", "Remember this browser");
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.GetByText("Email me a sign-in link", new() { Exact = true })));
        await user.TypeAsync("User name or email address", address);
        await user.PressAsync("Send link");
        await InspectAsync("mail-link");
        await OpenAsync(await host.ReadLinkAsync(address), "sign-in-link", "Sign in");
        await phone.ImportAsync(Cards(DigestCache.MaximumQuickItems + 1));
        var release = new TaskCompletionSource();
        await user.Page.RouteAsync("**/?wait=1", async route =>
        {
            await release.Task;
            await route.ContinueAsync();
        });
        await user.PressAsync("Sign in");
        await ShownAsync(Loading);
        await InspectAsync("loading");
        release.SetResult();
        await user.Page.Locator("#birthdays").WaitForAsync();
        await OpenAsync("/devices", "devices", "Other remembered browsers");
        await user.PressAsync("Chrome");
        await ShownAsync("Browser signed out");
        await CheckMailSessionAsync(user, subscriber, ShownAsync, InspectAsync);

        Task ShownAsync(string text) => user.Page.Locator("main").GetByText(text).First.WaitForAsync();

        async Task OpenAsync(string path, string name, string text)
        {
            await user.GoAsync(new Uri(host.Gateway.Address, path));
            await ShownAsync(text);
            await InspectAsync(name);
        }

        // An inspection covers both sizes, so one run is enough.
        async Task InspectAsync(string name) => Assert.Empty(screen.HasTouch ? [] : await user.Page.InspectAsync(name));
    }

    private async Task CheckMailSessionAsync(PointerUser user, SubscriberClient subscriber, Func<string, Task> shown, Func<string, Task> inspect)
    {
        await user.GoAsync(new Uri(host.Gateway.Address, "/settings"));
        await user.PressAsync("Create codes");
        await shown("all these codes expire when you use one of them");
        await inspect("codes-by-mail");
        await user.GoAsync(new Uri(host.Gateway.Address, "/settings"));
        await user.Page.Locator("input[name=mail]").FillAsync("new@example.org");
        await user.PressAsync("Save");
        await shown("to change your email address");
        await inspect("address-needs-password");
        var renewal = await subscriber.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, new DeviceId("account")), Stop);
        await user.GoAsync(new Uri(host.Gateway.Address, renewal.Link!.Path));
        await user.PressAsync("Show my new password");
        await shown("10 earlier recovery codes still work");
        await inspect("new-password");
    }

    // The directory that an earlier test has built expires, so that the next lookup finds this address.
    private string NewAddress(int width)
    {
        host.Pass(EmailDirectory.MinimumInterval);
        return $"nora.{width}@example.org";
    }

    private static ProvisionRequest NewInvitation() => new()
    {
        RequestId = new RequestId(Guid.NewGuid()),
        Device = new DeviceId("phone"),
        LinkLifetime = TimeSpan.FromDays(7),
        Profile = new SubscriberProfile { Name = "Nora Lindgren" },
    };

    private static string Cards(int count)
    {
        var birthday = DateTime.UtcNow.AddDays(5).ToString("MMdd", CultureInfo.InvariantCulture);
        return string.Concat(Enumerable.Range(0, count).Select(number => Owner.Card($"{number}", $"FN:Guest {number}", $"BDAY:1984{birthday}")));
    }

    private async Task AddPhoneAsync(PointerUser user)
    {
        await user.NavigateAsync("Today");
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.GetByText("Add a phone")));
        await user.PressAsync("Show QR code");
        using var camera = new FormClient(host.Gateway.Address);
        await camera.PressAsync(await camera.GetAsync(new Uri(await user.Page.Locator(".copy").InnerTextAsync()).AbsolutePath), "Set up");
    }

    private async Task<Owner> WithContactsAsync(int count)
    {
        var owner = await Owner.NewAsync(host.Gateway);
        await owner.Phone.ImportAsync(Cards(count));
        return owner;
    }
}
