using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Hosting;

/// <summary>Notifies the membership watch of other silos' status changes, starting before this silo serves requests.</summary>
/// <remarks>A joining silo is notified of the existing silos. A lone silo has no competing writer, and need not ask a quorum.</remarks>
internal sealed class MembershipSubscription(ISiloStatusOracle silos, ILocalSiloDetails self, MembershipWatch watch)
    : ILifecycleParticipant<ISiloLifecycle>, ISiloStatusListener
{
    // The silos that are stopping in order. Orleans sends one notification at a time.
    private readonly HashSet<SiloAddress> _leaving = [];

    /// <inheritdoc/>
    public void SiloStatusChangeNotification(SiloAddress updatedSilo, SiloStatus status)
    {
        if (status is SiloStatus.ShuttingDown or SiloStatus.Stopping)
            _leaving.Add(updatedSilo);
        var isEvicted = status == SiloStatus.Dead && !_leaving.Remove(updatedSilo);

        // A joining silo may serve before this one hears that it is active, and an evicted one until it reads the table.
        var isCovered = watch.HasLeases && status != SiloStatus.Joining && !isEvicted;
        if (!isCovered && !updatedSilo.Equals(self.SiloAddress))
            watch.Notice();
    }

    /// <inheritdoc/>
    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(MembershipSubscription),
        ServiceLifecycleStage.RuntimeServices,
        _ =>
        {
            silos.SubscribeToSiloStatusEvents(this);
            return Task.CompletedTask;
        });
}
