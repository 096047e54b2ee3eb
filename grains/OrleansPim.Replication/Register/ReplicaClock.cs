namespace OrleansPim.Replication.Register;

/// <summary>Combines the clock with the timeouts for replicas.</summary>
internal sealed class ReplicaClock(TimeProvider time, TimeSpan replicaTimeout)
{
    /// <summary>How long one replica may take.</summary>
    public TimeSpan ReplicaTimeout { get; } = replicaTimeout;

    /// <summary>How long to wait for a replica that the quorum does not need, unless it is known to be late.</summary>
    public TimeSpan Patience { get; } = replicaTimeout / 4;

    /// <summary>
    /// How fast a late replica must answer before callers wait for it again. This is below <see cref="Patience"/>, or a replica that always takes about that
    /// long would cause a useless wait every other time.
    /// </summary>
    public TimeSpan Promptly { get; } = replicaTimeout / 5;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Now, as <see cref="TimeProvider.GetTimestamp"/> counts.</summary>
    public long Timestamp => time.GetTimestamp();

    /// <summary>The time since a timestamp.</summary>
    public TimeSpan ElapsedSince(long timestamp) => time.GetElapsedTime(timestamp);

    /// <summary>Whether a replica timeout has passed since a timestamp.</summary>
    public bool HasTimedOutSince(long timestamp) => time.GetElapsedTime(timestamp) >= ReplicaTimeout;

    /// <summary>Starts the timeout of one request to a replica.</summary>
    public ReplicaDeadline StartDeadline(CancellationToken cancellationToken) => new(time, ReplicaTimeout, cancellationToken);

    /// <summary>Waits.</summary>
    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, time, cancellationToken);

    /// <summary>Waits for a task until a timeout, without throwing. The task's status shows whether it completed.</summary>
    /// <remarks>Not <c>Task.WhenAny</c> with a delay: a cancelled delay would complete that on the thread pool.</remarks>
    public async Task TryWaitAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken) =>
        await task.WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}

/// <summary>Cancels the wait for one replica when it times out or the caller cancels.</summary>
internal sealed class ReplicaDeadline : IDisposable
{
    private readonly CancellationTokenSource _timeout;
    private readonly CancellationTokenRegistration _registration;

    public ReplicaDeadline(TimeProvider time, TimeSpan timeout, CancellationToken cancellationToken)
    {
        _timeout = new CancellationTokenSource(timeout, time);
        _registration = cancellationToken.CanBeCanceled
            ? cancellationToken.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _timeout)
            : default;
    }

    public CancellationToken Token => _timeout.Token;

    public void Dispose()
    {
        _registration.Dispose();
        _timeout.Dispose();
    }
}
