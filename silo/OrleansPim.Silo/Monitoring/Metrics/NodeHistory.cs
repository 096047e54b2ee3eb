using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Keeps samples of this node's commit rates, latencies and safety counters for the last ten minutes, in memory.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class NodeHistory(CommitMeter meter, ReplicationGauges gauges, TimeProvider time) : IPeriodicJob
{
    /// <summary>How much one sample covers.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>How many samples are kept.</summary>
    public const int MaximumSamples = 120;

    private static readonly TimeSpan LastMinute = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Queue<NodeSample> _samples = new(MaximumSamples);
    private long _timestamp = time.GetTimestamp();
    private long _committed;
    private long _failed;

    /// <summary>How far back it reaches.</summary>
    public static TimeSpan Length => Interval * MaximumSamples;

    public TimeSpan Period => Interval;

    /// <summary>When the node began.</summary>
    public DateTimeOffset Began { get; } = time.GetUtcNow();

    /// <summary>The samples, oldest first.</summary>
    public IReadOnlyList<NodeSample> Samples
    {
        get
        {
            lock (_gate)
                return [.. _samples];
        }
    }

    /// <summary>Whether changes were asked for in the last minute, and not one was committed.</summary>
    public static bool IsStandstill(IReadOnlyList<NodeSample> samples, DateTimeOffset now)
    {
        var last = samples.Where(sample => now - sample.At < LastMinute).ToList();
        return last.Exists(sample => sample.FailuresPerSecond > 0) && !last.Exists(sample => sample.CommitsPerSecond > 0);
    }

    /// <summary>Records a sample for the time since the previous one.</summary>
    public void Take()
    {
        lock (_gate)
        {
            var (timestamp, committed, failed) = (time.GetTimestamp(), meter.Committed, meter.Failed);
            var seconds = time.GetElapsedTime(_timestamp, timestamp).TotalSeconds;
            var latencies = meter.Latencies.Drain();
            if (_samples.Count == MaximumSamples)
                _samples.Dequeue();
            _samples.Enqueue(new NodeSample(
                time.GetUtcNow(),
                (committed - _committed) / seconds,
                (failed - _failed) / seconds,
                LatencyCounts.Quantile(latencies, 0.5),
                LatencyCounts.Quantile(latencies, 0.99),
                gauges.ViolationCount,
                meter.GuardTrips)
            {
                MassDeletions = meter.MassDeletions,
            });
            (_timestamp, _committed, _failed) = (timestamp, committed, failed);
        }
    }

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        Take();
        return Task.CompletedTask;
    }
}
