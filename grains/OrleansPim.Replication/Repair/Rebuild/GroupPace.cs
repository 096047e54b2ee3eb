namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Throttles a rebuild: chooses how many requests are sent to a store as one group, and the pause after each group.</summary>
/// <remarks>
/// <para>
/// A steady trickle of requests costs the store one transaction for every few of them, and each ledger commit waits for one or two of those. A large group
/// shares one or two transactions, and then leaves the store idle.
/// </para>
/// <para>
/// The 99th percentile of commit latency is that of a commit which waits for a whole group, so the group's duration matters more than the pause. The size
/// therefore adapts to keep <c>duration</c> within <c>tolerance * baseline</c>, where the baseline is the duration of a group of <see cref="Minimum"/> size.
/// Because the bound is relative, groups are larger for a distant store, and no smaller for a slow disk.
/// </para>
/// <para>One caller at a time.</para>
/// </remarks>
internal sealed class GroupPace
{
    /// <summary>The smallest group size. A rebuild that never finishes is worse than slow commits.</summary>
    public const int Minimum = 8;

    /// <summary>The largest group size.</summary>
    public const int Maximum = 192;

    // The tolerated ratio of a group's duration to the baseline, and the ratio of the pause to that duration; each at urgency 0 and at urgency 1.
    private const double Tolerance = 1.2;
    private const double UrgentTolerance = 2;
    private const double PauseRatio = 1;
    private const double UrgentPauseRatio = 0.25;

    /// <summary>A group this short is always tolerated, because it is negligible beside the duration of a commit.</summary>
    private const double AlwaysToleratedMilliseconds = 0.8;

    private const double Growth = 1.1;
    private const double Shrinkage = 0.9;

    /// <summary>The longest pause. A group that takes longer than this spends most of its time in the network, and not in the store.</summary>
    private static readonly TimeSpan MaximumPause = TimeSpan.FromMilliseconds(10);

    private double _size = 4 * Minimum;
    private double? _baselineMilliseconds;

    /// <summary>The size of the next group.</summary>
    public int Size => _baselineMilliseconds is null ? Minimum : (int)_size;

    /// <summary>Makes the next group measure a new baseline, because a store's speed changes over time.</summary>
    public void Measure() => _baselineMilliseconds = null;

    /// <summary>Adapts the size to the duration of a finished group.</summary>
    /// <param name="took">The group's duration.</param>
    /// <param name="urgency">See <see cref="RebuildUrgency.Share"/>.</param>
    /// <returns>The pause before the next group.</returns>
    public TimeSpan Learn(TimeSpan took, double urgency)
    {
        var milliseconds = took.TotalMilliseconds;
        if (_baselineMilliseconds is { } baseline)
        {
            var isFastEnough = milliseconds <= Math.Max(Interpolate(Tolerance, UrgentTolerance, urgency) * baseline, AlwaysToleratedMilliseconds);
            _size = Math.Clamp(_size * (isFastEnough ? Growth : Shrinkage), Minimum, Maximum);
        }
        else
        {
            _baselineMilliseconds = milliseconds;
        }

        return TimeSpan.FromMilliseconds(Math.Min(milliseconds * Interpolate(PauseRatio, UrgentPauseRatio, urgency), MaximumPause.TotalMilliseconds));
    }

    private static double Interpolate(double from, double to, double fraction) => from + ((to - from) * fraction);
}
