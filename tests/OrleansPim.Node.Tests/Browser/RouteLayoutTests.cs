using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Playwright;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Photos;
using OrleansPim.Tests.Portal.Items;
using OrleansPim.Tests.Silo.Desk;

namespace OrleansPim.Tests.Browser;

/// <summary>
/// Goal: every page of the portal and the desk shows its heading at once, and its main button takes a click or a tap.
/// Method: Chromium opens an example of each route of a real node, on a desktop and on a phone.
/// </summary>
[Collection(BrowserNodeCollection.Name)]
public sealed class RouteLayoutTests(DeskNode desk, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private static readonly PageCase[] SignedOut =
    [
        new("/sign-in"),
        new("/sign-in/mail"),
        new("/recover"),
        new("/desk/", Status: 401),

        // FirstVisitTests inspects these two pages with valid links.
        new("/sign-in/link/{token}", "/sign-in/link/expired", Status: 410),
        new("/settings/confirm/{token}", "/settings/confirm/expired", Status: 410),

        // This node has no identity provider. ProviderJourneyTests inspects these pages with one.
        new("/sign-in/provider", Status: 404),
        new("/sign-in/provider/callback", Status: 404),
        new("/sign-out/provider", Status: 404),

        // InvitationJourneyTests inspects this page with a valid link.
        new("/invitation/{token}", "/invitation/unknown", Status: 404),
    ];

    private static readonly PageCase[] SignedIn =
    [
        new("/"),
        new("/add/{token}"),
        new("/agenda"),
        new("/agenda", "/agenda?view=month"),
        new("/agenda/new"),
        new("/agenda/search", "/agenda/search?q=dentist"),
        new("/agenda/{collection}/{item}", "/agenda/calendar/dentist.ics"),
        new("/agenda/{collection}/{item}/edit", "/agenda/calendar/dentist.ics/edit"),
        new("/collections"),
        new("/collections/{kind}/{name}", "/collections/calendar/calendar"),
        new("/contacts"),
        new("/contacts/group", "/contacts/group?group=contacts%2FChoir"),
        new("/contacts/groups"),
        new("/contacts/new"),
        new("/contacts/same"),
        new("/contacts/{collection}/{item}", "/contacts/contacts/copy-0.vcf"),
        new("/contacts/{collection}/{item}/edit", "/contacts/contacts/copy-0.vcf/edit"),
        new("/devices"),
        new("/devices/add"),
        new("/devices/secure"),
        new("/devices/secured"),
        new("/devices/add/{token}"),

        // AppSignInTests inspects this page with a valid request.
        new("/devices/app/{request}", "/devices/app/expired", Status: 410),
        new("/feeds"),
        new("/history"),
        new("/history/before/{entry}"),
        new("/history/changes/{span}", "/history/changes/{entry}-{entry}-phone"),
        new("/history/deleted"),
        new("/import"),
        new("/import/preview", "/import/preview{file}"),
        new("/invitations"),
        new("/photos/{**folder}", "/photos"),
        new("/photos/{**folder}", "/photos?view=albums"),
        new("/photos/{**folder}", "/photos?photo=lake.jpg"),
        new("/settings"),
        new("/settings/addresses/confirm/{code}", "/settings/addresses/confirm/0123"),
        new("/shares"),
        new("/tasks"),
        new("/tasks/{collection}/{item}", "/tasks/tasks/fee.ics"),
        new("/desk/"),
        new("/desk/{id}"),
        new("/desk/{id}/back"),
        new("/desk/{id}/before/{entry}", "/desk/{id}/before/{entry}?last={entry}"),
        new("/desk/{id}/doubles"),
        new("/desk/{id}/profile"),
        new("/desk/{id}/security"),
        new("/desk/{id}/zones"),
        new("/desk/{**path}", "/desk/{id}/no/such/page", Status: 404),
    ];

    // Protocols, files, event streams and redirects.
    private static readonly string[] NotPages =
    [
        "/.well-known/caldav", "/.well-known/carddav", "/dav/{**path}", "/principals/{**path}", "/feed/{**path}", "/collections/{kind}/{name}/export",
        "/pages.css", "/desk/_pages.css", "/news.js", "/pim.mobileconfig", "/photo/{**path}", "/contacts/{collection}/{item}/portrait", "/settings/export",
        "/events", "/account", "/signed-in", "/scripts/{name}", "/agenda.css", "/import/progress", "/brand/{name}",
        "/remote.php/{**path}", "/status.php", "/index.php/204", "/ocs/{version}/cloud/capabilities", "/ocs/{version}/cloud/user",
        "/index.php/core/preview", "/index.php/core/preview.png",
    ];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_route_of_the_portal_and_the_desk_has_a_case()
    {
        var routes = GetRoutes(desk.Get<EndpointDataSource>().Endpoints).Where(route => !route.StartsWith("/api/", StringComparison.Ordinal))
            .Concat(GetRoutes(desk.Get<AdministrationServer>().Endpoints).Where(IsOfDesk)).ToList();
        var known = SignedOut.Concat(SignedIn).Select(page => page.Route).Concat(NotPages).ToList();

        Assert.Empty(routes.Except(known).Select(route => $"Add a case for {route}").Concat(known.Except(routes).Select(route => $"{route} is gone")));
    }

    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task Heading_is_in_the_first_viewport_and_the_main_button_is_clickable_on_every_page(int width)
    {
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await CheckAsync(user, SignedOut, values: []);

        await CheckAsync(user, SignedIn, await SignInToFilledAccountAsync(user, $"nora-{width}"));
    }

    private static IEnumerable<string> GetRoutes(IEnumerable<Endpoint> endpoints) => endpoints.OfType<RouteEndpoint>()
        .Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(HttpMethods.Get) != false)
        .Select(endpoint => endpoint.RoutePattern.RawText!);

    private static bool IsOfDesk(string route) => route.StartsWith("/desk/", StringComparison.Ordinal);

    // On a page without a primary button, the first control of the content takes its place, or else the first link of the header.
    private static async Task<ILocator> FindMainButtonAsync(IPage page)
    {
        foreach (var selector in (string[])["main .primary:visible", "main :is(button, summary, a):visible", ".nav a:visible", ".brand"])
        {
            if (await page.Locator(selector).CountAsync() > 0)
                return page.Locator(selector).First;
        }

        throw new InvalidOperationException($"{page.Url} has nothing to click.");
    }

    private async Task CheckAsync(PointerUser user, PageCase[] pages, (string Name, string Value)[] values)
    {
        var withoutHeading = new List<string>();
        foreach (var page in pages)
        {
            var path = values.Aggregate(page.Example ?? page.Route, (text, value) => text.Replace(value.Name, value.Value, StringComparison.Ordinal));
            var address = new Uri(IsOfDesk(page.Route) ? desk.Node.Administration : desk.Node.Gateway, path);
            TestContext.Current.TestOutputHelper!.WriteLine(page.Route);
            var response = await user.GoAsync(address);
            Assert.Equal((address.AbsoluteUri, page.Status), (response!.Url, response.Status));
            if (await user.Page.ShowsHeadingAsync())
                await user.PointAsync(await FindMainButtonAsync(user.Page), isTrial: true);
            else
                withoutHeading.Add(page.Route);
        }

        Assert.True(withoutHeading.Count == 0, $"The heading is not in the first viewport of: {string.Join(", ", withoutHeading)}");
    }

    /// <summary>Creates an account with something on every page, and signs in at the portal and the desk.</summary>
    /// <returns>The values of the placeholders in the cases.</returns>
    private async Task<(string Name, string Value)[]> SignInToFilledAccountAsync(PointerUser user, string id)
    {
        var customer = await desk.NewCustomerAsync(id, "Nora Lindgren");
        var phone = new Phone(desk.Node.Gateway, customer.Subscriber.Id, customer.Password);
        await customer.AddContactsAsync(3);
        await customer.AddContactsAsync(3, "copy");
        await phone.PutCardAsync("member.vcf", Owner.Card("member", "FN:Erik Sand", "CATEGORIES:Choir"));
        await customer.AddEventAsync("dentist", Owner.Zone);
        await phone.PutEventAsync($"{phone.Tasks}fee.ics", Owner.Calendar("VTODO", "fee", "SUMMARY:Pay the fee"));
        await phone.SendAsync("PUT", $"{phone.Photos}lake.jpg", new ByteArrayContent(Pictures.Landscape(0xFF9CC8E0u, 0xFF2F6F73u)));
        await customer.DeleteContactsAsync(1);
        var deletion = (await customer.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;

        await user.GoAsync(new Uri(desk.Node.Administration, "/desk"));
        await user.TypeAsync("Your token", await desk.NewTokenAsync());
        await user.PressAsync("Sign in");
        await user.GoAsync(new Uri(desk.Node.Gateway, "/devices/add"));
        await user.SignInAsync(id, customer.Password);
        await user.PressAsync("Show QR code");
        var token = new Uri(user.Page.Url).Segments[^1];
        await user.NavigateAsync("Import");
        await user.ChooseFileAsync("Select a file", "contacts.vcf", Owner.MixedImport);
        await user.PressAsync("Preview");
        return [("{id}", id), ("{entry}", $"{deletion}"), ("{token}", token), ("{file}", new Uri(user.Page.Url).Query)];
    }

    /// <param name="Route">The pattern of the endpoint.</param>
    /// <param name="Example">The address to open, if it is not the pattern with its placeholders filled in.</param>
    /// <param name="Status">The expected HTTP status.</param>
    private sealed record PageCase(string Route, string? Example = null, int Status = 200);
}
