namespace OrleansPim.Client.Administration;

/// <summary>Measures the recent pace of work, over the last one to two minutes. What was done before the first report does not count.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ObservedPace(TimeProvider time)
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // The pace counts from the older sample. The newer one replaces it once it is a window old.
    private (long At, long Done) _older;
    private (long At, long Done) _newer;
    private long? _last;

    /// <summary>Records the amount done. If it has fallen, the work has begun again, and so does the measurement.</summary>
    /// <returns>The amount per second; 0 while it is unknown.</returns>
    public double Observe(long done)
    {
        var now = time.GetTimestamp();
        if (_last is null || done < _last)
        {
            _older = (now, done);
            _newer = _older;
        }
        else if (done > _newer.Done && time.GetElapsedTime(_newer.At, now) >= Window)
        {
            _older = _newer;
            _newer = (now, done);
        }

        _last = done;
        var seconds = time.GetElapsedTime(_older.At, now).TotalSeconds;
        return seconds > 0 ? (done - _older.Done) / seconds : 0;
    }
}
