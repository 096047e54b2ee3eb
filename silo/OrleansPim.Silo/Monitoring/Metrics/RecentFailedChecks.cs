using OrleansPim.Client;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Knows whether a check of this process's gateway, client library or grains has withheld a result within <see cref="NodeHistory.Length"/>.</summary>
/// <remarks>Thread-safe. A failure counts from when it is first read, which the process's heartbeat does every few seconds.</remarks>
internal sealed class RecentFailedChecks(TimeProvider time, ChangeInstruments? client = null, RegionSet? regions = null)
{
    private readonly Lock _lock = new();
    private long _count;
    private long _risenAt;

    /// <summary>Whether there was such a failure.</summary>
    public bool Exist()
    {
        lock (_lock)
        {
            var count = (client?.Checks.Count ?? 0) + (regions?.Violations[IntegrityViolation.Response] ?? 0);
            if (count != _count)
                (_count, _risenAt) = (count, time.GetTimestamp());
            return count > 0 && time.GetElapsedTime(_risenAt) < NodeHistory.Length;
        }
    }

    /// <summary>Describes the failures of a cluster's processes, or else those of this one; <see langword="null"/> if there are none.</summary>
    public string? Describe(IReadOnlyList<string> processes) => processes.Count == 0 && !Exist()
        ? null
        : $"In the last few minutes, a check in {(processes.Count == 0 ? "this process" : string.Join(", ", processes))} withheld a wrong response or "
            + "stopped a wrong change. Phones got 503 and keep their data.";
}
