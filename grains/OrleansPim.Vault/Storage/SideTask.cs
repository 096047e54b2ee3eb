using OrleansPim.Replication;

namespace OrleansPim.Vault.Storage;

/// <summary>Work on the vault that its caller waits for only briefly. After that it continues beside the backups, on the caller's scheduler.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class SideTask<T>(TimeProvider time) : IAsyncDisposable
    where T : class
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    private (Task<T> Task, CancellationTokenSource Stop)? _running;

    /// <summary>Whether work has started whose result was not taken yet.</summary>
    public bool IsStarted => _running is not null;

    /// <summary>Ends all waits without an exception, and lets the work continue.</summary>
    public CancellationToken Pause { get; set; }

    /// <summary>Starts the work unless an earlier call has, and waits for it.</summary>
    /// <param name="work">The work. Its exception is thrown by the call that would have returned its result.</param>
    /// <param name="patience">How long to wait; may be <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <param name="cancellationToken">Stops the wait and the work.</param>
    /// <returns><see langword="null"/> if the work continues.</returns>
    public async Task<T?> AdvanceAsync(Func<CancellationToken, Task<T>> work, TimeSpan patience, CancellationToken cancellationToken)
    {
        if (_running is null)
        {
            var source = new CancellationTokenSource();
            _running = (work(source.Token), source);
        }

        var (task, stop) = _running.Value;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(Pause, cancellationToken);
        await ((Task)task).WaitAsync(patience, time, waiting.Token).ConfigureAwait(Quietly);
        if (!task.IsCompleted && cancellationToken.IsCancellationRequested)
        {
            await DisposeAsync();
            throw new OperationCanceledException(cancellationToken);
        }

        if (!task.IsCompleted)
            return null;
        _running = null;
        stop.Dispose();
        return await task;
    }

    /// <summary>Stops the work, and discards its result or failure. The next <see cref="AdvanceAsync"/> starts it again.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_running is not var (task, stop))
            return;
        _running = null;
        stop.CancelHere();
        await ((Task)task).ConfigureAwait(Quietly);
        stop.Dispose();
        if (!task.IsCompletedSuccessfully)
            return;
        var result = await task;
        if (result is IAsyncDisposable discarded)
            await discarded.DisposeAsync();
    }
}
