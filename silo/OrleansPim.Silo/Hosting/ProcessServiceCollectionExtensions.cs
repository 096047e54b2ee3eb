using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Adds what tells operators who else is there, and who is not.</summary>
internal static class ProcessServiceCollectionExtensions
{
    public static void AddProcessWatches(this IServiceCollection services, NodeRole role)
    {
        if (role is NodeRole.All or NodeRole.Silo or NodeRole.Gateway)
            services.AddPeriodicJob<ProcessBeat>();
        if (role.HoldsLedgers())
            services.AddSingleton<KeyHolders>().AddSingleton<KeyRotation>().AddPeriodicJob<UpgradeWatch>();
        if (role is NodeRole.Silo)
            services.AddSingleton<RestartHistory>().AddPeriodicJob<GatewayWatch>();
        if (role is not (NodeRole.Silo or NodeRole.Gateway))
            return;
        services.AddPeriodicJob<SiloWatch>();
        services.AddPeriodicJob<MassDeletionWatch>();
    }
}
