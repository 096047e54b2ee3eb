using System.Net.Http.Headers;
using OrleansPim.Portal.Frame;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: what holds for every page. Method: a whole gateway, asked as a browser asks.</summary>
[Collection(nameof(PortalTests))]
public sealed class FrameTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string CutFile = "--b\r\nContent-Disposition: form-data; name=request\r\n\r\naaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n"
        + "--b\r\nContent-Disposition: form-data; name=files; filename=a.jpg\r\n\r\nIt ends here";

    [Fact]
    public async Task Servers_name_leads_a_browser_to_the_pages_and_a_phone_to_its_protocols()
    {
        var phone = await host.NewPhoneAsync();
        using var browser = new FormClient(host.Address);

        Assert.StartsWith("Sign in", (await browser.GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.Equal(401, (await phone.With(null).GetAsync("/")).Code);
        Assert.Contains("CardDAV", (await phone.GetAsync("/")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Page_says_who_is_signed_in_has_an_icon_and_offers_no_link_by_mail_without_a_mail_server()
    {
        var phone = await host.NewPhoneAsync("nora.lindgren");
        using var browser = await host.SignInAsync(phone);

        var page = await browser.GetAsync("/");

        Assert.Matches("Signed in as <strong[^>]*>nora.lindgren<", page.Html);
        Assert.Contains("href=\"data:image/svg", page.Html, StringComparison.Ordinal);
        Assert.DoesNotContain("mail", page.Text + (await browser.GetAsync("/sign-in")).Text, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(404, (await browser.PostAsync("/sign-in/mail", ("user", phone.Subscriber.Value))).Status);
    }

    [Fact]
    public async Task Page_runs_no_script_but_our_own_and_is_kept_nowhere()
    {
        using var browser = await host.SignInAsync(await host.NewPhoneAsync());

        var page = await browser.GetAsync("/");

        Assert.StartsWith("default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self';", page.Headers["Content-Security-Policy"], StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", page.Headers["Content-Security-Policy"], StringComparison.Ordinal);
        Assert.Equal(("no-store", "nosniff"), (page.Headers["Cache-Control"], page.Headers["X-Content-Type-Options"]));
    }

    [Theory, InlineData("de-AT,de;q=0.9,en;q=0.5", "de", "Verlauf"), InlineData("sv,es-MX;q=0.8,en;q=0.2", "es", "Historial"), InlineData("sv,de;q=0", "en", "History")]
    public async Task Page_is_in_the_language_that_the_browser_likes_best(string wishes, string language, string history)
    {
        using var browser = await host.SignInAsync(await host.NewPhoneAsync());
        browser.Http.DefaultRequestHeaders.Add("Accept-Language", wishes);

        var page = await browser.GetAsync("/");

        Assert.Contains($"<html lang=\"{language}\"", page.Html, StringComparison.Ordinal);
        Assert.Equal("/history", page.Link(history));
    }

    [Theory, InlineData("Sec-Fetch-Site", "cross-site"), InlineData("Sec-Fetch-Site", "same-site"), InlineData("Origin", "https://other.example"), InlineData("Origin", "null")]
    public async Task Form_of_another_site_changes_nothing(string header, string value)
    {
        using var browser = await host.SignInAsync(await host.NewPhoneAsync());
        browser.Http.DefaultRequestHeaders.Add(header, value);

        Assert.Equal(403, (await browser.PressAsync(await browser.GetAsync("/"), "Sign out")).Status);
        Assert.Equal("/", (await browser.GetAsync("/")).Address);
    }

    [Theory, InlineData("/sign-in", Guest.MaximumOpenFormLength, "8"), InlineData("/settings", Guest.MaximumFormLength, "1")]
    public async Task Form_that_is_too_long_is_refused_in_words(string address, int length, string limit)
    {
        using var browser = new FormClient(host.Address);
        browser.Http.DefaultRequestHeaders.ExpectContinue = true;

        var page = await browser.PostAsync(address, ("user", new string('a', length)));

        Assert.Equal(413, page.Status);
        Assert.StartsWith("Size limit exceeded", page.Text, StringComparison.Ordinal);
        Assert.Contains($"A form can send at most {limit}", page.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/photos", "multipart/form-data; boundary=b", "no boundary")]
    [InlineData("/import", "multipart/form-data; boundary=b", "no boundary")]
    [InlineData("/photos", "multipart/form-data; boundary=b", CutFile)]
    [InlineData("/import", "multipart/form-data; boundary=b", CutFile)]
    [InlineData("/import", "multipart/form-data; boundary=LONG", "no boundary")]
    [InlineData("/sign-in", "application/x-www-form-urlencodedx", "user=a")]
    [InlineData("/sign-in", "application/x-www-form-urlencoded; charset=utf-7", "user=a")]
    public async Task Malformed_form_is_refused_in_words(string address, string type, string body)
    {
        using var browser = await host.SignInAsync(await host.NewPhoneAsync());
        using var content = new StringContent(body, MediaTypeHeaderValue.Parse(type.Replace("LONG", new string('b', 5_000), StringComparison.Ordinal)));

        var page = await browser.PostAsync(address, content);

        Assert.Equal(400, page.Status);
        Assert.StartsWith("Nothing was changed The form could not be processed", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Places_are_reached_by_keyboard_on_a_phone()
    {
        var person = await host.SignInAsync(await host.NewPhoneAsync(), chromium);
        await person.InspectAsync("empty");
        await person.Page.SetViewportSizeAsync(Screen.Phone.Width, Screen.Phone.Height);

        await person.ToggleAsync("More");
        await person.FollowAsync("Sign out");

        Assert.StartsWith("Sign in", await person.ReadAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Page_reconnects_after_growing_pauses_when_its_event_stream_gets_503_or_429()
    {
        var phone = await host.NewPhoneAsync();
        var person = await host.SignInAsync(phone, chromium);
        await person.GoAsync(new Uri(host.Address, "/settings"));
        var refusals = new Queue<int>([503, 429]);
        await person.Page.RouteAsync(
            "**/events?*", route => refusals.TryDequeue(out var status) ? route.FulfillAsync(new() { Status = status }) : route.ContinueAsync());

        // Records the pauses instead of waiting for them.
        await person.Page.AddInitScriptAsync(
            "{ const set = setTimeout; window.pauses = []; window.setTimeout = (run, ms) => { pauses.push(ms); return set(run, 0); }; }");
        await person.GoAsync(new Uri(host.Address, "/contacts"));
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));

        await person.Page.UntilAsync("document.querySelector('.news a').checkVisibility()");
        Assert.Collection(
            await person.Page.EvaluateAsync<double[]>("pauses"), first => Assert.InRange(first, 5_000, 10_000), next => Assert.InRange(next, 10_000, 20_000));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Page_offers_to_show_what_has_changed_but_not_once_something_is_typed()
    {
        const string IsOffered = "document.querySelector('.news a').checkVisibility()";
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var person = await host.SignInAsync(phone, chromium);
        await person.GoAsync(new Uri(host.Address, "/contacts"));
        Assert.False(await person.Page.EvaluateAsync<bool>(IsOffered));

        await phone.PutCardAsync("b.vcf", Samples.Card("b", "Bea Newcomer"));
        await person.Page.UntilAsync(IsOffered);

        Assert.DoesNotContain("Newcomer", await person.ReadAsync(), StringComparison.Ordinal);
        await person.InspectAsync("news");
        await person.FollowAsync("Show new changes");
        Assert.Contains("Newcomer", await person.ReadAsync(), StringComparison.Ordinal);
        await phone.PutCardAsync("c.vcf", Samples.Card("c"));
        await person.Page.UntilAsync(IsOffered);
        await person.TypeAsync("Name, number", "Bea");
        Assert.False(await person.Page.EvaluateAsync<bool>(IsOffered));
    }
}
