using System.Net.Mime;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Net.Http.Headers;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.StatusPage;

/// <summary>The routes of the status page and the runbooks. They need no token, because they show no subscriber data.</summary>
internal static class StatusEndpoints
{
    private const string Html = MediaTypeNames.Text.Html + "; charset=utf-8";

    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Maps the page, its findings as JSON, and the runbooks that it leads to.</summary>
    /// <param name="routes">The route builder.</param>
    /// <param name="read">Returns the node's current state.</param>
    /// <param name="hasDesk">Whether the same server has the support desk.</param>
    public static void MapStatusPage(this IEndpointRouteBuilder routes, Func<StatusView> read, bool hasDesk)
    {
        routes.MapMethods("/", Methods, (HttpContext http) => Page(http, StatusDocument.Of(read(), hasDesk)));
        routes.MapGet(VaultContact.FindingsRoute, () => TypedResults.Ok(Adviser.Judge(read())));

        // Alerts link to NAME.md, so that their base URL can be a node or a copy of the repository.
        routes.MapMethods("/runbooks/{name}", Methods, Results<ContentHttpResult, NotFound> (string name, HttpContext http) =>
            Runbook.All.GetValueOrDefault(name.EndsWith(".md", StringComparison.Ordinal) ? name[..^3] : name) is { } runbook
                ? Page(http, Whole(runbook))
                : TypedResults.NotFound());
    }

    private static Markup Whole(Runbook runbook) => PageShell.Of(
        $"{runbook.Name} - OrleansPim",
        Markup.Of($"""
            <header class="masthead">{PageShell.Brand("OrleansPim")}<a href="/">Node status</a></header>
            <main id="content" class="runbook">{RunbookMarkup.Of(runbook)}</main>
            """));

    private static ContentHttpResult Page(HttpContext http, Markup page)
    {
        var headers = http.Response.Headers;
        headers[HeaderNames.ContentSecurityPolicy] = PageShell.ContentSecurityPolicy;
        headers[HeaderNames.XContentTypeOptions] = "nosniff";
        headers[HeaderNames.CacheControl] = "no-store";
        headers["Referrer-Policy"] = "no-referrer";
        return TypedResults.Content(page.Text, Html);
    }
}
