namespace OrleansPim.Vault.Intake;

/// <summary>How long a backup run copies photos, after it has backed up all subscribers without new ones.</summary>
/// <param name="RunTime">The time from the run's start at which it stops copying.</param>
/// <param name="MinimumTime">The time that photos get even if the rest of the run took longer.</param>
internal sealed record PhotoPace(TimeSpan RunTime, TimeSpan MinimumTime)
{
    /// <summary>A run copies all photos.</summary>
    public static PhotoPace Unlimited { get; } = new(TimeSpan.MaxValue, TimeSpan.MaxValue);

    /// <summary>Ends the copying without an exception, and keeps what was copied: the process is stopping.</summary>
    public CancellationToken Pause { get; init; }

    /// <summary>The pace at which one run ends before the next is due.</summary>
    public static PhotoPace For(TimeSpan interval) => new(interval * 0.75, interval * 0.25);

    /// <summary>Starts the photos' time, and returns a function that tells whether it is over.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="runStartedAt">The timestamp of the run's start.</param>
    public Func<bool> Start(TimeProvider time, long runStartedAt)
    {
        var startedAt = time.GetTimestamp();
        return () => Pause.IsCancellationRequested
            || (time.GetElapsedTime(runStartedAt) >= RunTime && time.GetElapsedTime(startedAt) >= MinimumTime);
    }
}
