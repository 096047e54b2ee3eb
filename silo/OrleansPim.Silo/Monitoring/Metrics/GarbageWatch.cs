using System.Diagnostics.Metrics;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Reports the last successful garbage collection, an overdue erasure and a failed check, from the cursor that every run stores.</summary>
/// <remarks>Every silo does this, because the collector of a cluster ends with its job. The gauges are absent before the first read. Thread-safe.</remarks>
internal sealed class GarbageWatch : IPeriodicJob
{
    private readonly GarbageCursorStore _cursors;
    private volatile GarbageCursor? _cursor;

    public GarbageWatch(LedgerSettings settings, IMeterFactory meters)
    {
        _cursors = new GarbageCursorStore(settings);
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.gc.last_success.timestamp",
            () => Measure(cursor => cursor.LastSuccess?.ToUnixTimeSeconds() ?? 0),
            "s",
            "When the last successful garbage collection began; 0 if none is recorded.");
        meter.CreateObservableGauge(
            "pim.gc.erasure_overdue",
            () => Measure(cursor => cursor.IsErasureOverdue(settings.Time.GetUtcNow()) ? 1 : 0),
            description: "Whether the regions still have data of an account that was deleted over 35 days ago.");
        meter.CreateObservableGauge(
            "pim.gc.check_failed",
            () => Measure(cursor => cursor.FailedCheck is null ? 0 : 1),
            description: "Whether a check has stopped the garbage collector, and no run has collected that subscriber since.");
    }

    /// <summary>The cursor as it was last read; <see langword="null"/> before that.</summary>
    public GarbageCursor? Cursor => _cursor;

    public TimeSpan Period => TimeSpan.FromMinutes(1);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Cluster);
        _cursor = (await _cursors.ReadAsync(cancellationToken)).Cursor;
    }

    private IEnumerable<Measurement<long>> Measure(Func<GarbageCursor, long> read) => _cursor is { } cursor ? [new(read(cursor))] : [];
}
