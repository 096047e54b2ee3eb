using System.Net;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Identity;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>Goal: the desk opens to those whom the administration lets in, and to no other site. Method: forms over HTTP at a running node.</summary>
[Trait("Category", "Slow")]
public sealed class DeskDoorTests(DeskNode desk) : IClassFixture<DeskNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void Each_route_needs_the_role_support_and_each_form_but_the_two_of_the_door_is_an_order_that_counts()
    {
        var routes = desk.Get<AdministrationServer>().Endpoints.OfType<RouteEndpoint>().Where(route => route.RoutePattern.RawText!.StartsWith("/desk", StringComparison.Ordinal)).ToList();
        var forms = routes.Where(route => route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is not (null or ["GET"]));

        Assert.Equal(["/desk/_pages.css", "/desk/_sign-out"], NamesOf(routes.Where(route => route.Metadata.GetMetadata<NeededRole>()?.Role != OperatorRole.Support)));
        Assert.Equal(["/desk/", "/desk/_sign-out"], NamesOf(forms.Where(route => !IsCounted(route))));

        static bool IsCounted(RouteEndpoint route)
        {
            var visit = new DeskVisit(new DefaultHttpContext { Request = { QueryString = new QueryString("?first=1&last=2&deletions=1") } });
            return route.Metadata.GetMetadata<ActionRoute>() is not null
                && route.Metadata.GetMetadata<DeskOrder>()?.Describe(visit) is { Audit: AuditRule.LogAndNotify, HurtsMany: true };
        }

        static IEnumerable<string> NamesOf(IEnumerable<RouteEndpoint> some) => some.Select(route => route.RoutePattern.RawText!).Order(StringComparer.Ordinal);
    }

    [Fact]
    public async Task Stranger_signs_in_comes_to_the_page_that_was_asked_for_and_signs_out()
    {
        var customer = await desk.NewCustomerAsync("asked-for", "Nora Asked");
        using var browser = new FormClient(desk.Node.Administration);

        var door = await browser.GetAsync(customer.Page);
        var wrong = await browser.PressAsync(door, "Sign in", ("token", "pim-mistyped"));
        var inside = await browser.PressAsync(wrong, "Sign in", ("token", $" {await desk.NewTokenAsync()} "));
        var outside = await browser.PressAsync(inside, "End session");

        Assert.Equal((401, 401, 200, 401), (door.Status, wrong.Status, inside.Status, outside.Status));
        Assert.DoesNotContain("Nora", door.Html, StringComparison.Ordinal);
        Assert.StartsWith("Invalid token", wrong.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("pim-mistyped", wrong.Html, StringComparison.Ordinal);
        Assert.Contains("Nora Asked", inside.Text, StringComparison.Ordinal);
        Assert.Equal(401, (await browser.GetAsync(customer.Page)).Status);
        Assert.Equal(200, (await browser.GetAsync("/desk/_pages.css")).Status);
    }

    [Fact]
    public async Task Viewer_is_kept_out_and_that_is_noted_down()
    {
        using var browser = new FormClient(desk.Node.Administration);

        var answer = await browser.PostAsync("/desk", ("token", await desk.NewTokenAsync(OperatorRole.Viewer, "vera")));

        Assert.Equal((403, 401), (answer.Status, (await browser.GetAsync("/desk")).Status));
        Assert.Contains(
            (await desk.Get<AuditLog>().ReadAsync(page: null, Stop)).Entries,
            entry => entry.Read() is { By: "vera", What: "was refused POST /desk/: it needs the role support" });
    }

    [Fact]
    public async Task Spare_token_gives_no_order()
    {
        var customer = await desk.NewCustomerAsync("spared");
        using var browser = await desk.SignInAsync(await desk.Get<OperatorStore>().AddSpareAsync("envelope", "test", Stop));

        Assert.Equal(403, (await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign out Initial password", ("reason", "Lost"))).Status);
        Assert.True(await customer.IsLetInAsync());
    }

    [Fact]
    public async Task Cookie_hides_the_token_and_opens_the_desk_alone()
    {
        var token = await desk.NewTokenAsync();
        using var plain = new HttpClient(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false }) { BaseAddress = desk.Node.Administration };
        using var form = new FormUrlEncodedContent([new("token", token), new("next", "//elsewhere.example")]);
        using var answer = await plain.PostAsync("/desk", form, Stop);
        var cookie = Assert.Single(answer.Headers.GetValues("Set-Cookie"));
        plain.DefaultRequestHeaders.Add("Cookie", cookie.Split(';')[0]);

        Assert.StartsWith("/desk?", answer.Headers.Location!.OriginalString, StringComparison.Ordinal);
        Assert.EndsWith("; path=/desk; samesite=strict; httponly", cookie, StringComparison.Ordinal);
        Assert.DoesNotContain(token[4..], cookie, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await plain.GetAsync("/desk", Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await plain.GetAsync("/admin/subscribers", Stop)).StatusCode);
    }

    [Fact]
    public async Task Cookie_ends_with_its_token_and_the_order_that_came_too_late_is_given_by_signing_in()
    {
        var customer = await desk.NewCustomerAsync("too-late");
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "leaver"));
        var page = await browser.GetAsync(customer.Page);
        await desk.Get<OperatorStore>().RevokeAsync("leaver", Stop);

        var refused = await browser.PressAsync(page, "Sign out Initial password", ("reason", "She lost it"));
        Assert.Equal((401, true), (refused.Status, await customer.IsLetInAsync()));
        var done = await browser.PressAsync(refused, "Sign in and continue", ("token", await desk.NewTokenAsync(name: "successor")));

        Assert.StartsWith("Initial password signed out", done.Notice, StringComparison.Ordinal);
        Assert.True((await desk.ReadTrailAsync(customer.Id))[0] is { By: "successor", Why: "She lost it" });
    }

    [Fact]
    public void Cookie_works_for_one_shift_wherever_the_node_has_the_same_token()
    {
        var (clock, http) = (new TestClock(), new DefaultHttpContext());
        var (same, other) = (new DeskCookie(new BearerToken("of this cluster"), clock), new DeskCookie(new BearerToken("of another one"), clock));
        new DeskCookie(new BearerToken("of this cluster"), clock).Write(http, "petra's");
        http.Request.Headers.Cookie = http.Response.Headers.SetCookie.ToString().Split(';')[0];

        Assert.Equal(("petra's", null), (same.Read(http.Request), other.Read(http.Request)));
        clock.Advance(DeskCookie.Lifetime);
        Assert.Null(same.Read(http.Request));
    }

    [Fact]
    public async Task Browser_without_cookies_is_told_so()
    {
        using var browser = new FormClient(desk.Node.Administration, keepsCookies: false);

        Assert.StartsWith("Cookies are blocked", (await browser.PostAsync("/desk", ("token", await desk.NewTokenAsync()))).Notice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cross", "Sec-Fetch-Site", "cross-site")]
    [InlineData("same", "Sec-Fetch-Site", "same-site")]
    [InlineData("plain", "Origin", "http://elsewhere.example")]
    [InlineData("hidden", "Origin", "null")]
    public async Task Form_of_another_site_is_refused_and_not_offered_again(string id, string header, string value)
    {
        var customer = await desk.NewCustomerAsync($"site-{id}");
        using var browser = await desk.SignInAsync();
        var page = await browser.GetAsync(customer.Page);
        browser.Http.DefaultRequestHeaders.Add(header, value);

        var answer = await browser.PressAsync(page, "Sign out Initial password", ("reason", "Lost"));

        Assert.Equal((403, true), (answer.Status, await customer.IsLetInAsync()));
        Assert.DoesNotContain("<form", answer.Html, StringComparison.Ordinal);
        Assert.Equal(403, (await browser.PostAsync("/desk", ("token", desk.Node.Token))).Status);
    }

    [Fact]
    public async Task What_is_no_form_of_the_desk_gets_a_page_that_says_so()
    {
        var customer = await desk.NewCustomerAsync("odd-forms");
        using var browser = await desk.SignInAsync();
        var order = $"{customer.Page}/devices/phone/sign-out";

        WebPage[] answers =
        [
            await browser.PostAsync(order, new StringContent("{}")),
            await browser.PostAsync(order, ("request", "1"), ("reason", new string('x', 40_000))),
            await browser.PostAsync(order, ("reason", "Without an id")),
            await browser.PostAsync($"{customer.Page}/undo?first=9&last=2", ("request", "1"), ("reason", "Backwards")),
            await browser.GetAsync($"{customer.Page}/back?day=soon"),
            await browser.GetAsync(order),
            await browser.GetAsync("/desk/nobody"),
            await browser.GetAsync("/desk/No%20Id"),
        ];

        Assert.Equal([400, 400, 400, 400, 400, 404, 404, 404], answers.Select(answer => answer.Status));
        Assert.All(answers, answer => Assert.StartsWith("default-src 'none'", answer.Headers["Content-Security-Policy"], StringComparison.Ordinal));
        Assert.Empty(await desk.ReadTrailAsync(customer.Id));
    }

    [Fact]
    public async Task Company_sign_in_comes_as_the_header_of_a_proxy_and_needs_no_cookie()
    {
        Assert.SkipWhen(IdentityProvider.Program is null, IdentityProvider.Missing);
        var people = new Dictionary<string, object> { ["petra"] = new { preferred_username = "petra@company.example", roles = "support" } };
        await using var provider = await IdentityProvider.StartNewAsync(people, Stop);
        var issuer = provider.Address.GetLeftPart(UriPartial.Authority);
        await using var company = new DeskNode { MoreArguments = [$"--Pim:Admin:OpenId:Issuer={issuer}", "--Pim:Admin:OpenId:Audience=urn:orleanspim"] };
        await company.InitializeAsync();
        var customer = await company.NewCustomerAsync("proxied");
        using var browser = new FormClient(company.Node.Administration, keepsCookies: false);
        browser.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", await provider.SignInAsync("petra", "urn:orleanspim", Stop));

        var done = await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign out Initial password", ("reason", "Lost"));

        // A proxy adds its header to each request; this client drops it when it follows a redirect.
        Assert.StartsWith("Initial password signed out", (await browser.GetAsync(done.Address)).Notice, StringComparison.Ordinal);
        Assert.Equal("petra@company.example", (await company.ReadTrailAsync(customer.Id))[0].By);
    }
}
