using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Runs an admin action (order) in the background after its request has returned. It runs one at a time, and keeps the last failure.</summary>
/// <typeparam name="TWork">The object that does the work and reports its progress.</typeparam>
/// <param name="stopping">Cancels the work when the process stops.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class BackgroundOrder<TWork>(CancellationToken stopping)
    where TWork : class
{
    private readonly Lock _gate = new();
    private TWork? _work;
    private volatile string? _failure;
    private Task _running = Task.CompletedTask;
    private Action? _stop;

    /// <summary>The latest work, if any; whether it is running; and the message of its last failure.</summary>
    public (TWork? Work, bool IsRunning, string? Failure) State
    {
        get
        {
            lock (_gate)
                return (_work, !_running.IsCompleted, _failure);
        }
    }

    /// <summary>Starts work, unless other work is running.</summary>
    /// <param name="make">Creates the work.</param>
    /// <param name="runAsync">Runs the work, in one or more calls of <see cref="TryAsync"/>.</param>
    /// <param name="broke">Reports an unexpected exception, because no caller awaits the work.</param>
    /// <returns>The work that is already running; <see langword="null"/> if the new work was started.</returns>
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

    /// <summary>Awaits one attempt of the work, and records its failure if regions were unavailable or replication failed.</summary>
    /// <param name="attempt">The running attempt.</param>
    /// <param name="brokeOff">Reports why it failed.</param>
    /// <param name="cancellationToken">Cancellation by this token is rethrown, and not recorded as a failed attempt.</param>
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

    // The caller holds the lock until this method first yields.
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
