using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Cli.Processes;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Cli.Drilling;

/// <summary>Discovers a local cluster's silos through its regions, as its gateways do, so that a silo that is declared dead gets no more calls.</summary>
/// <param name="folder">The cluster's folder.</param>
/// <param name="locations">Its regions.</param>
internal sealed class RegionSilos(string folder, IReadOnlyList<ILocalRegion> locations) : ISiloDirectory
{
    /// <inheritdoc/>
    public string Place => $"the regions of {folder}";

    /// <inheritdoc/>
    public void AddTo(IServiceCollection services) => services.AddQuorumRegions(regions =>
    {
        // The cluster under test must repair the drill's damage without this client's help.
        regions.MayRepair = false;
        foreach (var location in locations)
            regions.Add(location.Name, location.NewStore);
    });

    /// <inheritdoc/>
    public void Configure(IClientBuilder client) => client.UsePimGatewayList();
}
