using System.Diagnostics.Metrics;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Aggregates the node's own metrics for the status page, which must work without Prometheus.</summary>
/// <remarks>Thread-safe. The measurement callbacks do not allocate, because they run inside every commit.</remarks>
internal sealed class CommitMeter : IDisposable
{
    private readonly MeterListener _listener = new();
    private long _committed;
    private long _failed;
    private long _held;
    private long _guardTrips;
    private long _massDeletions;

    /// <summary>Starts listening. Earlier measurements are not counted.</summary>
    /// <param name="meters">This node's meter factory. Meters of other nodes in the process are ignored.</param>
    public CommitMeter(IMeterFactory meters)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            var isOurs = ReferenceEquals(instrument.Meter.Scope, meters);
            if (isOurs && instrument.Name is "pim.commits" or "pim.commit.duration" or "pim.held_subscribers" or "pim.amnesia_guard_trips" or "pim.mass_deletions")
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Count(instrument.Name, value, tags));
        _listener.SetMeasurementEventCallback<double>((_, value, _, _) => Latencies.Add(value));
        _listener.Start();
    }

    /// <summary>Changes that were acknowledged.</summary>
    public long Committed => Interlocked.Read(ref _committed);

    /// <summary>Changes that were not acknowledged, excluding conflicts.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>Subscribers currently on hold.</summary>
    public long Held => Interlocked.Read(ref _held);

    /// <summary>Responses that the amnesia guard refused because the state had lost data.</summary>
    public long GuardTrips => Interlocked.Read(ref _guardTrips);

    /// <summary>Subscribers with a mass deletion, each once in 15 minutes.</summary>
    public long MassDeletions => Interlocked.Read(ref _massDeletions);

    /// <summary>How long commits took.</summary>
    public LatencyCounts Latencies { get; } = new();

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private void Count(string instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        switch (instrument)
        {
            case "pim.held_subscribers":
                Interlocked.Add(ref _held, value);
                break;
            case "pim.amnesia_guard_trips":
                Interlocked.Add(ref _guardTrips, value);
                break;
            case "pim.mass_deletions":
                Interlocked.Add(ref _massDeletions, value);
                break;
            default:
                CountCommits(value, tags);
                break;
        }
    }

    private void CountCommits(long value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var (name, tag) in tags)
        {
            if (name != "outcome")
                continue;
            if (tag is "committed")
                Interlocked.Add(ref _committed, value);
            else if (tag is not "conflict")
                Interlocked.Add(ref _failed, value);
        }
    }
}
