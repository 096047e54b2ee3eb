namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Finds a route on which only the new gateways keep failing. The restart or the short overload of one does not count. Thread-safe.</summary>
internal sealed class UnansweredRoutes(TimeProvider time)
{
    /// <summary>The failures in a row that count, if they also last for <see cref="MinimumDuration"/>.</summary>
    public const int MinimumFailures = 10;

    public static readonly TimeSpan MinimumDuration = TimeSpan.FromSeconds(30);

    private const int MaximumRoutes = 256;

    private readonly Dictionary<string, (int Count, long Since)> _failures = [];
    private readonly Lock _gate = new();
    private Guid _rollout;

    /// <summary>Records a trial that only the new gateway has failed, and returns whether the route is broken.</summary>
    public bool AddFailure(Guid rollout, string route)
    {
        lock (_gate)
        {
            if (rollout != _rollout || _failures.Count >= MaximumRoutes)
                _failures.Clear();
            _rollout = rollout;
            var (count, since) = _failures.GetValueOrDefault(route, (0, time.GetTimestamp()));
            _failures[route] = (count + 1, since);
            return count + 1 >= MinimumFailures && time.GetElapsedTime(since) >= MinimumDuration;
        }
    }

    /// <summary>Records that a new gateway has answered.</summary>
    public void AddSuccess(string route)
    {
        lock (_gate)
            _failures.Remove(route);
    }
}
