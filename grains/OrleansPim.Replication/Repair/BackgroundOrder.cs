using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>An operator's order that goes on after it was answered: one at a time in a process, and it remembers why it failed.</summary>
/// <typeparam name="TWork">What does it, and knows how far it is.</typeparam>
/// <param name="stopping">Stops what runs, with the process.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class BackgroundOrder<TWork>(CancellationToken stopping)
    where TWork : class
{
    private readonly Lock _gate = new();
    private TWork? _work;
    private volatile string? _failure;
    private Task _running = Task.CompletedTask;
    private Action? _stop;

    /// <summary>The newest work, if there was any; whether it runs; and why it failed last, for people.</summary>
    public (TWork? Work, bool IsRunning, string? Failure) State
    {
        get
        {
            lock (_gate)
                return (_work, !_running.IsCompleted, _failure);
        }
    }

    /// <summary>Begins work, unless some runs.</summary>
    /// <param name="make">Makes it.</param>
    /// <param name="runAsync">Does it, in one or more calls of <see cref="TryAsync"/>.</param>
    /// <param name="broke">Reports a fault of ours: nobody awaits the work.</param>
    /// <returns>The work that runs instead; <see langword="null"/> if it was begun.</returns>
    public TWork? Begin(Func<TWork> make, Func<TWork, CancellationToken, Task> runAsync, Action<Exception> broke)
    {
        lock (_gate)
        {
            if (!_running.IsCompleted)
                return _work;
            _failure = null;
            _work = make();
            _running = RunAsync(_work, runAsync, broke);
            return null;
        }
    }

    /// <summary>Waits for one attempt of the work, which the regions may not suffice for.</summary>
    /// <param name="attempt">Under way.</param>
    /// <param name="brokeOff">Reports why it failed.</param>
    /// <param name="cancellationToken">Once this is cancelled, an attempt that ends for it has not failed.</param>
    /// <returns>Whether it succeeded.</returns>
    public async Task<bool> TryAsync(Task attempt, Action<string> brokeOff, CancellationToken cancellationToken)
    {
        try
        {
            await attempt;
            _failure = null;
            return true;
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            _failure = exception.Message;
            brokeOff(exception.Message);
            return false;
        }
    }

    /// <summary>Completes when nothing runs.</summary>
    public Task WaitAsync()
    {
        lock (_gate)
            return _running;
    }

    /// <summary>Stops the work, waits for its end, and forgets it.</summary>
    public async Task ForgetAsync()
    {
        lock (_gate)
            _stop?.Invoke();
        await WaitAsync();
        lock (_gate)
            _work = _running.IsCompleted ? null : _work;
    }

    // Begins under the lock.
    private async Task RunAsync(TWork work, Func<TWork, CancellationToken, Task> runAsync, Action<Exception> broke)
    {
        RegionTraffic.AttributeTo(TrafficCause.Repair);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _stop = stop.Cancel;
        try
        {
            await runAsync(work, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            _failure = "The operation was stopped.";
        }
        catch (Exception exception)
        {
            _failure = exception.Message;
            broke(exception);
        }
        finally
        {
            lock (_gate)
                _stop = null;
        }
    }
}
