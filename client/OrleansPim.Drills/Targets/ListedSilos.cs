using System.Net;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansPim.Drills.Targets;

/// <summary>A static list of silos.</summary>
/// <remarks>A hung silo stays on the list and keeps getting calls, so the list is unsuitable for measuring recovery from a hang.</remarks>
/// <param name="silos">The silos' client endpoints; at least one.</param>
internal sealed class ListedSilos(IReadOnlyList<IPEndPoint> silos) : ISiloDirectory
{
    public string Place => string.Join(", ", silos);

    public void AddTo(IServiceCollection services)
    {
        // A static list needs no services.
    }

    public void Configure(IClientBuilder client) => client.UseStaticClustering([.. silos]);
}
