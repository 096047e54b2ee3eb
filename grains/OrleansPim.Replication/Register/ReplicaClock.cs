namespace OrleansPim.Replication.Register;

/// <summary>The time and the replica timeout, together.</summary>
internal sealed class ReplicaClock(TimeProvider time, TimeSpan replicaTimeout)
{
    /// <summary>How long one replica may take.</summary>
    public TimeSpan ReplicaTimeout { get; } = replicaTimeout;

    /// <summary>How long a replica is waited for that is not needed for a quorum, unless it is known to be late.</summary>
    public TimeSpan Patience { get; } = replicaTimeout / 4;

    /// <summary>How fast a replica has to answer that was late before it is waited for again: one that always takes just as long as <see cref="Patience"/> would be waited for in vain every other time.</summary>
    public TimeSpan Promptly { get; } = replicaTimeout / 5;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Now, as <see cref="TimeProvider.GetTimestamp"/> counts.</summary>
    public long Timestamp => time.GetTimestamp();

    /// <summary>The time since a timestamp.</summary>
    public TimeSpan ElapsedSince(long timestamp) => time.GetElapsedTime(timestamp);

    /// <summary>Whether a replica timeout has passed since a timestamp.</summary>
    public bool HasTimedOutSince(long timestamp) => time.GetElapsedTime(timestamp) >= ReplicaTimeout;

    /// <summary>Starts one replica's time.</summary>
    public ReplicaDeadline StartDeadline(CancellationToken cancellationToken) => new(time, ReplicaTimeout, cancellationToken);

    /// <summary>Waits.</summary>
    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, time, cancellationToken);

    /// <summary>Waits for a task, but not for ever; look at the task to see what came first.</summary>
    /// <remarks>Not <c>Task.WhenAny</c> with a delay: a cancelled delay would complete that on the thread pool.</remarks>
    public async Task TryWaitAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken) =>
        await task.WaitAsync(timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}

/// <summary>Stops the wait for one replica when its time is over or the caller gives up.</summary>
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
