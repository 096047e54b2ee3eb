using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Membership;

namespace OrleansPim.Silo.Cluster;

/// <summary>Asks silos, again and again, which silos take calls, for a gateway that cannot read it in the regions.</summary>
internal sealed partial class SiloRoll(
    IClusterClient client, NamedSilos silos, IHostApplicationLifetime lifetime, IOptions<PimMembershipOptions> membership, TimeProvider time, ILogger<SiloRoll> logger)
    : BackgroundService
{
    /// <summary>How long one silo may take; another one is asked the next time.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private long _turn;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(membership.Value.GatewayListRefresh, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // Before, no silo is connected, and a question would wait for an answer that nobody gives.
            if (lifetime.ApplicationStarted.IsCancellationRequested)
                await AskAsync(stoppingToken);
        }
    }

    private async Task AskAsync(CancellationToken cancellationToken)
    {
        // Orleans keeps calls to one grain on one silo; with another key each time, one that hangs is not asked twice in a row.
        var answer = client.GetGrain<IManagementGrain>(_turn++).GetDetailedHosts(onlyActive: true, cancellationToken);
        try
        {
            var hosts = await answer.WaitAsync(Patience, time, cancellationToken);
            silos.Learn(hosts.Where(host => host.ProxyPort > 0).Select(host => new IPEndPoint(host.SiloAddress.Endpoint.Address, host.ProxyPort)));
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever it is, the gateway goes on with the silos that it knows; whoever calls one in vain says so.
            answer.Ignore();
            LogNoAnswer(exception.Message);
        }
    }

    [LoggerMessage(5012, LogLevel.Debug, "A silo did not return the list of active silos; trying another silo. {Reason}")]
    private partial void LogNoAnswer(string reason);
}
