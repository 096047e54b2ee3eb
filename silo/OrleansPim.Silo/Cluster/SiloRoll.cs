using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Clustering.Membership;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster;

/// <summary>Polls the silos for the list of active silos, for a gateway that cannot read the membership from the regions.</summary>
internal sealed class SiloRoll(
    IClusterClient client, NamedSilos silos, IHostApplicationLifetime lifetime, IOptions<PimMembershipOptions> membership, TimeProvider time) : IPeriodicJob
{
    /// <summary>How long one silo may take; another one is asked the next time.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private long _turn;

    public TimeSpan Period => membership.Value.GatewayListRefresh;

    public int FailureEvent => 5012;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Until the start has finished, no silo is connected.
        if (!lifetime.ApplicationStarted.IsCancellationRequested)
            return;

        // Orleans keeps calls to one grain on one silo; with another key each time, one that hangs is not asked twice in a row.
        var answer = client.GetGrain<IManagementGrain>(_turn++).GetDetailedHosts(onlyActive: true, cancellationToken);
        var hosts = await answer.WaitOrAbandonAsync(Patience, time, cancellationToken);
        silos.Learn(hosts.Where(host => host.ProxyPort > 0).Select(host => new IPEndPoint(host.SiloAddress.Endpoint.Address, host.ProxyPort)));
    }

    // The gateway continues with the silos that it knows.
    public bool IsExpected(Exception failure) => true;
}
