using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Adds what tells of room and growth.</summary>
internal static class CapacityServiceCollectionExtensions
{
    /// <summary>Silos tell of the regions, and whoever keeps the vault of that.</summary>
    public static void AddCapacity(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Node.Role.HoldsLedgers())
            services.AddSingleton<SharedCensus>().AddPeriodicJob<CensusTaker>();
        else if (!settings.KeepsVault)
            return;
        services.AddSingleton<CapacityGauges>().AddPeriodicJob<CapacityWatch>();
    }
}
