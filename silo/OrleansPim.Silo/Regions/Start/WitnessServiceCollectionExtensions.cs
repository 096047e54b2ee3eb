using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Registers the rollback detection for ledgers, whose records are stored outside the regions.</summary>
internal static class WitnessServiceCollectionExtensions
{
    public static void AddWitness(this IServiceCollection services, NodeOptions options)
    {
        services.AddSingleton(node => new AheadDevices(options, node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<AheadDevices>>()));
        if (options.Role == NodeRole.All)
            services.AddSingleton<ILedgerWitness>(node => new LedgerWitnessFile(NodeFiles.Witness(options), node.GetRequiredService<AheadDevices>()));
    }
}
