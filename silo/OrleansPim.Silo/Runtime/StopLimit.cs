namespace OrleansPim.Silo.Runtime;

/// <summary>Enforces the shutdown timeout.</summary>
/// <remarks>
/// Without a quorum, Orleans tries for minutes to record that its silo is leaving, and ignores cancellation. An orchestrator would kill the process
/// before that ends. No data is lost either way: acknowledged changes are on a quorum of regions, as after a crash. Thread-safe.
/// </remarks>
internal sealed class StopLimit : IDisposable
{
    /// <summary>The time after which the remaining shutdown work is abandoned. An orchestrator's grace period must be longer.</summary>
    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(25);

    private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenRegistration _told;
    private ITimer? _timer;

    /// <summary>Arranges for the timer to start when shutdown begins.</summary>
    /// <param name="time">Measures <see cref="ShutdownTimeout"/>.</param>
    /// <param name="stopping">Signals the start of the shutdown.</param>
    public StopLimit(TimeProvider time, CancellationToken stopping) => _told = stopping.Register(
        () => _timer = time.CreateTimer(_ => _passed.TrySetResult(), null, ShutdownTimeout, Timeout.InfiniteTimeSpan));

    /// <summary>Whether the timeout has expired.</summary>
    public bool HasPassed => _passed.Task.IsCompleted;

    /// <summary>Waits for a task, or until the timeout expires.</summary>
    /// <returns>Whether the task completed. Its exception is rethrown.</returns>
    public async Task<bool> HoldAsync(Task part)
    {
        if (await Task.WhenAny(part, _passed.Task) != part)
            return false;
        await part;
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _told.Dispose();
        _timer?.Dispose();
    }
}
