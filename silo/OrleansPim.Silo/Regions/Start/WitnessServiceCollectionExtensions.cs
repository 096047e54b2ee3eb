using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Adds what remembers apart from the regions how far subscribers were.</summary>
internal static class WitnessServiceCollectionExtensions
{
    public static void AddWitness(this IServiceCollection services, NodeOptions options)
    {
        services.AddSingleton(node => new AheadDevices(options, node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<AheadDevices>>()));
        if (options.Role == NodeRole.All)
            services.AddSingleton<ILedgerWitness>(node => new LedgerWitnessFile(NodeFiles.Witness(options), node.GetRequiredService<AheadDevices>()));
    }
}
