namespace OrleansPim.Contracts.Limits;

/// <summary>Meters one request for <see cref="CpuShares"/>: the time for which its execution context occupies a thread.</summary>
/// <remarks>
/// Waiting for a region or a slow phone thus costs nothing. A thread's own CPU clock would cost a system call at each <see langword="await"/>. Work that
/// outlives the request is not charged, because it may serve everybody. Thread-safe.
/// </remarks>
internal sealed class CpuUse : IDisposable
{
    /// <summary>Less time is collected before it is charged, so that most requests take the lock of the shares only once for it.</summary>
    private static readonly TimeSpan SmallestCharge = TimeSpan.FromMilliseconds(5);

    private static readonly AsyncLocal<CpuUse?> Ambient = new(OnSwitch);

    [ThreadStatic]
    private static long _enteredAt;

    private readonly CpuShares _shares;
    private readonly TimeProvider _time;
    private long _unchargedTicks;
    private volatile bool _hasEnded;
    private SemaphoreSlim? _turn;
    private ITimer? _turnTimer;

    public CpuUse(CpuShares shares, TimeProvider time)
    {
        (_shares, _time) = (shares, time);
        Ambient.Value = this;
    }

    /// <summary>The request that the current flow belongs to.</summary>
    public static CpuUse? Current => Ambient.Value;

    /// <summary>Who pays; <see langword="null"/> if the request only counts towards the work of the process.</summary>
    public CpuPayer? Payer { get; set; }

    /// <inheritdoc cref="CpuShares.DebtOf"/>
    public double Debt => Payer is { } payer ? _shares.DebtOf(payer) : 0;

    /// <summary>Adds CPU time, such as that of a child process.</summary>
    public void Add(TimeSpan used)
    {
        if (!_hasEnded && Interlocked.Add(ref _unchargedTicks, used.Ticks) >= SmallestCharge.Ticks)
            Charge();
    }

    /// <summary>Releases a turn when the request ends, or after a time.</summary>
    public void Hold(SemaphoreSlim turn, TimeSpan longest)
    {
        _turn = turn;
        _turnTimer = _time.CreateTimer(static use => ((CpuUse)use!).ReleaseTurn(), this, longest, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        // Leaving the context adds the time of this thread.
        Ambient.Value = null;
        _hasEnded = true;
        Charge();
        _turnTimer?.Dispose();
        ReleaseTurn();
    }

    private static void OnSwitch(AsyncLocalValueChangedArgs<CpuUse?> change)
    {
        var clock = (change.PreviousValue ?? change.CurrentValue)!._time;
        var now = clock.GetTimestamp();
        try
        {
            change.PreviousValue?.Add(clock.GetElapsedTime(_enteredAt, now));
        }
        catch (OutOfMemoryException)
        {
            // The runtime ends the process if this callback throws. The time stays uncharged.
        }

        _enteredAt = now;
    }

    private void Charge() => _shares.Charge(Payer, TimeSpan.FromTicks(Interlocked.Exchange(ref _unchargedTicks, 0)));

    private void ReleaseTurn() => Interlocked.Exchange(ref _turn, null)?.Release();
}
