namespace OrleansPim.Cli.Output;

/// <summary>Measures the pace of work from its first report on, so that what was done before the command began does not count.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ObservedPace(TimeProvider time)
{
    private (long At, long Done)? _first;
    private long _last;

    /// <summary>Records the amount done. If it has fallen, the work has begun again, and so does the measurement.</summary>
    /// <returns>The amount per second; 0 while it is unknown.</returns>
    public double Observe(long done)
    {
        var now = time.GetTimestamp();
        if (_first is not { } first || done < _last)
            _first = first = (now, done);
        _last = done;
        var seconds = time.GetElapsedTime(first.At, now).TotalSeconds;
        return seconds > 0 ? (done - first.Done) / seconds : 0;
    }
}
