using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Reads the stored holds before their copy expires, on a busy silo without leases. Otherwise all its calls would wait for each read.</summary>
internal sealed class HoldPrefetch(HoldRegister holds, HeldLeases leases, MembershipWatch watch, TimeProvider time) : IPeriodicJob
{
    public TimeSpan Period => MembershipWatch.HoldLag / 2;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var lacksLeases = watch.HasLeases && !leases.HasRun;
        if (lacksLeases && leases.Calls.IsBusy)
            await holds.RenewCopyAsync(time.GetTimestamp(), cancellationToken);
    }
}
