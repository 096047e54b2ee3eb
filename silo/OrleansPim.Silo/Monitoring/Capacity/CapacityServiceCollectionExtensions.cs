using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Registers capacity monitoring.</summary>
internal static class CapacityServiceCollectionExtensions
{
    /// <summary>Silos monitor the regions, and the process with the vault monitors the vault.</summary>
    public static void AddCapacity(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Node.Role.HoldsLedgers())
            services.AddSingleton<SharedCensus>().AddPeriodicJob<CensusTaker>();
        else if (!settings.KeepsVault)
            return;
        services.AddSingleton<CapacityGauges>().AddPeriodicJob<CapacityWatch>();
    }
}
