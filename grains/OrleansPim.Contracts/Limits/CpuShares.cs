namespace OrleansPim.Contracts.Limits;

/// <summary>Shares a process's CPU time fairly: it meters each payer, and delays the requests of a heavy one while others need that time.</summary>
/// <remarks>
/// <para>
/// A payer that has used a second more than its share is <i>heavy</i>. It is delayed only while both hold: somebody else is being served who is heavy
/// in no kind, and the process is busy. Its requests then start one at a time, each when the process is no longer busy or the payer's share covers it. So a
/// first sync on an idle process is never delayed, and neither is a load that all subscribers share.
/// </para>
/// <para>A request that has started is never interrupted. Thread-safe.</para>
/// </remarks>
/// <param name="time">Must follow real time, like the meter.</param>
/// <param name="processors">The processors of the process.</param>
internal sealed class CpuShares(TimeProvider time, int processors)
{
    /// <summary>The part of a processor that a payer gets however busy the process is.</summary>
    public const double Share = 0.2;

    /// <summary>The most requests of one payer that wait.</summary>
    public const int MaximumWaiting = 128;

    /// <summary>The debt in seconds from which a payer is heavy.</summary>
    public const double HeavyDebt = 1;

    /// <summary>The longest time for which a request keeps the payer's next one waiting. A long poll or an upload would otherwise block it.</summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromMilliseconds(250);

    /// <summary>The debt above which a request waits. It exceeds <see cref="HeavyDebt"/>, or all waiting requests would start at once.</summary>
    private const double PausingDebt = 1.2;

    /// <summary>More debt is forgiven, so a request whose turn has come waits at most 1.5 s.</summary>
    private const double MaximumDebt = 1.5;

    /// <summary>The process is busy when its work is this many seconds ahead of the rate that leaves processors free.</summary>
    private const double BusySeconds = 0.1;

    private const int MaximumPayers = 4_096;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseStep = TimeSpan.FromMilliseconds(10);
    private static readonly CpuPayerKind[] Kinds = Enum.GetValues<CpuPayerKind>();

    private readonly Lock _gate = new();
    private readonly Dictionary<CpuPayer, Account> _accounts = [];

    // One processor stays free for short requests, and a quarter of the others for work that is not metered.
    private readonly LeakyBucket _work = new(Math.Max(0.5, 0.75 * (processors - 1)), Second);
    private TimeSpan _busyUntil;

    // The last two names that were served without being heavy. One of them differs from any payer's name.
    private (string? Name, TimeSpan Until) _lastLight;
    private (string? Name, TimeSpan Until) _previousLight;

    /// <summary>Creates the shares of this process.</summary>
    public static CpuShares OfProcess() => new(TimeProvider.System, Environment.ProcessorCount);

    /// <summary>Meters the rest of the calling <see langword="async"/> method, and all work that it starts, until the result is disposed.</summary>
    public CpuUse Begin() => new(this, time);

    /// <summary>Charges a request to a payer, and waits until it may start.</summary>
    /// <returns>Whether it may start. It may not if too many requests wait, or after <paramref name="longestWait"/>.</returns>
    public ValueTask<bool> TryAdmitAsync(CpuUse use, CpuPayer payer, TimeSpan longestWait, CancellationToken cancellationToken)
    {
        use.Payer = payer;
        Account account;
        lock (_gate)
        {
            var now = time.GetMonotonicTime();
            NoteIfLight(payer.Name, now);
            if (!IsHeavy(payer, now) || !IsContended(payer, now))
                return new(true);
            account = _accounts[payer];
            if (account.Waiting == MaximumWaiting)
                return new(false);
            account.Waiting++;
        }

        return WaitAsync(use, payer, account, longestWait, cancellationToken);
    }

    /// <summary>Adds CPU time to the work of the process, and to a payer's debt.</summary>
    public void Charge(CpuPayer? payer, TimeSpan used)
    {
        lock (_gate)
        {
            var now = time.GetMonotonicTime();
            var busyLevel = BusySeconds * _work.Leak;
            if (_work.Add(used.TotalSeconds, now, ceiling: 4 * busyLevel) > busyLevel)
                _busyUntil = now + Second;
            if (payer is { } known)
                AccountOf(known).Debt.Add(used.TotalSeconds, now, MaximumDebt);
        }
    }

    /// <summary>Returns the CPU time in seconds that a payer has used beyond its share.</summary>
    public double DebtOf(CpuPayer payer)
    {
        lock (_gate)
            return _accounts.GetValueOrDefault(payer)?.Debt.LevelAt(time.GetMonotonicTime()) ?? 0;
    }

    private bool IsHeavy(CpuPayer payer, TimeSpan now) => _accounts.GetValueOrDefault(payer)?.Debt.LevelAt(now) > HeavyDebt;

    private bool IsContended(CpuPayer payer, TimeSpan now)
    {
        var other = _lastLight.Name == payer.Name ? _previousLight : _lastLight;
        return now < other.Until && now < _busyUntil;
    }

    private void NoteIfLight(string name, TimeSpan now)
    {
        foreach (var kind in Kinds)
        {
            if (IsHeavy(new CpuPayer(name, kind), now))
                return;
        }

        if (_lastLight.Name != name)
            _previousLight = _lastLight;
        _lastLight = (name, now + Second);
    }

    private Account AccountOf(CpuPayer payer)
    {
        if (_accounts.TryGetValue(payer, out var account))
            return account;
        _accounts.MakeRoom(MaximumPayers, known => known.Debt.EmptyAt);
        return _accounts[payer] = new Account();
    }

    private async ValueTask<bool> WaitAsync(CpuUse use, CpuPayer payer, Account account, TimeSpan longestWait, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(longestWait, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var hasTurn = false;
        try
        {
            await account.Turn.WaitAsync(end.Token);
            hasTurn = true;
            while (Judge(payer, account) == Verdict.Pause)
                await Task.Delay(PauseStep, time, end.Token);
            if (Judge(payer, account) != Verdict.Start)
            {
                use.Hold(account.Turn, LongestTurn);
                hasTurn = false;
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            if (hasTurn)
                account.Turn.Release();
            lock (_gate)
                account.Waiting--;
        }
    }

    private Verdict Judge(CpuPayer payer, Account account)
    {
        lock (_gate)
        {
            var now = time.GetMonotonicTime();
            var debt = account.Debt.LevelAt(now);
            if (debt <= HeavyDebt || !IsContended(payer, now))
                return Verdict.Start;
            var isBusy = _work.LevelAt(now) > BusySeconds * _work.Leak;
            return isBusy && debt > PausingDebt ? Verdict.Pause : Verdict.StartAlone;
        }
    }

    private enum Verdict
    {
        Start,
        StartAlone,
        Pause,
    }

    private sealed class Account
    {
        public LeakyBucket Debt { get; } = new(Share, Second);

        public SemaphoreSlim Turn { get; } = new(1);

        public int Waiting { get; set; }
    }
}

/// <summary>Whose share of the CPU time a request uses.</summary>
/// <param name="Name">A subscriber's id, or a stranger's address.</param>
/// <param name="Kind">Each kind has its own share, so that a faulty phone does not keep its owner from the portal, nor a photo backup a poll.</param>
internal readonly record struct CpuPayer(string Name, CpuPayerKind Kind);

/// <summary>The kinds of <see cref="CpuPayer"/>.</summary>
internal enum CpuPayerKind
{
    Devices,
    Photos,
    Portal,
    Stranger,
    GrainCalls,
}
