using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Registers this silo's subscribers in Orleans' directory again after each change of the members, while a silo of version 0.6.0 is one.</summary>
/// <remarks>
/// An activation has no entry if it is older than that silo, or if the silo with its entry has left. Orleans repairs that only for grains without a custom
/// directory. An activation that finds another one registered ends, with its long polls.
/// </remarks>
internal sealed class DirectoryRefresh(LocalSubscribers subscribers, HomeViews views, HomeDirectory directory) : IPeriodicJob
{
    private const int BatchSize = 64;

    private HashSet<SiloAddress> _seen = [];
    private bool _isDue;

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // It waits for a run without a change, so that all silos agree on the owners of the entries. A failed run is repeated.
        HashSet<SiloAddress> members = views.HasOlderMember ? [.. views.Members] : [];
        if (!members.SetEquals(_seen))
        {
            _seen = members;
            _isDue = members.Count > 0;
            return;
        }

        if (!_isDue)
            return;
        foreach (var batch in subscribers.All.Chunk(BatchSize))
            await Task.WhenAll(batch.Select(RegisterAsync)).WaitAsync(cancellationToken);
        _isDue = false;
    }

    public bool IsExpected(Exception failure) => failure is OrleansException or TimeoutException;

    private async Task RegisterAsync(IGrainContext activation)
    {
        var registered = await directory.Register(activation.Address);
        if (registered is null || registered.Matches(activation.Address))
            return;
        if (activation.GrainInstance is SubscriberGrain grain)
            activation.Scheduler.QueueAction(() => grain.Move(isUrgent: true, isRegistered: false));
        else
            activation.Deactivate(new DeactivationReason(DeactivationReasonCode.DuplicateActivation, "Another activation is registered."));
    }
}
