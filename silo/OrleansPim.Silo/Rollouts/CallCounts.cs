namespace OrleansPim.Silo.Rollouts;

/// <summary>A gateway's call counts for two sides: the rollout's cohort and the other subscribers. Each side is grouped by a hash of the subscriber.</summary>
/// <param name="Values">The counts that version 0.5.0 knows. It accepts no other length.</param>
[GenerateSerializer, Immutable, Alias("pim.CallCounts")]
internal sealed record CallCounts([property: Id(0)] int[] Values)
{
    public const int Groups = 64;

    /// <summary>The length of the array of all counts, which <see cref="IndexOf"/> indexes. A later version may only append signals.</summary>
    public const int Length = 2 * Signals * Groups;

    public const int Signals = (int)CallSignal.SlowChange + LatencyLevels;

    /// <summary>The number of latencies that reads and changes are compared with; see <see cref="LatencyOf"/>.</summary>
    public const int LatencyLevels = 7;

    private const int FirstSignals = (int)CallSignal.Held + 1, FirstLength = 2 * FirstSignals * Groups;

    /// <summary>The counts that follow <see cref="Values"/>; <see langword="null"/> if version 0.5.0 sent this.</summary>
    [Id(1)]
    public int[]? Further { get; init; }

    /// <summary>Counts in the same layout, of which only a failed check of the gateway's process matters. Version 0.6.0 counts its requests here.</summary>
    [Id(2)]
    public int[]? Requests { get; init; }

    /// <summary>The gateway and its comparisons; <see langword="null"/> from version 0.6.0.</summary>
    [Id(3)]
    public GatewayReport? Gateway { get; init; }

    public static CallCounts Of(int[] all) => new(all[..FirstLength]) { Further = all[FirstLength..] };

    /// <summary>Returns counts that have nothing but a failed check.</summary>
    public static int[] OfFailedCheck()
    {
        var counts = new int[Length];
        counts[IndexOf(isCohort: true, CallSignal.FailedCheck, 0)] = 1;
        return counts;
    }

    // The signals of version 0.5.0 come first, ordered by side and then by signal. Later ones are ordered by signal and then by side.
    public static int IndexOf(bool isCohort, CallSignal signal, int group) => group + (Groups * ((int)signal < FirstSignals
        ? ((isCohort ? 0 : 1) * FirstSignals) + (int)signal
        : (2 * (int)signal) + (isCohort ? 0 : 1)));

    /// <summary>The latency of a level: from 50 ms, each twice the one before.</summary>
    public static TimeSpan LatencyOf(int level) => TimeSpan.FromMilliseconds(50 << level);

    /// <summary>Returns the <see cref="Length"/> counts that this version knows, from those of any version.</summary>
    public static int[] Fit(IEnumerable<int> counts) => [.. counts.Concat(Enumerable.Repeat(0, Length)).Take(Length)];

    /// <summary>Whether an array of all counts has a failed check on the cohort's side.</summary>
    public static bool HasFailedCheck(int[] all) => all.AsSpan(IndexOf(isCohort: true, CallSignal.FailedCheck, 0), Groups).ContainsAnyExcept(0);

    /// <summary>Returns all counts of calls.</summary>
    public int[] ReadCalls() => Fit(Values.Concat(Further ?? []));
}

/// <summary>What is counted about a call.</summary>
internal enum CallSignal
{
    /// <summary>Every call.</summary>
    Call,

    /// <summary>It ended with an error other than a hold.</summary>
    Failed,

    /// <summary>It took longer than the latency objective of reads.</summary>
    Slow,

    /// <summary>It was refused because the subscriber is on hold.</summary>
    Held,

    /// <summary>Its result was withheld, because a check disagreed with it.</summary>
    FailedCheck,

    /// <summary>Every read of items, collections or a password.</summary>
    Read,

    /// <summary>Every change of items or collections.</summary>
    Change,

    /// <summary>The password was refused.</summary>
    Denied,

    /// <summary>A read did not find its item or collection.</summary>
    Missing,

    /// <summary>A read was refused, for example because of its sync token.</summary>
    RefusedRead,

    /// <summary>A change failed its precondition.</summary>
    PreconditionFailed,

    /// <summary>A change exceeded a quota or a limit.</summary>
    OverLimit,

    /// <summary>A change was refused for another reason.</summary>
    RefusedChange,

    /// <summary>A read took longer than the first latency level. The signals of the other levels follow.</summary>
    SlowRead,

    /// <summary>The same for a change.</summary>
    SlowChange = SlowRead + CallCounts.LatencyLevels,
}
