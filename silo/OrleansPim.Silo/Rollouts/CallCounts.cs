namespace OrleansPim.Silo.Rollouts;

/// <summary>Counts of a gateway's calls, for the cohort and for the other subscribers. Each side is divided into groups by a hash of the subscriber.</summary>
/// <param name="Values">The counts, at <see cref="IndexOf"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.CallCounts")]
internal sealed record CallCounts([property: Id(0)] int[] Values)
{
    public const int Groups = 64;

    public const int Length = 2 * Signals * Groups;

    private const int Signals = (int)CallSignal.Held + 1;

    public static int IndexOf(bool isCohort, CallSignal signal, int group) => ((((isCohort ? 0 : 1) * Signals) + (int)signal) * Groups) + group;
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
}
