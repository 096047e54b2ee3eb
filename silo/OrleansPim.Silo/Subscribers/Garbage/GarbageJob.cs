using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Subscribers.Garbage;

/// <summary>Does the work of <c>pim gc</c> once a day on a single node, with the default grace period, which needs no approval.</summary>
/// <remarks>The cursor in the regions decides when a run is due, so the schedule survives restarts, and a run of an operator counts too.</remarks>
internal sealed partial class GarbageJob(GarbageSweep sweep, GarbageWatch watch, Readiness readiness, TimeProvider time, ILogger<GarbageJob> logger)
    : IPeriodicJob
{
    private readonly MaintenanceSchedule _schedule = new("garbage collection", TimeSpan.FromDays(1), SubscriberGarbage.DefaultRetention, time, logger);

    public TimeSpan Period => MaintenanceSchedule.CheckInterval;

    public bool IsExpected(Exception failure) => failure is ReplicationException or UnavailableException;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (watch.Cursor is not { } cursor || readiness.Obstacles().Count > 0
            || !_schedule.TryBegin(cursor.Started == default ? null : cursor.Started, isInterrupted: cursor.After is not null))
        {
            return;
        }

        var (subscribers, bytes, failures) = (0L, 0L, 0L);
        await foreach (var page in Paging.ReadAsync(
            (string? after) => sweep.RunPageAsync(after, GarbagePage.DefaultLimit, examinesAll: false, SubscriberGarbage.DefaultGrace, cancellationToken),
            page => page.After))
        {
            (subscribers, bytes, failures) = (subscribers + page.Subscribers, bytes + page.Bytes, failures + page.Failures.Count);
        }

        // The failures name subscribers, so only their number is logged.
        LogCollected(subscribers, bytes);
        if (failures > 0)
            LogIncomplete(failures);
        await watch.RunAsync(cancellationToken);
    }

    [LoggerMessage(5745, LogLevel.Information, "The scheduled garbage collection checked {Subscribers} subscribers and deleted {Bytes} bytes.")]
    private partial void LogCollected(long subscribers, long bytes);

    [LoggerMessage(5746, LogLevel.Warning, "The scheduled garbage collection had {Failures} failures. The next run retries them, and 'pim gc' lists them.")]
    private partial void LogIncomplete(long failures);
}
