namespace OrleansPim.Vault.Intake;

/// <summary>How long a backup run works on a backlog that it may leave to the next runs: photos, or ledgers that have probably not changed.</summary>
/// <param name="RunTime">The time from the run's start at which it stops.</param>
/// <param name="MinimumTime">The time that the backlog gets even if the rest of the run took longer.</param>
internal sealed record BacklogPace(TimeSpan RunTime, TimeSpan MinimumTime)
{
    /// <summary>A run finishes the backlog.</summary>
    public static BacklogPace Unlimited { get; } = new(TimeSpan.MaxValue, TimeSpan.MaxValue);

    /// <summary>Ends the work without an exception, and keeps what was copied: the process is stopping.</summary>
    public CancellationToken Pause { get; init; }

    /// <summary>Whether the backlog gets at least as much time as the run has taken before it, so that slow listings cannot starve it.</summary>
    public bool GrowsWithRun { get; init; }

    /// <summary>The pace for photos, at which one run ends before the next is due.</summary>
    public static BacklogPace ForPhotos(TimeSpan interval) => new(interval * 0.75, interval * 0.25);

    /// <summary>The pace for ledgers that are not <see cref="HeadChange.IsUrgent"/>, which leaves time for photos.</summary>
    public static BacklogPace ForCatchUp(TimeSpan interval) => new(interval * 0.5, interval * 0.5) { GrowsWithRun = true };

    /// <summary>Starts the backlog's time, and returns a function that tells whether it is over.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="runStartedAt">The timestamp of the run's start.</param>
    public Func<bool> Start(TimeProvider time, long runStartedAt)
    {
        var startedAt = time.GetTimestamp();
        var earlierWork = time.GetElapsedTime(runStartedAt, startedAt);
        var minimum = GrowsWithRun && earlierWork > MinimumTime ? earlierWork : MinimumTime;
        return () => Pause.IsCancellationRequested
            || (time.GetElapsedTime(runStartedAt) >= RunTime && time.GetElapsedTime(startedAt) >= minimum);
    }
}
