using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a remembered browser stays signed in until it is revoked, with no more rights than its password. Method: a whole gateway.</summary>
[Collection(nameof(AccountPages))]
public sealed class RememberedBrowserTests(AccountHost host)
{
    private const string Firefox = "Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:133.0) Gecko/20100101 Firefox/133.0";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_remembered_browser_outlasts_its_session_and_it_is_still_asked_before_a_sensitive_action()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using FormClient remembered = await RememberAsync(phone), other = await host.Gateway.SignInAsync(phone);

        host.Pass(Session.Lifetime);

        Assert.Equal((true, false), (await IsSignedInAsync(remembered), await IsSignedInAsync(other)));
        var asked = await remembered.PressAsync(await remembered.GetAsync("/settings"), "Create codes");
        Assert.StartsWith("Please enter your password again", asked.Text, StringComparison.Ordinal);
        var codes = await remembered.PressAsync(asked, "Sign in and continue", ("password", phone.Password));
        Assert.StartsWith("Recovery codes", codes.Text, StringComparison.Ordinal);
        host.Pass(Session.Lifetime);
        Assert.Contains("Remembered until", (await remembered.GetAsync("/devices")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Browser_is_listed_under_devices_and_is_revoked_there_at_once()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using FormClient lost = await RememberAsync(phone), kept = await host.Gateway.SignInAsync(phone);

        var page = await kept.PressAsync(await kept.GetAsync("/devices"), "Sign out: Firefox, Windows");

        Assert.StartsWith("Browser signed out", page.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Firefox", page.Text, StringComparison.Ordinal);
        Assert.Equal((false, true), (await IsSignedInAsync(lost), await AccountPages.WorksAsync(phone)));
    }

    [Fact]
    public async Task Lasting_cookie_is_no_typed_password_and_its_copy_ends_with_signing_out()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = host.Gateway.Address };
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["request"] = new('a', 32),
            ["user"] = phone.Subscriber.Value,
            ["password"] = phone.Password!,
            ["remember"] = "on",
        });
        using var response = await http.PostAsync("/sign-in", form, Stop);
        var cookie = response.Headers.GetValues("Set-Cookie").Single(one => one.StartsWith("pim-browser=", StringComparison.Ordinal));
        using var copy = new FormClient(host.Gateway.Address, keepsCookies: false);
        copy.Http.DefaultRequestHeaders.Add("Cookie", cookie.Split(';')[0]);

        Assert.EndsWith("; max-age=7776000; path=/; samesite=strict; httponly", cookie, StringComparison.Ordinal);
        var asked = await copy.PressAsync(await copy.GetAsync("/settings"), "Create codes");
        Assert.StartsWith("Please enter your password again", asked.Text, StringComparison.Ordinal);
        (await http.PostAsync("/sign-out", content: null, Stop)).Dispose();
        Assert.False(await IsSignedInAsync(copy));
    }

    [Fact]
    public async Task Sign_out_ends_the_copy_of_a_session_but_no_remembered_browser_other_password_or_later_session()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using FormClient remembered = await RememberAsync(phone), tablet = await host.Gateway.SignInAsync(await host.AddAsync(phone, "Tablet"));
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = host.Gateway.Address };
        using var form = new FormUrlEncodedContent(new Dictionary<string, string> { ["user"] = phone.Subscriber.Value, ["password"] = phone.Password! });
        using var response = await http.PostAsync("/sign-in", form, Stop);
        var cookie = response.Headers.GetValues("Set-Cookie").Single(one => one.StartsWith("pim=", StringComparison.Ordinal));
        using var copy = new FormClient(host.Gateway.Address, keepsCookies: false);
        copy.Http.DefaultRequestHeaders.Add("Cookie", cookie.Split(';')[0]);
        Assert.True(await IsSignedInAsync(copy));

        (await http.PostAsync("/sign-out", content: null, Stop)).Dispose();

        Assert.Equal((false, true, true), (await IsSignedInAsync(copy), await IsSignedInAsync(remembered), await IsSignedInAsync(tablet)));
        using var later = await host.Gateway.SignInAsync(phone);
        (await copy.Http.PostAsync("/sign-out", content: null, Stop)).Dispose();
        Assert.Equal((false, true), (await IsSignedInAsync(copy), await IsSignedInAsync(later)));
    }

    [Fact]
    public async Task Browser_ends_with_its_password_and_does_not_return_with_it()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = await RememberAsync(phone);

        await host.Of(phone).RevokeDeviceAsync(new DeviceId("phone"), Stop);
        Assert.Null(await host.Of(phone).ReturnDeviceAsync(new DeviceId("phone"), Stop));

        Assert.False(await IsSignedInAsync(browser));
    }

    [Fact]
    public async Task Owners_password_that_was_entered_for_one_action_is_not_remembered()
    {
        var first = await host.Gateway.NewPhoneAsync();
        using var browser = await RememberAsync(await host.AddAsync(first, "Tablet"));
        var asked = await browser.PressAsync(await browser.GetAsync("/settings"), "Create codes");
        await browser.PressAsync(asked, "Sign in and continue", ("password", first.Password));

        host.Pass(Session.Lifetime);

        Assert.Contains("Signed in with “Tablet”", (await browser.GetAsync("/devices")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Next_user_of_a_browser_does_not_fall_back_into_the_remembered_account()
    {
        var (ann, bob) = (await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync());
        using var browser = await RememberAsync(ann);
        await browser.SignInAsync(bob.Subscriber.Value, bob.Password!);

        host.Pass(Session.Lifetime);

        Assert.False(await IsSignedInAsync(browser));
    }

    [Fact]
    public async Task Browser_that_replaces_its_password_stays_remembered()
    {
        using var browser = await RememberAsync(await host.AddAsync(await host.Gateway.NewPhoneAsync(), "Own", LinkPurpose.Account));

        await browser.PressAsync(await browser.PressAsync(await browser.GetAsync("/settings"), "Create new password"), "Show my new password");

        host.Pass(Session.Lifetime);
        Assert.True(await IsSignedInAsync(browser));
    }

    [Theory]
    [InlineData("Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0 Mobile Safari/537.36 EdgA/131.0", "Edge, Android")]
    [InlineData("Mozilla/5.0 (iPhone; CPU iPhone OS 18_1 like Mac OS X) AppleWebKit/605.1.15 Version/18.1 Mobile/15E148 Safari/604.1", "Safari, iPhone")]
    [InlineData("<b>语</b>", "")]
    public void Browser_is_named_by_fixed_words(string userAgent, string name) => Assert.Equal(name, BrowserName.Of(userAgent));

    private static async Task<bool> IsSignedInAsync(FormClient browser) => (await browser.GetAsync("/devices")).Address == "/devices";

    private async Task<FormClient> RememberAsync(Phone phone)
    {
        var browser = new FormClient(host.Gateway.Address);
        browser.Http.DefaultRequestHeaders.UserAgent.ParseAdd(Firefox);
        var form = await browser.GetAsync("/sign-in");
        var page = await browser.PressAsync(form, "Sign in", ("user", phone.Subscriber.Value), ("password", phone.Password), ("remember", "on"));
        Assert.Equal("/", page.Address);
        return browser;
    }
}
