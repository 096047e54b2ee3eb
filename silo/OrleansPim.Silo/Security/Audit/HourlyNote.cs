using System.Collections.Concurrent;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Tells what was noted down within the last hour, so that what happens again and again fills no list.</summary>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class HourlyNote(TimeProvider time)
{
    /// <summary>How often the same is noted down.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private const int MaximumCount = 1_000;

    private readonly ConcurrentDictionary<string, long> _last = [];

    /// <summary>Whether it is to be noted down now; the next time is an hour later.</summary>
    public bool IsDue(string what)
    {
        var now = time.GetTimestamp();
        if (_last.TryGetValue(what, out var last) && time.GetElapsedTime(last, now) < Interval)
            return false;
        if (_last.Count >= MaximumCount)
            _last.Clear();
        _last[what] = now;
        return true;
    }

    /// <summary>It was due, and could not be noted down: it is due again.</summary>
    public void Forget(string what) => _last.TryRemove(what, out _);
}
