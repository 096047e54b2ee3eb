namespace OrleansPim.Replication.Register.Leading;

/// <summary>Schedules the pauses of a busy leader while a region has no vote, so that the region's rebuild can acquire the register.</summary>
/// <remarks>
/// <para>
/// A promise is conditional on the version that was just read, so it succeeds only if the leader does not write for one round trip of the other proposer. The
/// rebuild may run in any process, at any distance, and cannot contact the leader. So the pauses grow until they suffice for a distant rebuild, and the
/// intervals grow with them, which keeps their share of the leader's time at about 3 %. Safety does not depend on a pause.
/// </para>
/// <para>One call at a time.</para>
/// </remarks>
internal sealed class LeaderPauses(ReplicaClock clock)
{
    /// <summary>The longest pause. A leader that was idle for this long starts the schedule again.</summary>
    public static readonly TimeSpan MaximumPause = TimeSpan.FromSeconds(1);

    /// <summary>The ratio of an interval to the pause after it.</summary>
    private const int IntervalPerPause = 32;

    /// <summary>The shortest pause, in the leader's round trips. It covers two attempts of a rebuild at the leader's distance.</summary>
    private const int MinimumRoundTrips = 4;

    private static readonly TimeSpan FirstInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _interval;
    private TimeSpan _roundTrip;
    private long _intervalBegan;
    private long? _lastWriteEnded;

    /// <summary>Waits if a pause is due. The time since the last write counts as part of the pause.</summary>
    public async ValueTask PauseIfDueAsync(CancellationToken cancellationToken)
    {
        var idle = _lastWriteEnded is { } ended ? clock.ElapsedSince(ended) : MaximumPause;
        if (idle >= MaximumPause)
        {
            (_interval, _intervalBegan) = (FirstInterval, clock.Timestamp);
            return;
        }

        if (clock.ElapsedSince(_intervalBegan) < _interval)
            return;
        var pause = Min(Max(_interval / IntervalPerPause, _roundTrip * MinimumRoundTrips), MaximumPause);
        if (pause > idle)
            await clock.DelayAsync(pause - idle, cancellationToken);
        (_interval, _intervalBegan) = (Min(_interval * 2, MaximumPause * IntervalPerPause), clock.Timestamp);
    }

    /// <summary>Records a write that has just ended.</summary>
    /// <param name="began">The timestamp at which it was sent.</param>
    public void NoteWrite(long began) => (_roundTrip, _lastWriteEnded) = (clock.ElapsedSince(began), clock.Timestamp);

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
