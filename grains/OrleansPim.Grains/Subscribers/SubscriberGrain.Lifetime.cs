using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;

namespace OrleansPim.Grains.Subscribers;

// What surrounds every call, and how an activation is kept, evicted, migrated and ended.
internal sealed partial class SubscriberGrain
{
    private int _calls;

    /// <inheritdoc/>
    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var wasHeld = _ledger.Hold is not null;
        _calls++;
        try
        {
            await context.Invoke();
        }
        catch (ReplicationException exception)
        {
            if (exception is CorruptReplicasException)
                _ledger.Settings.Regions.Violations.Add(IntegrityViolation.Ledger);
            throw ReplicationErrors.ToPim(exception);
        }
        finally
        {
            _calls--;
            _ledger.Residency?.Touch();

            // What this activation knows of a loss is known nowhere else, and has to be there when an operator asks.
            if (_ledger.Hold is { IsProven: true })
                DelayDeactivation(Hold.Memory);
            else if (wasHeld)
                DelayDeactivation(TimeSpan.Zero);
        }
    }

    /// <summary>Drops the ledger from memory, and ends the activation too if no call waits for a change.</summary>
    /// <returns>Whether the activation ends.</returns>
    internal async Task<bool> EvictAsync()
    {
        if (!await _ledger.TryUnloadAsync(() => _calls > _wait.Waiting, FlushTimeout))
            return false;
        _history.Forget();
        if (_calls > 0)
            return false;

        // A simulation has no runtime.
        if (GrainContext is not null)
            DeactivateOnIdle();
        return true;
    }

    /// <inheritdoc/>
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _offload.End();
        _restores.End();
        return _ledger.FinishAsync(FlushTimeout);
    }

    /// <inheritdoc/>
    public void OnDehydrate(IDehydrationContext dehydrationContext) => CarriedSighting.Write(dehydrationContext, _ledger.Seen);

    /// <inheritdoc/>
    public void OnRehydrate(IRehydrationContext rehydrationContext)
    {
        if (CarriedSighting.Read(rehydrationContext) is { } seen)
            _ledger.Carry(seen);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _restores.Dispose();
        return _ledger.DisposeAsync();
    }

    // Whoever goes through everybody does not want everybody in memory. A simulation has no runtime that could be told so.
    private async Task<T> InPassingAsync<T>(Func<Task<T>> call)
    {
        var isInUse = _ledger.IsOpen || _ledger.Hold is not null;
        try
        {
            return await call();
        }
        finally
        {
            if (!isInUse && _ledger.Hold is not { IsProven: true } && GrainContext is not null)
                DeactivateOnIdle();
        }
    }
}
