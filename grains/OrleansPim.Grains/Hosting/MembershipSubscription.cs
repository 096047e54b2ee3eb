using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Hosting;

/// <summary>Notifies the membership watch of other silos' status changes, starting before this silo serves requests.</summary>
/// <remarks>A joining silo is notified of the existing silos. A lone silo has no competing writer, and need not ask a quorum.</remarks>
internal sealed class MembershipSubscription(ISiloStatusOracle silos, ILocalSiloDetails self, MembershipWatch watch)
    : ILifecycleParticipant<ISiloLifecycle>, ISiloStatusListener
{
    /// <inheritdoc/>
    public void SiloStatusChangeNotification(SiloAddress updatedSilo, SiloStatus status)
    {
        if (!updatedSilo.Equals(self.SiloAddress))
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
