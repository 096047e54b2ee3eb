using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Invitations;

/// <summary>The activations and the sweeper of one process.</summary>
internal sealed class InvitationSilo(InvitationCluster cluster, SimulatedProcess process)
{
    private readonly Activation?[] _current = new Activation?[InvitationCluster.Subscribers];
    private readonly List<Activation> _all = [];

    public SimulatedProcess Process => process;

    public SiloShard Shard { get; } = new(process.NewLedgerSettings(SubscriberBook.Options));

    public OutboxSweeper Sweeper { get; } = new(process.NewLedgerSettings(SubscriberBook.Options), id => RemoteSubscriber.Of(cluster, process, id, null));

    /// <summary>Whether no activation, present or former, runs a call or a delivery.</summary>
    public bool IsIdle => _all.TrueForAll(activation => activation.Calls == 0 && activation.Grain.Deliveries.IsCompleted);

    public async Task<T> CallAsync<T>(int subscriber, Func<SubscriberGrain, Task<T>> call)
    {
        if (_current[subscriber] is not { } activation)
            _all.Add(activation = _current[subscriber] = new Activation(cluster, process, subscriber));
        activation.Calls++;
        try
        {
            return await call(activation.Grain);
        }
        finally
        {
            activation.Calls--;
        }
    }

    /// <summary>Ends an activation that has no call, also during a delivery.</summary>
    public async Task DeactivateAsync(int subscriber)
    {
        if (_current[subscriber] is not { Calls: 0 } activation)
            return;
        _current[subscriber] = null;
        cluster.World.Reach(activation.Grain.Deliveries.IsCompleted ? "invitations: deactivated" : "invitations: deactivated during a delivery");
        await activation.Grain.OnDeactivateAsync(default, CancellationToken.None);
        await activation.Grain.DisposeAsync();
    }

    /// <summary>Sweeps once.</summary>
    /// <returns>Whether the whole index was read, and was empty.</returns>
    public async Task<bool> SweepAsync()
    {
        try
        {
            await Sweeper.SweepAsync(CancellationToken.None);
            return Sweeper.Pending == 0;
        }
        catch (ReplicationException)
        {
            return false;
        }
    }
}
