namespace OrleansPim.Replication;

/// <summary>Keeps code that is not thread-safe on one scheduler, such as a grain's.</summary>
internal static class OneScheduler
{
    /// <summary>Rejects a call that could run in parallel with others.</summary>
    /// <exception cref="InvalidOperationException">The caller runs on the thread pool.</exception>
    public static void Demand()
    {
        // A simulation uses a synchronization context instead of a scheduler.
        if (TaskScheduler.Current == TaskScheduler.Default && SynchronizationContext.Current is null)
        {
            throw new InvalidOperationException(
                "A ledger must be used on a single scheduler, such as a grain's. "
                + "On the thread pool, a call can race with a finishing commit and wait forever.");
        }
    }

    /// <summary>Waits for a task with cancellation, and resumes on the caller's scheduler without passing through the thread pool.</summary>
    public static Task<T> WaitAsync<T>(Task<T> task, CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled ? ComeBackAsync(task).WaitAsync(cancellationToken) : task;

    /// <summary>Waits for a signal that another scheduler may give, at most for a time, without passing through the thread pool.</summary>
    public static async Task WaitForSignalAsync(Task<bool> signal, TimeSpan longest, TimeProvider time)
    {
        using var stop = new CancellationTokenSource();
        await Task.WhenAny(ComeBackAsync(signal), Task.Delay(longest, time, stop.Token));
        stop.CancelHere();
    }

    // A cancellable wait would continue on the thread pool. This await returns to the caller's scheduler first.
    private static async Task<T> ComeBackAsync<T>(Task<T> task) => await task;
}

/// <summary>Cancels a token source on the caller's thread.</summary>
internal static class CancellationHere
{
    /// <summary>Cancels and runs the callbacks synchronously. <see cref="CancellationTokenSource.CancelAsync"/> would run them on the thread pool.</summary>
    /// <remarks>A grain's work belongs on the grain's scheduler, and a single-threaded simulation cannot reproduce the pool's timing.</remarks>
    public static void CancelHere(this CancellationTokenSource source) => source.Cancel();
}
