using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Adds the report of this process, and the jobs that watch the other processes of the cluster.</summary>
internal static class ProcessServiceCollectionExtensions
{
    public static void AddProcessWatches(this IServiceCollection services, NodeSettings settings)
    {
        var role = settings.Node.Role;
        services.AddProcessReport(settings);
        if (role.HoldsLedgers())
            services.AddSingleton<KeyHolders>().AddSingleton<KeyRotation>().AddPeriodicJob<UpgradeWatch>();
        if (role is NodeRole.Silo)
            services.AddSingleton<RestartHistory>().AddPeriodicJob<GatewayWatch>();
        if (role is NodeRole.Silo or NodeRole.Gateway)
            services.AddPeriodicJob<SiloWatch>();
    }
}
