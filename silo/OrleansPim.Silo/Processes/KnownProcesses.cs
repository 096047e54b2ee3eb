namespace OrleansPim.Silo.Processes;

/// <summary>This process's copy of the cluster's process list, which remains available when the list's silo hangs or the list starts again.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class KnownProcesses(TimeProvider time)
{
    private readonly Lock _lock = new();
    private Dictionary<(string, string?), (ProcessSighting Sighting, long At)> _known = [];

    /// <summary>The processes that reported within <see cref="ProcessListGrain.Memory"/>. A restarted process replaces its predecessor.</summary>
    public IReadOnlyList<ProcessSighting> All
    {
        get
        {
            lock (_lock)
                return [.. _known.Values.Select(one => one.Sighting)];
        }
    }

    /// <summary>Merges the current list.</summary>
    public void Add(IReadOnlyList<ProcessSighting> sightings)
    {
        var now = time.GetTimestamp();
        lock (_lock)
        {
            _known = sightings.Select(sighting => (Sighting: sighting, At: now))
                .Concat(_known.Values.Where(one => time.GetElapsedTime(one.At) + one.Sighting.Silence < ProcessListGrain.Memory))
                .OrderByDescending(one => one.Sighting.Process.StartedAt)
                .DistinctBy(one => PlaceOf(one.Sighting)).Take(ProcessListGrain.MaximumCount).ToDictionary(one => PlaceOf(one.Sighting));
        }
    }

    private static (string, string?) PlaceOf(ProcessSighting sighting) => (sighting.Process.Host, sighting.Process.Administration);
}
