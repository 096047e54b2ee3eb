using System.Net;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using MimeKit;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Branding;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Branding;

/// <summary>Goal: subscribers see the operator's brand everywhere, and never ours. Method: a whole gateway, a mail server and Chromium.</summary>
[Trait("Category", "Slow")]
public sealed partial class BrandedPortalTests(BrandedHost host, SharedChromium chromium) : IClassFixture<BrandedHost>, IClassFixture<SharedChromium>
{
    private static int _addresses;

    private GatewayHost Gateway => host.Account.Gateway;

    [Fact]
    public async Task Every_page_has_the_name_as_text_and_the_links_under_the_same_policy()
    {
        using var browser = await Gateway.SignInAsync(await Gateway.NewPhoneAsync());
        browser.Http.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        var routes = Gateway.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains("GET") == true)
            .Select(route => Parameter().Replace(route.RoutePattern.RawText!, "x"))
            .Where(path => path != "/events" && !path.StartsWith("/api/", StringComparison.Ordinal));
        var pages = new List<WebPage>();
        foreach (var path in routes)
            pages.Add(await browser.GetAsync(path));
        pages.RemoveAll(page => page.Headers.GetValueOrDefault("Content-Type")?.StartsWith("text/html", StringComparison.Ordinal) != true);

        Assert.InRange(pages.Count, 30, 1_000);
        Assert.Superset(new HashSet<int> { 200, 404, 410 }, pages.Select(page => page.Status).ToHashSet());
        Assert.All(pages, page =>
        {
            Assert.Contains($"– {BrandedHost.Name}</title>", WebUtility.HtmlDecode(page.Html), StringComparison.Ordinal);
            Assert.DoesNotContain("<b>Mobilfunk", page.Html, StringComparison.Ordinal);
            Assert.DoesNotContain(BrandOptions.DefaultName, page.Html, StringComparison.OrdinalIgnoreCase);
            Assert.Equal(BrandedHost.Support, page.Link("Help and support"));
            Assert.StartsWith("default-src 'none'; style-src 'self'; script-src 'self';", page.Headers["Content-Security-Policy"], StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Logo_needs_no_session_and_can_run_no_script()
    {
        using var browser = new FormClient(Gateway.Address);

        var logo = await browser.GetAsync(LogoAddress().Match((await browser.GetAsync("/sign-in")).Html).Value);

        Assert.Equal((BrandedHost.Logo, "image/svg+xml"), (logo.Html, logo.Headers["Content-Type"]));
        Assert.Contains("immutable", logo.Headers["Cache-Control"], StringComparison.Ordinal);
        Assert.Matches("^default-src 'none';.* sandbox$", logo.Headers["Content-Security-Policy"]);
        Assert.Equal(404, (await browser.GetAsync("/brand/other")).Status);
    }

    [Fact]
    public async Task Profile_root_folder_and_export_have_the_name_while_identifiers_and_realm_stay()
    {
        var phone = await Gateway.NewPhoneAsync();
        using var browser = new FormClient(Gateway.Address);
        var setup = await browser.PressAsync(await browser.GetAsync(await MakeLinkAsync(phone)), "Set up");

        var profile = XDocument.Parse((await browser.FollowAsync(setup, "Download profile")).Html).Descendants("key")
            .ToLookup(key => key.Value, key => key.ElementsAfterSelf().First().Value);

        Assert.All(["PayloadOrganization", "CalDAVAccountDescription", "CardDAVAccountDescription"], key => Assert.Equal([BrandedHost.Name], profile[key]));
        Assert.All(profile["PayloadIdentifier"], id => Assert.StartsWith("orleanspim.", id, StringComparison.Ordinal));
        var root = await phone.SendAsync("PROPFIND", "/dav/", (string?)null, ("Depth", "0"));
        Assert.Equal(BrandedHost.Name, root.Xml.Descendants(XName.Get("displayname", "DAV:")).Single().Value);
        var export = await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/export");
        Assert.Contains("mobilfunk-b-cloud-for-contacts-and-calendars-export.zip", export.Headers["Content-Disposition"], StringComparison.Ordinal);
        Assert.StartsWith("Basic realm=\"OrleansPim\"", (await phone.With("wrong").GetAsync("/dav/")).Headers["WWW-Authenticate"], StringComparison.Ordinal);
    }

    [Theory, InlineData("en"), InlineData("de"), InlineData("es")]
    public async Task Account_mail_and_invitation_are_signed_in_every_language(string language)
    {
        var (confirmation, invitation) = await SendMailsAsync(language);

        Assert.StartsWith($"{BrandedHost.Name}: ", confirmation.Subject, StringComparison.Ordinal);
        Assert.All([confirmation, invitation], mail => Assert.EndsWith(
            $"\n-- \n{BrandedHost.Name}\n+15550100", mail.TextBody!.ReplaceLineEndings("\n").TrimEnd(), StringComparison.Ordinal));
        Assert.Contains(WebUtility.HtmlEncode(BrandedHost.Name), invitation.HtmlBody, StringComparison.Ordinal);
        Assert.Contains($"color: {Palette.Light(Rgb.Parse("#fc0")!.Value).Main}", invitation.HtmlBody, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Branded_pages_are_accessible_on_a_phone_and_a_desktop()
    {
        var phone = await Gateway.NewPhoneAsync();
        var person = await Gateway.SignInAsync(phone, chromium);
        foreach (var (name, path) in new[] { ("today", "/"), ("agenda", "/agenda"), ("missing", "/contacts/contacts/none.vcf") })
        {
            await person.GoAsync(new Uri(Gateway.Address, path));
            await person.InspectAsync($"brand-{name}");
        }

        Assert.True(await person.Page.EvaluateAsync<bool>("document.querySelector('.brand img').naturalWidth > 0"));
        Assert.Equal("rgb(255, 204, 0)", await person.Page.EvaluateAsync<string>("getComputedStyle(document.body, '::before').backgroundColor"));
        var guest = new Person(await chromium.OpenAsync(Screen.Resizable));
        foreach (var (name, path) in new[] { ("sign-in", "/sign-in"), ("invitation", PathIn((await SendMailsAsync("en")).Invitation)) })
        {
            await guest.GoAsync(new Uri(Gateway.Address, path));
            await guest.InspectAsync($"brand-{name}");
        }

        await guest.GoAsync(new Uri(Gateway.Address, await MakeLinkAsync(phone)));
        await guest.FollowAsync("Set up");
        await guest.InspectAsync("brand-setup");
    }

    private static string PathIn(MimeMessage mail) =>
        new Uri(mail.TextBody!.Split('\n', StringSplitOptions.TrimEntries).Single(line => line.StartsWith("http", StringComparison.Ordinal))).PathAndQuery;

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"/brand/logo\?v=\w+")]
    private static partial Regex LogoAddress();

    private async Task<string> MakeLinkAsync(Phone phone) =>
        (await host.Account.Of(phone).Access.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, new DeviceId("phone")), CancellationToken.None)).Link!.Path;

    private async Task<(MimeMessage Confirmation, MimeMessage Invitation)> SendMailsAsync(string language)
    {
        var (phone, number) = (await Gateway.NewPhoneAsync(), Interlocked.Increment(ref _addresses));
        var profile = new SubscriberProfile { Name = "Ann Berg", Email = $"ann{number}@example.org" };
        var subscriber = host.Account.Of(phone);
        await subscriber.SetProfileAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, profile, CancellationToken.None);
        using var browser = await Gateway.SignInAsync(phone);
        var settings = await browser.GetAsync("/settings");
        await subscriber.SetProfileAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, profile with { Language = language }, CancellationToken.None);
        await browser.PressAsync(settings, "Send confirmation link");
        var confirmation = await host.Account.ReadMailToAsync(profile.Email);
        await browser.PressAsync(await browser.GetAsync($"{PathIn(confirmation)}?lang=en"), "Confirm address");

        var people = $"ORGANIZER:mailto:{profile.Email}\r\nATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:guest{number}@example.org\r\n";
        var start = FormattableString.Invariant($"{TimeProvider.System.GetUtcNow().AddDays(7):yyyyMMdd}T090000Z");
        (await phone.PutEventAsync($"{phone.Calendar}one.ics", Samples.Event("one", start, people))).EnsureSuccess();
        return (confirmation, await host.Account.ReadMailToAsync($"guest{number}@example.org"));
    }
}
