using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Compares the cohort's calls with those of the other subscribers in the same minutes. Not thread-safe.</summary>
/// <remarks>
/// Trouble that both sides share, such as a slow region, is no fault of the new version. Neither is the trouble of one or two subscribers, so the two
/// worst groups are left out. The counts decay at two rates: the fast one reacts within a minute, and the slow one serves clusters with little traffic.
/// </remarks>
internal sealed class CohortComparison(TimeProvider time)
{
    /// <summary>How many times the others' rate the cohort may have.</summary>
    private const double Tolerance = 3;

    /// <summary>How many standard deviations of a Poisson count the cohort must be above that.</summary>
    private const double Deviations = 4;

    /// <summary>How many times the calls of the median group one group may contribute.</summary>
    private const double MaximumWeight = 3;

    private const int IgnoredGroups = 2;
    private const int MinimumOtherCalls = 20;

    private static readonly TimeSpan[] HalfLives = [TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(10)];

    // A silo that has just started is slow while it compiles code and loads its subscribers, so slowness must last.
    private static readonly Rule[] Rules =
    [
        new(CallSignal.Held, "found the subscriber on hold", MinimumCount: 4, MinimumRate: 0.005, Lasts: TimeSpan.Zero),
        new(CallSignal.Failed, "failed", MinimumCount: 8, MinimumRate: 0.02, Lasts: TimeSpan.Zero),
        new(CallSignal.Slow, "took longer than a second", MinimumCount: 20, MinimumRate: 0.25, Lasts: TimeSpan.FromSeconds(45)),
    ];

    private readonly double[][] _decayed = [.. HalfLives.Select(_ => new double[CallCounts.Length])];
    private readonly long[] _totals = new long[CallCounts.Length];
    private readonly Dictionary<CallSignal, Suspicion> _suspicions = [];
    private long _decayedAt = time.GetTimestamp();

    /// <summary>Adds a gateway's report.</summary>
    /// <param name="counts">The gateway's calls.</param>
    /// <param name="share">The percentage of the cohort that the gateway observed.</param>
    /// <returns>The reason to stop the rollout; <see langword="null"/> if there is none.</returns>
    public string? Add(CallCounts counts, double share)
    {
        for (var index = 0; index < _totals.Length; index++)
            _totals[index] += counts.Values[index];

        // Any counts of other subscribers are from earlier minutes, and would make every outage the cohort's own.
        if (share >= 100)
            return null;
        var now = time.GetTimestamp();
        foreach (var (halfLife, values) in HalfLives.Zip(_decayed))
        {
            var factor = Math.Pow(0.5, time.GetElapsedTime(_decayedAt, now) / halfLife);
            for (var index = 0; index < values.Length; index++)
                values[index] = (values[index] * factor) + counts.Values[index];
        }

        _decayedAt = now;
        return Rules.Select(rule => Judge(rule, counts, now)).FirstOrDefault(reason => reason is not null);
    }

    /// <summary>All calls of one side so far.</summary>
    public RolloutCallFigures Total(bool isCohort)
    {
        return new RolloutCallFigures(Sum(CallSignal.Call), Sum(CallSignal.Failed), Sum(CallSignal.Slow), Sum(CallSignal.Held));

        long Sum(CallSignal signal) => _totals.Skip(CallCounts.IndexOf(isCohort, signal, 0)).Take(CallCounts.Groups).Sum();
    }

    private string? Judge(Rule rule, CallCounts counts, long now)
    {
        if (_decayed.Select(values => Compare(rule, values)).FirstOrDefault(found => found is not null) is not { } reason)
        {
            _suspicions.Remove(rule.Signal);
            return null;
        }

        if (rule.Lasts == TimeSpan.Zero)
            return reason;

        // The decayed counts remember a short burst for minutes, so only later calls can show that it lasts.
        var suspicion = _suspicions.GetValueOrDefault(rule.Signal) ?? (_suspicions[rule.Signal] = new Suspicion(now, new double[CallCounts.Length]));
        if (time.GetElapsedTime(suspicion.Since, now) < rule.Lasts)
            return null;
        for (var index = 0; index < suspicion.Later.Length; index++)
            suspicion.Later[index] += counts.Values[index];
        return Compare(rule, suspicion.Later);
    }

    private static string? Compare(Rule rule, double[] values)
    {
        // Small counts stay, because leaving out a few shared failures would blame them on the cohort.
        var others = Groups(isCohort: false).Where((group, rank) => rank >= IgnoredGroups || group.Count < rule.MinimumCount).ToList();
        var otherCalls = others.Sum(group => group.Calls);
        if (otherCalls < MinimumOtherCalls)
            return null;
        var otherRate = others.Sum(group => group.Count) / otherCalls;
        var cohort = Groups(isCohort: true).Skip(IgnoredGroups).ToList();
        var (count, calls) = (cohort.Sum(group => group.Count), cohort.Sum(group => group.Calls));
        var tolerated = Tolerance * otherRate * calls;
        return count >= rule.MinimumCount && count >= rule.MinimumRate * calls && count > tolerated + (Deviations * Math.Sqrt(tolerated))
            ? string.Create(
                CultureInfo.InvariantCulture, $"{100 * count / calls:0.#} % of the cohort's calls {rule.Text}, against {100 * otherRate:0.#} % of the others.")
            : null;

        IEnumerable<(double Count, double Calls)> Groups(bool isCohort) => LimitWeights([.. Enumerable.Range(0, CallCounts.Groups)
            .Select(group => (values[CallCounts.IndexOf(isCohort, rule.Signal, group)], values[CallCounts.IndexOf(isCohort, CallSignal.Call, group)]))])
            .OrderByDescending(group => group.Count);
    }

    // One very busy subscriber would otherwise hide the failures of all quiet ones.
    private static List<(double Count, double Calls)> LimitWeights(List<(double Count, double Calls)> groups)
    {
        var active = groups.Select(group => group.Calls).Where(calls => calls >= 1).Order().ToList();
        var limit = Math.Max(MinimumOtherCalls, active.Count == 0 ? 0 : MaximumWeight * active[active.Count / 2]);
        return groups.ConvertAll(group => group.Calls <= limit ? group : (group.Count * limit / group.Calls, limit));
    }

    private sealed record Rule(CallSignal Signal, string Text, int MinimumCount, double MinimumRate, TimeSpan Lasts);

    /// <summary>A rule that has been broken since a timestamp, and the counts from <see cref="Rule.Lasts"/> after it.</summary>
    private sealed record Suspicion(long Since, double[] Later);
}
