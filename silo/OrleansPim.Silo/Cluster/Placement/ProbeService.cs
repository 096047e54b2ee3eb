using OrleansPim.Contracts.Silos;
using OrleansPim.Grains.Ledger;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Answers the probes of other silos and of clients.</summary>
internal sealed class ProbeService(
    HomeViews views, SiloAnswers answers, HeldLeases held, GrantedLeases granted, ILocalSiloDetails local, Orleans.Runtime.Silo silo,
    ILoggerFactory loggers) : GrainService(SiloProbes.IdOf(local.SiloAddress), silo, loggers), ISiloProbe
{
    /// <inheritdoc/>
    public Task<bool> ProbeAsync(SiloAddress asker, ulong view, TimeSpan lease) => Task.FromResult(granted.TryGrant(asker, view, lease, views.Current));

    /// <inheritdoc/>
    /// <remarks>The report is of the view that routes calls, so a call that the client repeats because of it reaches the new home.</remarks>
    public Task<SiloReport> ReportAsync(bool isBusy)
    {
        if (isBusy)
            held.Calls.Note();
        var silent = views.Current.Silent;
        return Task.FromResult(new SiloReport(local.SiloAddress, local.GatewayAddress, [.. views.Members.Except(silent)], [.. silent], answers.Interval));
    }
}
