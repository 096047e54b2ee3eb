using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Adds what tells operators who else is there, and who is not.</summary>
internal static class ProcessServiceCollectionExtensions
{
    public static void AddProcessWatches(this IServiceCollection services, NodeRole role)
    {
        if (role is NodeRole.All or NodeRole.Silo or NodeRole.Gateway)
            services.AddHostedService<ProcessBeat>();
        if (role.HoldsLedgers())
            services.AddSingleton<UpgradeWatch>().AddHostedService(node => node.GetRequiredService<UpgradeWatch>());
        if (role is NodeRole.Silo)
            services.AddSingleton<GatewayWatch>().AddHostedService(node => node.GetRequiredService<GatewayWatch>());
        if (role is not (NodeRole.Silo or NodeRole.Gateway))
            return;
        services.AddSingleton<SiloWatch>();
        services.AddHostedService(node => node.GetRequiredService<SiloWatch>());
        services.AddSingleton<MassDeletionWatch>().AddHostedService(node => node.GetRequiredService<MassDeletionWatch>());
    }
}
