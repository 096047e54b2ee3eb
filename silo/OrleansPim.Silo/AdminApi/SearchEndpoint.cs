using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The search for subscribers, for the support desk.</summary>
internal static class SearchEndpoint
{
    public static void MapSearch(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/search", FindAsync).Needs(OperatorRole.Support);
        routes.MapGet("/search/progress", static (SubscriberSearch search) => TypedResults.Ok(search.Progress)).Needs(OperatorRole.Support);
    }

    private static async Task<Ok<SearchResult>> FindAsync(string? text, int? limit, SubscriberSearch search, CancellationToken cancellationToken) =>
        TypedResults.Ok(await search.FindAsync(text ?? string.Empty, limit ?? SearchResult.DefaultLimit, cancellationToken));
}
