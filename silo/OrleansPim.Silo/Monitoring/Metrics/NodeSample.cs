namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>What the node did in one interval of its history.</summary>
/// <param name="At">The interval's end.</param>
/// <param name="CommitsPerSecond">Changes that were acknowledged.</param>
/// <param name="FailuresPerSecond">Changes that were not acknowledged, excluding conflicts.</param>
/// <param name="MedianSeconds">The duration of a commit; <see langword="null"/> if there was none.</param>
/// <param name="P99Seconds">The duration that 99 % of the commits did not exceed; <see langword="null"/> if there was none.</param>
/// <param name="Violations">Integrity violations in stored data since the node started.</param>
/// <param name="GuardTrips">Responses that the amnesia guard refused since the node started.</param>
internal sealed record NodeSample(
    DateTimeOffset At,
    double CommitsPerSecond,
    double FailuresPerSecond,
    double? MedianSeconds,
    double? P99Seconds,
    long Violations,
    long GuardTrips)
{
    /// <summary>Subscribers with a mass deletion, each once in 15 minutes, since the node began.</summary>
    public long MassDeletions { get; init; }
}
