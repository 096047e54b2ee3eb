using Microsoft.Extensions.Options;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Faults;

/// <summary>Registers the fault injection services for drills.</summary>
internal static class FaultServiceCollectionExtensions
{
    /// <summary>Registers the node's clock: the plain system clock unless fault injection is enabled.</summary>
    public static void AddClock(this IServiceCollection services)
    {
        services.AddSingleton<ShiftedClock>();
        services.AddSingleton(node => node.GetRequiredService<IOptions<FaultOptions>>().Value.Allowed
            ? node.GetRequiredService<ShiftedClock>() : TimeProvider.System);
    }

    public static void AddFaults(this IServiceCollection services)
    {
        services.AddSingleton<FaultInjector>();
        services.AddHostedService(node => node.GetRequiredService<FaultInjector>());
        services.AddSingleton<ClockFault>();
        services.AddHostedService(node => node.GetRequiredService<ClockFault>());
        services.AddSingleton<PartitionFault>();
        services.AddSingleton<DrillNotice>();
    }

    /// <summary>Passes on the services that the admin API needs.</summary>
    public static void ShareFaults(this SharedServices shared) =>
        shared.Share<FaultInjector>().Share<ClockFault>().Share<PartitionFault>().Share<DrillNotice>();
}
