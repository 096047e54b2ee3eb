namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Counts calls or requests between two reports. Thread-safe.</summary>
internal sealed class CallCounter
{
    private static readonly TimeSpan SlowCall = TimeSpan.FromSeconds(1);

    private readonly int[] _counts = new int[CallCounts.Length];

    /// <summary>Counts one call.</summary>
    /// <param name="isCohort">Its side.</param>
    /// <param name="group">Its group.</param>
    /// <param name="kind"><see cref="CallSignal.Read"/>, <see cref="CallSignal.Change"/>, or <see langword="null"/> for any other call.</param>
    /// <param name="outcome">How it ended; <see langword="null"/> for a success.</param>
    /// <param name="latency">How long it took; zero if it may wait.</param>
    public void Add(bool isCohort, int group, CallSignal? kind, CallSignal? outcome, TimeSpan latency)
    {
        Count(CallSignal.Call);
        Count(kind);
        Count(outcome);
        Count(latency > SlowCall ? CallSignal.Slow : null);
        for (var level = 0; kind is not null && level < CallCounts.LatencyLevels && latency > CallCounts.LatencyOf(level); level++)
            Count((kind == CallSignal.Read ? CallSignal.SlowRead : CallSignal.SlowChange) + level);

        void Count(CallSignal? signal)
        {
            if (signal is { } known)
                Interlocked.Increment(ref _counts[CallCounts.IndexOf(isCohort, known, group)]);
        }
    }

    /// <summary>Counts a failed check on the side of the cohort.</summary>
    public void AddFailedCheck() => Interlocked.Increment(ref _counts[CallCounts.IndexOf(isCohort: true, CallSignal.FailedCheck, 0)]);

    /// <summary>Returns the counts since the last call.</summary>
    public int[] Take() => [.. Enumerable.Range(0, _counts.Length).Select(index => Interlocked.Exchange(ref _counts[index], 0))];

    /// <summary>Takes back counts that did not reach the judge. Only a failed check is kept, because a single one matters.</summary>
    public void Return(int[] counts)
    {
        if (CallCounts.HasFailedCheck(counts))
            AddFailedCheck();
    }
}
