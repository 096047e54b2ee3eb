using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Contracts.Traffic;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Identity;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Identity;

/// <summary>Goal: the provider signs the right person in to the portal, and nobody else. Method: a real provider and two whole gateways.</summary>
[Collection(nameof(ProviderPages)), Trait("Category", "Slow")]
public sealed class ProviderSignInTests
{
    private readonly ProviderHost _host;

    public ProviderSignInTests(ProviderHost host) => (_host, host.Ahead) = (host, TimeSpan.Zero);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Sign_in_begins_at_one_gateway_ends_at_another_and_works_once()
    {
        var (login, _) = await _host.NewPersonAsync();
        using ProviderUser user = NewUser(login), stranger = NewUser(login);
        var callback = new Uri(_host.Strict.Address, (await user.AuthorizeAsync()).PathAndQuery).AbsoluteUri;

        Assert.Equal(400, (await stranger.GetAsync(callback)).Status);
        Assert.StartsWith("You are signed in", (await user.GetAsync(callback)).Text, StringComparison.Ordinal);

        Assert.Contains("Signed in with “Single sign-on”", (await user.GetAsync("/devices")).Text, StringComparison.Ordinal);
        Assert.StartsWith("/sign-in", (await stranger.GetAsync("/devices")).Address, StringComparison.Ordinal);
        foreach (var address in (string[])[callback, CodeFlow.CallbackPath, $"{CodeFlow.CallbackPath}?code=1&state=x"])
            Assert.Contains("has expired or could not be verified", (await user.GetAsync(address)).Notice, StringComparison.Ordinal);
    }

    [Theory, InlineData("/tasks", "/tasks"), InlineData("//other.example/", "/")]
    public async Task Sign_in_leads_to_the_requested_page_of_this_site(string next, string expected)
    {
        using var user = NewUser((await _host.NewPersonAsync()).Login);

        Assert.Equal(expected, (await user.SignInAsync($"/sign-in?next={next}")).Address);
    }

    [Theory]
    [InlineData("{0}~2", "belongs to another user of Acme ID"), InlineData("{0}~unverified", "did not confirm which account is yours")]
    [InlineData("x{0}", "you have no account here"), InlineData("", "was cancelled or denied")]
    public async Task Another_person_is_refused(string otherLogin, string message)
    {
        var (login, _) = await _host.NewPersonAsync();
        using ProviderUser owner = NewUser(login), other = NewUser(otherLogin.Replace("{0}", login, StringComparison.Ordinal));
        await owner.SignInAsync();

        var page = await other.SignInAsync();

        Assert.Equal(403, page.Status);
        Assert.Contains(message, page.Notice, StringComparison.Ordinal);
        Assert.StartsWith("/sign-in", (await other.GetAsync("/")).Address, StringComparison.Ordinal);
    }

    [Theory, InlineData("unsigned"), InlineData("forged")]
    public async Task ID_token_without_the_providers_signature_is_refused(string fault)
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = NewUser($"{login}~{fault}");

        var page = await user.SignInAsync();

        Assert.Contains("could not be verified", page.Notice, StringComparison.Ordinal);
        Assert.Single((await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access.GetAsync(Stop)).Devices);
    }

    [Fact]
    public async Task Held_account_gets_503_in_the_portal_and_in_the_app()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = NewUser(login);
        var subscriber = _host.Gateway.Client.Operator.Subscriber(phone.Subscriber);
        var first = new SyncRequest { Collection = CollectionId.Contacts, Since = 0, Device = new DeviceId("phone") };
        var ahead = first.After((await subscriber.SyncAsync(first, Stop))!) with { Since = 100, AtLeast = 100 };
        Assert.True((await Assert.ThrowsAsync<UnavailableException>(() => subscriber.SyncAsync(ahead, Stop))).IsOnHold);

        Assert.Equal(503, (await user.SignInAsync()).Status);
        Assert.Equal(503, (await TokenExchangeTests.ExchangeAsync(phone, await user.GetTokenAsync(_host.Issuer))).Code);
    }

    [Fact]
    public async Task Owner_secures_the_account_and_must_authenticate_again()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var owner = NewUser(login);
        await owner.SignInAsync();
        var stolen = await owner.GetTokenAsync(_host.Issuer);
        await ProviderHost.NextSecondAsync();

        var page = await owner.PressAsync(await owner.GetAsync("/devices/secure"), "Secure my account");

        Assert.Equal("/sign-in?next=/devices/secured", page.Address);
        Assert.False(await AccountPages.WorksAsync(phone));
        Assert.Equal(401, (await TokenExchangeTests.ExchangeAsync(phone, stolen)).Code);
        Assert.StartsWith("After securing", (await owner.SignInAsync(page.Address)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Thief_who_signed_in_first_is_refused_after_staff_secure_the_account_and_the_customer_gets_in()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using ProviderUser thief = NewUser($"{login}~2"), customer = NewUser(login);
        Assert.Equal(200, (await thief.SignInAsync()).Status);

        await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access.SecureAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, Stop);
        await ProviderHost.NextSecondAsync();

        Assert.Equal(403, (await thief.SignInAsync()).Status);
        Assert.Equal(200, (await customer.SignInAsync()).Status);
    }

    [Fact]
    public async Task Revocation_of_the_browsers_keeps_the_account_closed_to_another_identity()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using ProviderUser owner = NewUser(login), other = NewUser($"{login}~2");
        await owner.SignInAsync();

        await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(DeviceId.Provider, Stop);

        Assert.Equal(403, (await other.SignInAsync()).Status);
        await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new UnlinkIdentity(), Stop);
        await ProviderHost.NextSecondAsync();
        Assert.Equal("/", (await other.SignInAsync()).Address);
    }

    [Theory, InlineData("POST", "devices"), InlineData("DELETE", "devices/tablet"), InlineData("POST", "devices/tablet/reinstate")]
    public async Task Required_provider_lets_no_password_change_the_devices(string method, string path)
    {
        var (_, phone) = await _host.NewPersonAsync();
        await _host.Gateway.NewDeviceAsync(phone, "tablet");

        Assert.Equal((403, 200), (await SendAsync(_host.Strict), await SendAsync(_host.Gateway)));

        async Task<int> SendAsync(GatewayHost host) => (await phone.At(host.Address).SendAsync(
            method, $"/api/v1/subscribers/{phone.Segment}/{path}", """{"name":"Laptop"}""", ("Content-Type", "application/json"))).Code;
    }

    [Fact]
    public async Task Dangerous_action_needs_a_new_authentication_and_then_continues()
    {
        using var user = NewUser((await _host.NewPersonAsync()).Login);
        await user.SignInAsync();
        _host.Ahead = Session.Freshness;
        var prompt = await user.PressAsync(await user.GetAsync("/devices/add"), "Show QR code", ("name", "Tablet"));
        Assert.StartsWith("Please confirm that it is you", prompt.Text, StringComparison.Ordinal);

        // A new token from the provider's old session proves nothing.
        var silent = await user.GetAsync(prompt.Link(ProviderHost.Link).Replace("fresh=1", "fresh=", StringComparison.Ordinal));
        prompt = await user.PressAsync(silent, "Continue");
        Assert.Equal((403, 1), (prompt.Status, user.Logins));

        _host.Ahead = TimeSpan.Zero;
        var done = await user.PressAsync(await user.GetAsync(prompt.Link(ProviderHost.Link)), "Continue");
        Assert.Equal(2, user.Logins);
        Assert.StartsWith("/devices/add/", done.Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Long_form_of_an_expired_session_waits_while_the_sign_in_takes_place_in_another_tab()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = NewUser(login);
        await user.SignInAsync();
        var form = await user.GetAsync("/settings");
        await user.PressAsync(await user.GetAsync("/tasks"), "Sign out");

        var prompt = await user.PressAsync(form, "Save", ("name", "Nora"), ("padding", new string('x', 5_000)));
        Assert.Equal(403, (await user.PressAsync(prompt, "Continue")).Status);
        await user.GetAsync(prompt.Link(ProviderHost.Link));
        await user.PressAsync(prompt, "Continue");

        Assert.Equal("Nora", (await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).GetProfileAsync(Stop)).Name);
    }

    [Fact]
    public async Task Signing_out_everywhere_ends_all_sessions_and_outlasts_the_session_at_the_provider()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using ProviderUser owner = NewUser(login), thief = NewUser(login);
        await thief.SignInAsync();
        await owner.SignInAsync();
        await ProviderHost.NextSecondAsync();

        var page = await owner.PressAsync(await owner.GetAsync("/devices"), "Sign out everywhere");

        Assert.StartsWith("You are signed out", page.Notice, StringComparison.Ordinal);
        Assert.StartsWith("/sign-in", (await thief.GetAsync("/")).Address, StringComparison.Ordinal);
        Assert.Equal(("/", 2), ((await thief.SignInAsync()).Address, thief.Logins));
        Assert.StartsWith("/sign-in", (await owner.GetAsync("/")).Address, StringComparison.Ordinal);
        Assert.True(await AccountPages.WorksAsync(phone));
    }

    [Fact]
    public async Task Suspended_and_deleted_accounts_are_refused()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = NewUser(login);
        var traffic = _host.Gateway.Services.GetRequiredService<DeviceTraffic>();
        traffic.Apply([new Suspension(phone.Subscriber, Device: null)]);
        var suspended = await user.SignInAsync();
        traffic.Apply([]);
        Assert.StartsWith("Access suspended", suspended.Text, StringComparison.Ordinal);
        await user.SignInAsync();

        var page = await user.PressAsync(await user.GetAsync("/settings"), "Delete my account", ("user-name", phone.Subscriber.Value));

        Assert.Equal(410, page.Status);
        Assert.Contains("or it was deleted", (await user.SignInAsync()).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Required_provider_closes_every_other_way_into_the_portal_and_uses_no_secret_up()
    {
        var (login, phone) = await _host.NewPersonAsync();
        var (access, first, site) = (_host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access, new DeviceId("phone"), _host.Strict.Address);
        var code = (await access.MakeRecoveryCodesAsync(first, new RequestId(Guid.NewGuid()), Stop))[0];
        var link = (await access.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, first), Stop)).Link!.Path;
        using var browser = await _host.Gateway.SignInAsync(phone);
        (string, string)[] fields = [("request", $"{Guid.NewGuid():N}"), ("user", phone.Subscriber.Value), ("password", phone.Password!), ("code", code)];

        List<WebPage> pages = [];
        foreach (var path in (string[])["/sign-in", "/recover", "/sign-in/mail", "/sign-in/link/any", link])
            pages.Add(await browser.PostAsync(new Uri(site, path).AbsoluteUri, fields));

        Assert.All(pages, page => Assert.StartsWith("Use single sign-on", page.Text, StringComparison.Ordinal));
        Assert.Equal(403, (await phone.At(site).GetAsync("/account")).Code);
        Assert.Equal(403, (await phone.At(site).SendAsync("DELETE", $"/api/v1/subscribers/{phone.Segment}/account")).Code);
        var form = await browser.GetAsync(new Uri(site, "/devices").AbsoluteUri);
        Assert.Equal(("/sign-in?next=%2Fdevices", false), (form.Address, form.Html.Contains("password", StringComparison.Ordinal)));
        var left = await access.GetAsync(Stop);
        Assert.Equal((10, 1, true), (left.RecoveryCodes, left.Links.Count, await AccountPages.WorksAsync(phone.At(site))));
        using var user = new ProviderUser(site, login);
        Assert.Equal("/", (await user.SignInAsync()).Address);
    }

    [Fact]
    public async Task Provider_that_is_down_stops_neither_the_start_nor_phones_nor_passwords()
    {
        Assert.SkipWhen(IdentityProvider.Program is null, IdentityProvider.Missing);
        await using var provider = await IdentityProvider.StartForSubscribersAsync(Stop);
        await provider.KillAsync();
        await using var gateway = new GatewayHost { Configure = services => _host.Configure(services, provider.Address, isRequired: false) };
        await gateway.InitializeAsync();
        var phone = await gateway.NewPhoneAsync();
        using var user = new ProviderUser(gateway.Address, "nora");

        var page = await user.SignInAsync();
        var exchange = await TokenExchangeTests.ExchangeAsync(phone, "any");

        Assert.Equal((503, 503, true), (page.Status, exchange.Code, exchange.Headers.ContainsKey("Retry-After")));
        Assert.Contains("your devices keep syncing", page.Notice, StringComparison.Ordinal);
        Assert.True(await AccountPages.WorksAsync(phone));
        Assert.Equal("/", (await user.PressAsync(page, "Sign in", ("user", phone.Subscriber.Value), ("password", phone.Password!))).Address);
    }

    private ProviderUser NewUser(string login) => new(_host.Gateway.Address, login);
}
