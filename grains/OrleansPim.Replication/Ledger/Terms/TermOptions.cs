namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>The limits of a <see cref="TermKeeper"/>. Safety depends on none of them.</summary>
/// <param name="Budget">The memory for kept heads, in bytes.</param>
internal sealed record TermOptions(long Budget)
{
    /// <summary>The age of the last confirmation from which a request starts the next one.</summary>
    public TimeSpan RefreshAge { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long the register is left alone after it has failed.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long no term follows an ended one. It doubles while terms keep ending, so that two clusters do not fight over a slice.</summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan LongestPause { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How many of a process's first answers are all checked against the regions.</summary>
    public long FirstChecks { get; init; } = 100;

    /// <summary>After those, one answer in so many is checked.</summary>
    public long CheckInterval { get; init; } = 100;
}

/// <summary>The pause after the end of a term.</summary>
/// <remarks>One caller of <see cref="Begin"/> at a time.</remarks>
internal sealed class TermPause(TermOptions options, TimeProvider time)
{
    private TimeSpan _length;
    private long _beganAt;

    public bool IsOver => time.GetElapsedTime(_beganAt) >= _length || _length == TimeSpan.Zero;

    /// <summary>Begins the next pause: twice as long as the last one, unless the term has outlasted the longest pause.</summary>
    public void Begin()
    {
        var isFirst = _length == TimeSpan.Zero || time.GetElapsedTime(_beganAt) > _length + options.LongestPause;
        (_length, _beganAt) = (isFirst ? options.FirstPause : _length * 2 < options.LongestPause ? _length * 2 : options.LongestPause, time.GetTimestamp());
    }
}
