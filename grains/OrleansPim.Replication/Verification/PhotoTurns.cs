namespace OrleansPim.Replication.Verification;

/// <summary>Selects the photos that one visit of a verification reads: each after it was written, and then once a year.</summary>
/// <param name="visitedAt">When these photos were last visited; <see langword="null"/> if that is unknown, which counts as two intervals ago.</param>
/// <param name="now">The current time.</param>
/// <param name="interval">The time between two visits.</param>
internal sealed class PhotoTurns(DateTimeOffset? visitedAt, DateTimeOffset now, TimeSpan interval)
{
    /// <summary>The time between two turns of a photo.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(365);

    /// <summary>How far a store's clock may be behind ours, and how long a write may take to appear in listings.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromDays(1);

    private readonly DateTimeOffset _since = visitedAt is { } at && at <= now ? at : now - (2 * interval);

    /// <summary>Whether this visit reads a photo.</summary>
    /// <param name="id">Identifies the copy, and gives it its turn.</param>
    /// <param name="writtenAt">When it was last written; <see langword="null"/> if the store does not say.</param>
    public bool IsDue(string id, DateTimeOffset? writtenAt)
    {
        var isOld = writtenAt < _since - ClockMargin;
        return !isOld || Turns.IsBetween(id, Period, _since, now);
    }
}
