namespace OrleansPim.Outbound.Push;

/// <summary>Logs why push messages fail: each reason once an hour for each host. Thread-safe.</summary>
internal sealed partial class PushFailureLog(ILogger logger, TimeProvider time)
{
    /// <summary>The maximum number of warnings in an <see cref="Interval"/>. Subscribers choose the hosts, so their number has no limit.</summary>
    public const int MaximumWarnings = 20;

    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly KeyedCounter<(string, string)> _logged = new(Interval, 4 * MaximumWarnings, time);
    private readonly KeyedCounter<bool> _warnings = new(Interval, capacity: 1, time);

    public void Report(string host, string reason)
    {
        if (_logged.CountOf((host, reason)) == 0 && _warnings.TryTake(true, MaximumWarnings) && _logged.TryTake((host, reason), 1))
            LogFailure(logger, host, reason);
    }

    [LoggerMessage(4304, LogLevel.Warning, "A push message to {Host} failed: {Reason}. Devices get the change at their next sync at the latest. "
        + "This reason is logged once an hour for this host.")]
    private static partial void LogFailure(ILogger logger, string host, string reason);
}
