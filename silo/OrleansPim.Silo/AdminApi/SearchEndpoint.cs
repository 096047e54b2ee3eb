using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The search for subscribers, for the support desk.</summary>
internal static class SearchEndpoint
{
    public static void AddSearch(this IServiceCollection services)
    {
        services.AddSingleton(node => new ProfileSource(NewSettings(node), node.GetRequiredService<PimClient>()));
        services.AddSingleton<SubscriberIndex>();
        services.AddSingleton<SubscriberSearch>();
    }

    public static void MapSearch(this IEndpointRouteBuilder routes) => routes.MapGet("/search", FindAsync).Needs(OperatorRole.Support);

    private static async Task<Ok<SearchResult>> FindAsync(string? text, int? limit, SubscriberSearch search, CancellationToken cancellationToken) =>
        TypedResults.Ok(await search.FindAsync(text ?? string.Empty, limit ?? SearchResult.DefaultLimit, cancellationToken));

    // A gateway holds no ledgers, and has no settings for them. These write none.
    private static LedgerSettings NewSettings(IServiceProvider node)
    {
        var register = new RegisterOptions();
        node.GetRequiredService<IOptions<ReplicationOptions>>().Value.Apply(register);
        return new LedgerSettings(
            node.GetRequiredService<RegionSet>(), node.GetRequiredService<IIdSource>(), node.GetRequiredService<TimeProvider>(), register, new LedgerOptions(),
            WriterRelease: string.Empty, node.GetRequiredService<ILogger<ProfileSource>>());
    }
}
