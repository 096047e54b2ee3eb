using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Gateway.Outbound;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Registers secret links, birthdays and outside calendars.</summary>
internal static class FeedsServiceCollectionExtensions
{
    // Below warnings these write the path of each request, and that of a link is its secret.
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

        // In first place: an operator who names these very loggers gets them.
        services.PostConfigure<LoggerFilterOptions>(filters =>
        {
            foreach (var logger in LoggersOfPaths)
                filters.Rules.Insert(0, new LoggerFilterRule(null, logger, LogLevel.Warning, null));
        });
    }
}
