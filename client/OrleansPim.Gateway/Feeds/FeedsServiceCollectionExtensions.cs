using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Gateway.Requests;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Registers the services for secret calendar URLs, birthday calendars and external calendars.</summary>
internal static class FeedsServiceCollectionExtensions
{
    // Below the level Warning, these loggers write the path of each request, which would leak secret calendar URLs.
    private static readonly string[] LoggersOfPaths = ["Microsoft.AspNetCore.Hosting.Diagnostics", "Microsoft.AspNetCore.Routing"];

    public static void AddFeeds(this IServiceCollection services)
    {
        services.TryAddSingleton<OutboundGuard>();
        services.TryAddSingleton(provider =>
            new FeedMemory(FeedMemory.CapacityFor(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes), provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton<FeedLimit>();
        services.TryAddSingleton<FeedFetcher>();
        services.TryAddSingleton<OutsideCalendars>();
        services.TryAddSingleton<FeedProbe>();
        services.TryAddSingleton<BirthdayCalendars>();
        services.TryAddSingleton<LinkEndpoint>();
        services.AddSingleton<ICollectionProvider, FeedProvider>();

        // The rules are inserted first, so that an operator's rule for exactly these loggers overrides them.
        services.PostConfigure<LoggerFilterOptions>(filters =>
        {
            foreach (var logger in LoggersOfPaths)
                filters.Rules.Insert(0, new LoggerFilterRule(null, logger, LogLevel.Warning, null));
        });
    }
}
