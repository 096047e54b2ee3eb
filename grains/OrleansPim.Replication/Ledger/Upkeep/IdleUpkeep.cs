namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Finishes a ledger's upkeep when its commits pause.</summary>
/// <remarks>
/// A fold or a snapshot counts only once a head references it. A busy ledger's next commit does that. A phone's next change comes hours later, to
/// another activation, so here a commit without an entry does it. Not thread-safe: all calls and continuations on one scheduler.
/// </remarks>
/// <param name="settings">What all ledgers share.</param>
/// <param name="isDue">Whether anything is left to do.</param>
/// <param name="stepAsync">Waits for running upkeep and commits its results; never fails.</param>
internal sealed class IdleUpkeep(LedgerSettings settings, Func<bool> isDue, Func<Task> stepAsync)
{
    /// <summary>More commits than this without a pause make a ledger busy.</summary>
    public const int BusyCommits = 4;

    /// <summary>One result can make the next one due, such as a second fold. The limit ends the attempts when regions fail.</summary>
    private const int MaximumSteps = 4;

    /// <summary>A ledger that is not busy waits only this fraction of <see cref="LedgerOptions.IdleDelay"/>.</summary>
    private const int ShortDelayDivisor = 10;

    /// <summary>A burst of commits is expected to continue after a pause shorter than this multiple of <see cref="LedgerOptions.IdleDelay"/>.</summary>
    private const int BurstPauseFactor = 12;

    private readonly TaskCompletionSource _stopped = new();
    private long _commits;
    private long _commitsInRow;
    private long _committedAt;
    private bool _followsBurst;

    /// <summary>Whether commits follow each other so closely that their speed matters more than the size of what they write.</summary>
    public bool IsBusy => SinceCommit < settings.Options.IdleDelay
        ? _commitsInRow >= BusyCommits || _followsBurst
        : _commitsInRow > BusyCommits && SinceCommit < BurstPauseFactor * settings.Options.IdleDelay;

    /// <summary>Whether this instance of the ledger has committed no entry yet. A phone's change usually remains its only one.</summary>
    public bool IsBeforeFirstCommit => _commits == 0;

    /// <summary>Completes when the timer has fired and everything that was due is done.</summary>
    public Task Pending { get; private set; } = Task.CompletedTask;

    private TimeSpan SinceCommit => settings.Time.GetElapsedTime(_committedAt);

    private TimeSpan TimeLeft => (settings.Options.IdleDelay / (_commitsInRow > BusyCommits || _followsBurst ? 1 : ShortDelayDivisor)) - SinceCommit;

    /// <summary>Records a commit of entries, and starts the timer if upkeep is due.</summary>
    public void NoteCommit()
    {
        var isInRow = _commits++ > 0 && SinceCommit < settings.Options.IdleDelay;
        (_commitsInRow, _followsBurst) = isInRow ? (_commitsInRow + 1, _followsBurst) : (1, IsBusy);
        _committedAt = settings.Time.GetTimestamp();
        if (Pending.IsCompleted && isDue())
            Pending = WaitAndRunAsync();
    }

    /// <summary>Does what is due now, unless this ledger has never committed. Stops when entries are committed again.</summary>
    public async Task RunAsync()
    {
        var commits = _commits;
        for (var step = 0; step < MaximumSteps && commits > 0 && commits == _commits && isDue(); step++)
            await stepAsync();
    }

    /// <summary>Stops the timer, which would keep the memory of a closed ledger alive.</summary>
    public void Stop() => _stopped.TrySetResult();

    private async Task WaitAndRunAsync()
    {
        for (var handled = 0L; handled != _commits && !_stopped.Task.IsCompleted;)
        {
            if (TimeLeft is var left && left > TimeSpan.Zero)
            {
                await WaitAsync(left);
                continue;
            }

            handled = _commits;
            await RunAsync();
        }
    }

    // The delay itself is cancelled only afterwards: a cancelled delay would continue on the thread pool.
    private async Task WaitAsync(TimeSpan time)
    {
        using var stop = new CancellationTokenSource();

        // Timers count whole milliseconds, and a shorter delay would end at once.
        await Task.WhenAny(Task.Delay(time + TimeSpan.FromMilliseconds(1), settings.Time, stop.Token), _stopped.Task);
        stop.CancelHere();
    }
}
