namespace OrleansPim.Silo.Runtime;

/// <summary>Cuts off a stop that does not come to its end.</summary>
/// <remarks>
/// While too few regions answer, Orleans tries for minutes to write down that its silo goes, and heeds no cancellation. Whoever stops the process would kill it
/// before that. Nothing is lost either way: what was acknowledged is on a quorum of regions, as after a crash. Thread-safe.
/// </remarks>
internal sealed class StopLimit : IDisposable
{
    /// <summary>How long a stop may take before what is left is cut off; an orchestrator must grant more.</summary>
    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(25);

    private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenRegistration _told;
    private ITimer? _timer;

    /// <summary>Waits for the stop.</summary>
    /// <param name="time">Measures <see cref="ShutdownTimeout"/>.</param>
    /// <param name="stopping">Says that it begins.</param>
    public StopLimit(TimeProvider time, CancellationToken stopping) => _told = stopping.Register(
        () => _timer = time.CreateTimer(_ => _passed.TrySetResult(), null, ShutdownTimeout, Timeout.InfiniteTimeSpan));

    /// <summary>Whether the time is over.</summary>
    public bool HasPassed => _passed.Task.IsCompleted;

    /// <summary>Waits for a part of the process, or until the time is over.</summary>
    /// <returns>Whether the part has ended; what it threw is thrown.</returns>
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
