namespace OrleansPim.Replication;

/// <summary>Keeps code that is not thread-safe on one scheduler, as that of a grain.</summary>
internal static class OneScheduler
{
    /// <summary>Refuses a call that may run beside others.</summary>
    /// <exception cref="InvalidOperationException">It came on the thread pool.</exception>
    public static void Demand()
    {
        // A simulation has a context instead.
        if (TaskScheduler.Current == TaskScheduler.Default && SynchronizationContext.Current is null)
        {
            throw new InvalidOperationException(
                "A ledger must be used on a single scheduler, such as a grain's. "
                + "On the thread pool, a call can race with a finishing commit and wait forever.");
        }
    }

    /// <summary>Waits for something, and goes on here also if the token may end the wait.</summary>
    public static Task<T> WaitAsync<T>(Task<T> task, CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled ? ComeBackAsync(task).WaitAsync(cancellationToken) : task;

    /// <summary>Waits for a signal that another scheduler may give, at most for a time, without passing through the thread pool.</summary>
    public static async Task WaitForSignalAsync(Task<bool> signal, TimeSpan longest, TimeProvider time)
    {
        using var stop = new CancellationTokenSource();
        await Task.WhenAny(ComeBackAsync(signal), Task.Delay(longest, time, stop.Token));
        stop.CancelHere();
    }

    // A wait that a token may end would be continued on the thread pool; this comes back to the caller's scheduler first.
    private static async Task<T> ComeBackAsync<T>(Task<T> task) => await task;
}

/// <summary>Cancels where the caller runs.</summary>
internal static class CancellationHere
{
    /// <summary>Cancels; what was registered runs before this returns, not on the thread pool as <see cref="CancellationTokenSource.CancelAsync"/> has it.</summary>
    /// <remarks>A grain's work belongs on the grain's scheduler, and a simulation with one thread cannot repeat what the pool does.</remarks>
    public static void CancelHere(this CancellationTokenSource source) => source.Cancel();
}
