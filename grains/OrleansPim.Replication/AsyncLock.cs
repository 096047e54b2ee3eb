namespace OrleansPim.Replication;

/// <summary>An asynchronous lock that serves callers in arrival order.</summary>
/// <remarks>
/// Thread-safe. A waiter resumes directly on its own scheduler. A <see cref="SemaphoreSlim"/> would wake it on the thread pool first, which a single-threaded
/// simulation cannot reproduce.
/// </remarks>
internal sealed class AsyncLock
{
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private bool _isTaken;

    /// <summary>Acquires the lock; <see cref="Release"/> releases it.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled; the lock was not acquired.</exception>
    public ValueTask TakeAsync(CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled(cancellationToken);
        TaskCompletionSource mine;
        lock (_waiting)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return ValueTask.CompletedTask;
            }

            mine = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(mine);
        }

        return WaitAsync(mine, cancellationToken);
    }

    /// <summary>Releases the lock, and passes it to the next waiter that has not cancelled.</summary>
    public void Release()
    {
        lock (_waiting)
        {
            while (_waiting.TryDequeue(out var next))
            {
                if (next.TrySetResult())
                    return;
            }

            _isTaken = false;
        }
    }

    private static async ValueTask WaitAsync(TaskCompletionSource mine, CancellationToken cancellationToken)
    {
        using var stop = cancellationToken.UnsafeRegister(
            static (waiting, token) => ((TaskCompletionSource)waiting!).TrySetCanceled(token), mine);
        await mine.Task;
    }
}
