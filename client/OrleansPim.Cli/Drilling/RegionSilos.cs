using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Cli.Processes;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Cli.Drilling;

/// <summary>The silos of a local cluster as its own gateways find them: through its regions, so that one that is declared dead is called no more.</summary>
/// <param name="folder">The cluster's folder.</param>
/// <param name="locations">Its regions.</param>
internal sealed class RegionSilos(string folder, IReadOnlyList<ILocalRegion> locations) : ISiloDirectory
{
    /// <inheritdoc/>
    public string Place => $"the regions of {folder}";

    /// <inheritdoc/>
    public void AddTo(IServiceCollection services) => services.AddQuorumRegions(regions =>
    {
        // What a drill breaks, the cluster that is drilled has to repair.
        regions.MayRepair = false;
        foreach (var location in locations)
            regions.Add(location.Name, location.NewStore);
    });

    /// <inheritdoc/>
    public void Configure(IClientBuilder client) => client.UsePimGatewayList();
}
