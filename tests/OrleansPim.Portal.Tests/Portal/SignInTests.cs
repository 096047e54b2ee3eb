using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Portal.Frame;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: pages are open while their device stands and no longer, and signing in loses nothing. Method: a whole gateway, asked as a browser asks.</summary>
[Collection(nameof(AccountPages))]
public sealed class SignInTests(AccountHost host)
{
    private const string OtherAccount = "Nothing was changed This page was opened with a different account";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData("/devices", "/devices"), InlineData("//other.example/", "/"), InlineData("https://other.example/", "/")]
    public async Task Signing_in_leads_on_to_the_page_that_was_wanted_and_to_no_other_site(string next, string reached)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address);
        var form = await browser.GetAsync(next == reached ? next : $"/sign-in?next={Uri.EscapeDataString(next)}");

        var page = await browser.PressAsync(form, "Sign in", ("user", $" {phone.Subscriber.Value.ToUpperInvariant()}"), ("password", $"{phone.Password![..4]} {phone.Password[4..]} "));

        Assert.Equal((200, reached), (page.Status, page.Address));
    }

    [Theory, InlineData("http", "pim=", "; path=/; samesite=strict; httponly"), InlineData("https", "__Host-pim=", "; path=/; secure; samesite=strict; httponly")]
    public async Task Cookie_is_for_this_site_alone_and_only_the_strict_one_counts_over_HTTPS(string scheme, string name, string attributes)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false }) { BaseAddress = host.Gateway.Address };
        http.DefaultRequestHeaders.Add("X-Forwarded-Proto", scheme);
        using var form = new FormUrlEncodedContent([KeyValuePair.Create("user", phone.Subscriber.Value), KeyValuePair.Create("password", phone.Password!)]);

        using var answer = await http.PostAsync("/sign-in", form, Stop);

        var cookie = Assert.Single(answer.Headers.GetValues("Set-Cookie"));
        var value = cookie[name.Length..^attributes.Length];
        Assert.Equal(name + value + attributes, cookie);
        Assert.Equal((200, 303, 303), (await AskAsync(name + value), await AskAsync((scheme == "https" ? "pim=" : "__Host-pim=") + value), await AskAsync(name + value[1..])));

        async Task<int> AskAsync(string sent)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/devices") { Headers = { { "Cookie", sent } } };
            using var page = await http.SendAsync(request, Stop);
            return (int)page.StatusCode;
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Ending_a_device_ends_its_pages_for_good(bool isMadeAgain)
    {
        var (phone, label) = (await host.Gateway.NewPhoneAsync(), new DeviceId("phone"));
        using var browser = await host.Gateway.SignInAsync(phone);

        await host.Of(phone).RevokeDeviceAsync(label, Stop);
        if (isMadeAgain)
            await host.Gateway.NewDeviceAsync(phone, label.Value);
        else
            Assert.Null(await host.Of(phone).ReturnDeviceAsync(label, Stop));

        Assert.StartsWith("/sign-in", (await browser.GetAsync("/devices")).Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Device_with_the_label_of_staff_gets_no_pages()
    {
        var phone = await host.Gateway.NewDeviceAsync(await host.Gateway.NewPhoneAsync(), DeviceId.Administration.Value);
        using var browser = new FormClient(host.Gateway.Address);

        Assert.Equal(403, (await browser.SignInAsync(phone.Subscriber.Value, phone.Password!)).Status);
    }

    [Fact]
    public async Task Signing_out_ends_the_pages_and_leaves_the_phone()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = await host.Gateway.SignInAsync(phone);

        await browser.PressAsync(await browser.GetAsync("/devices"), "Sign out of this browser");

        Assert.StartsWith("/sign-in", (await browser.GetAsync("/devices")).Address, StringComparison.Ordinal);
        Assert.True(await AccountPages.WorksAsync(phone));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Form_that_comes_too_late_keeps_what_was_typed_through_a_wrong_password(bool hasCookie)
    {
        const string Name = "Zoë <b>\"& 李";
        var phone = await host.Gateway.NewPhoneAsync();
        using var first = await host.Gateway.SignInAsync(phone);
        using var without = new FormClient(host.Gateway.Address);
        var (browser, form) = (hasCookie ? first : without, await first.GetAsync("/settings"));
        host.Pass(Session.Lifetime);

        var asked = await browser.PressAsync(form, "Save", ("name", Name));
        Assert.StartsWith("Please sign in again What you entered is kept", asked.Text, StringComparison.Ordinal);
        var again = await browser.PressAsync(asked, "Sign in and continue", ("user", phone.Subscriber.Value), ("password", "wrong"));
        Assert.Null((await host.Of(phone).GetProfileAsync(Stop)).Name);
        var done = await browser.PressAsync(again, "Sign in and continue", ("password", phone.Password));

        Assert.StartsWith("Settings saved", done.Notice, StringComparison.Ordinal);
        Assert.Equal(Name, (await host.Of(phone).GetProfileAsync(Stop)).Name);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task What_one_person_typed_does_not_go_into_the_account_of_the_next(bool signsOut)
    {
        var (ann, bob) = (await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync());
        using var browser = await host.Gateway.SignInAsync(ann);
        var form = await browser.GetAsync("/settings");
        if (signsOut)
            await browser.PressAsync(form, "Sign out");
        else
            host.Pass(Session.Lifetime);

        var page = await browser.PressAsync(await browser.PressAsync(form, "Save", ("name", "Ann")), "Sign in and continue", ("user", bob.Subscriber.Value), ("password", bob.Password));

        Assert.Equal((SubscriberProfile.Empty, 403), (await host.Of(bob).GetProfileAsync(Stop), page.Status));
        Assert.StartsWith(OtherAccount, page.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("/settings", "Save", false), InlineData("/tasks", "Add", false), InlineData("/photos", "Upload", true), InlineData("/import", "Import", true)]
    public async Task Form_in_a_tab_that_was_left_open_does_nothing_for_the_next_who_signs_in(string address, string button, bool hasFile)
    {
        using var ann = await Owner.NewAsync(host.Gateway);
        using var bob = await Owner.NewAsync(host.Gateway);
        var tab = await ann.Browser.GetAsync(address);
        await ann.Browser.PressAsync(tab, "Sign out");
        var before = (await ann.CountEntriesAsync(), await bob.CountEntriesAsync());
        await ann.Browser.SignInAsync(bob.Phone.Subscriber.Value, bob.Phone.Password!);

        var page = hasFile
            ? await ann.SendFilesAsync(tab, button, ("ann.vcf", Encoding.UTF8.GetBytes(Samples.Card("ann"))))
            : await ann.Browser.PressAsync(tab, button, ("name", "Ann"), ("title", "Of Ann"));

        Assert.Equal((before, 403), ((await ann.CountEntriesAsync(), await bob.CountEntriesAsync()), page.Status));
        Assert.StartsWith(OtherAccount, page.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("/photos", "Upload"), InlineData("/import", "Import")]
    public async Task Upload_after_the_session_has_ended_says_that_nothing_was_stored(string address, string button)
    {
        using var ann = await Owner.NewAsync(host.Gateway);
        var (tab, before) = (await ann.Browser.GetAsync(address), await ann.CountEntriesAsync());
        host.Pass(Session.Lifetime);

        var page = await ann.SendFilesAsync(tab, button, ("ann.vcf", Encoding.UTF8.GetBytes(Samples.Card("ann"))));

        Assert.StartsWith("Nothing was stored", page.Text, StringComparison.Ordinal);
        Assert.Equal(before, await ann.CountEntriesAsync());
    }

    [Fact]
    public async Task After_ten_minutes_a_change_of_devices_asks_for_the_password_and_then_goes_on()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        var tablet = await host.AddAsync(phone, "Tablet");
        using var browser = await host.Gateway.SignInAsync(phone);
        host.Pass(Session.Freshness);

        var asked = await browser.PressAsync(await browser.GetAsync("/devices"), "Sign out: Tablet");
        Assert.StartsWith("Please enter your password again", asked.Text, StringComparison.Ordinal);
        Assert.True(await AccountPages.WorksAsync(tablet));
        await browser.PressAsync(asked, "Sign in and continue", ("password", phone.Password));

        Assert.False(await AccountPages.WorksAsync(tablet));
    }

    [Fact]
    public async Task Browser_without_cookies_is_told_so()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address, keepsCookies: false);

        Assert.StartsWith("Cookies are blocked", (await browser.SignInAsync(phone.Subscriber.Value, phone.Password!)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ten_wrong_passwords_lock_nobody_out_say_nothing_of_the_name_and_are_shown_to_the_owner()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address);
        var ofNobody = await browser.SignInAsync("nobody", "wrong");

        for (var attempt = 0; attempt < 10; attempt++)
        {
            var refused = await browser.SignInAsync(phone.Subscriber.Value, $"wrong {attempt}");
            Assert.Equal((403, ofNobody.Text, false), (refused.Status, refused.Text, refused.Headers.ContainsKey("WWW-Authenticate")));
        }

        Assert.Equal("/", (await browser.SignInAsync(phone.Subscriber.Value, phone.Password!)).Address);
        Assert.Equal(10, (await host.Of(phone).Access.GetAsync(Stop)).FailedSignIns.Sum(failed => failed.Count));
        Assert.Contains("wrong password", (await browser.GetAsync("/devices")).Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("/sign-in", "password"), InlineData("/recover", "code")]
    public async Task Guesses_of_a_program_pause_the_forms_too_and_no_phone(string address, string field)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        Assert.True(await AccountPages.WorksAsync(phone));
        for (var guess = 0; guess < 20; guess++)
            Assert.False(await AccountPages.WorksAsync(phone.With($"guess {guess}")));
        using var browser = new FormClient(host.Gateway.Address);

        var pages = await Task.WhenAll(Enumerable.Range(0, 30).Select(
            guess => browser.PostAsync(address, ("request", new string('a', 32)), ("user", phone.Subscriber.Value), (field, $"guess {guess}"))));

        Assert.Contains(pages, page => page.Status == 429 && page.Notice.Contains("Wait a minute", StringComparison.Ordinal));
        Assert.True(await AccountPages.WorksAsync(phone));
    }

    [Fact]
    public async Task Password_that_cannot_be_checked_now_is_not_called_wrong_and_not_written_into_the_page()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address);
        host.Gateway.Cluster.Lose(0);
        host.Gateway.Cluster.Lose(1);
        try
        {
            var page = await browser.SignInAsync($"cold-{phone.Subscriber}", phone.Password!);

            Assert.Equal(503, page.Status);
            Assert.StartsWith("Temporarily unavailable", page.Text, StringComparison.Ordinal);
            Assert.DoesNotContain(phone.Password!, page.Html, StringComparison.Ordinal);
        }
        finally
        {
            host.Gateway.Cluster.Heal(0);
            host.Gateway.Cluster.Heal(1);
        }
    }

    [Fact]
    public async Task Language_that_was_chosen_at_the_form_stays()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address);
        var form = await browser.FollowAsync(await browser.GetAsync("/devices"), "Español");

        var page = await browser.PressAsync(form, "Iniciar sesión", ("user", phone.Subscriber.Value), ("password", phone.Password));

        Assert.StartsWith("Dispositivos", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bookmark_of_the_former_page_works_by_the_form_and_by_Basic_which_is_no_typed_password()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = new FormClient(host.Gateway.Address);
        Assert.StartsWith("Sign in", (await browser.GetAsync("/account")).Text, StringComparison.Ordinal);
        Assert.Equal((401, 401, 200), ((await phone.With(null).GetAsync("/account")).Code, (await phone.With("wrong").GetAsync("/account")).Code, (await phone.GetAsync("/account")).Code));

        browser.Http.DefaultRequestHeaders.Authorization = Phone.Credential(phone.Subscriber.Value, phone.Password);
        var page = await browser.GetAsync("/account");

        Assert.Equal("/devices", (await browser.FollowAsync(page, "Devices")).Address);
        Assert.StartsWith("Please enter your password again", (await browser.PressAsync(page, "Create codes")).Text, StringComparison.Ordinal);
    }
}
