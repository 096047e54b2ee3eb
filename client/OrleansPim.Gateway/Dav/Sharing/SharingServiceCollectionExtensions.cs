using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>Registers the gateway's services for sharing.</summary>
internal static class SharingServiceCollectionExtensions
{
    public static void AddSharing(this IServiceCollection services)
    {
        services.AddSingleton<ICollectionProvider, LinkProvider>();
        services.AddSingleton<IDavMethod, ShareMethod>();
        services.TryAddSingleton<ShareResources>();
        services.TryAddSingleton<SplitSeries>();
    }
}
