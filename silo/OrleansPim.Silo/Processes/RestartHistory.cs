using System.Globalization;

namespace OrleansPim.Silo.Processes;

/// <summary>Counts how often the silos and gateways of a cluster have restarted lately, from the process list. Thread-safe.</summary>
/// <remarks>
/// A process counts as a restart of one with the same role, host and version that ended before it started. So a rolling restart counts once for each
/// process, even if all run on one machine. A replacement pod with another host name does not count.
/// </remarks>
internal sealed class RestartHistory(TimeProvider time)
{
    /// <summary>The number of restarts within <see cref="Window"/> that make a crash loop.</summary>
    public const int Loop = 3;

    /// <summary>Long enough for Kubernetes, which waits up to five minutes before a restart.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan MaximumSilence = 3 * ProcessListGrain.HeartbeatInterval;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Role, string Host, string Release, DateTimeOffset StartedAt), (DateTimeOffset HeardAt, bool HasEnded)> _lives = [];

    /// <summary>The worst crash loop of any version; <see langword="null"/> if there is none.</summary>
    public RestartCount? CrashLoop => FindWorst(DateTimeOffset.MinValue, _ => true) is { Restarts: >= Loop } worst ? worst : null;

    /// <summary>Merges the current process list.</summary>
    public void Add(IEnumerable<ProcessSighting> sightings)
    {
        var now = time.GetUtcNow();
        lock (_gate)
        {
            foreach (var (key, _) in _lives.Where(life => now - life.Value.HeardAt > Window).ToList())
                _lives.Remove(key);
            foreach (var seen in sightings)
            {
                var key = (seen.Process.Role, seen.Process.Host, seen.Process.Release, seen.Process.StartedAt);
                if (_lives.Count < ProcessListGrain.MaximumCount || _lives.ContainsKey(key))
                    _lives[key] = (now - seen.Silence, seen.HasEnded);
            }

            // A silent process counts as ended. A silo's crash often resets the process list too, which then never reports that silo's end.
            foreach (var (key, life) in _lives.Where(life => now - life.Value.HeardAt > MaximumSilence).ToList())
                _lives[key] = life with { HasEnded = true };
        }
    }

    /// <summary>Returns the process that has restarted most often; <see langword="null"/> if none is known.</summary>
    /// <param name="since">Processes that ended earlier are left out.</param>
    /// <param name="isVersion">Chooses the versions.</param>
    public RestartCount? FindWorst(DateTimeOffset since, Func<string, bool> isVersion)
    {
        lock (_gate)
        {
            return _lives.Where(life => life.Value.HeardAt >= since && isVersion(life.Key.Release))
                .GroupBy(
                    life => (life.Key.Role, life.Key.Host, life.Key.Release),
                    life => (life.Key.StartedAt, EndedAt: life.Value.HasEnded ? life.Value.HeardAt : DateTimeOffset.MaxValue),
                    (place, lives) => new RestartCount(place.Role, place.Host, place.Release, CountRestarts(lives)))
                .MaxBy(count => count.Restarts);
        }
    }

    // Returns the longest chain of restarts. A process extends the chain that ended first, or begins a new one if none had ended before its start.
    private static int CountRestarts(IEnumerable<(DateTimeOffset StartedAt, DateTimeOffset EndedAt)> lives)
    {
        var lines = new PriorityQueue<int, DateTimeOffset>();
        foreach (var (startedAt, endedAt) in lives.OrderBy(life => life.StartedAt))
            lines.Enqueue(lines.TryPeek(out _, out var earliest) && earliest < startedAt ? lines.Dequeue() + 1 : 0, endedAt);
        return lines.UnorderedItems.Max(line => line.Element);
    }
}

/// <summary>The restarts of one process within <see cref="RestartHistory.Window"/>.</summary>
internal sealed record RestartCount(string Role, string Host, string Version, int Restarts)
{
    public string Describe() => string.Create(
        CultureInfo.InvariantCulture,
        $"A {Role} of version {Version} on {Host} has restarted {Restarts} times within {RestartHistory.Window.TotalMinutes} minutes.");
}
