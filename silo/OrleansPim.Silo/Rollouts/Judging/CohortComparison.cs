using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Compares the cohort's calls with those of the other subscribers in the same minutes. Not thread-safe.</summary>
/// <remarks>
/// Trouble that both sides share, such as a slow region, is no fault of the new version. Neither is the trouble of one or two subscribers, so the cohort's
/// two worst groups are left out. The counts decay at two rates: the fast one reacts within a minute, and the slow one serves clusters with little traffic.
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
    private readonly Dictionary<CallSignal, long> _brokenSince = [];
    private long _decayedAt = time.GetTimestamp();

    /// <summary>Adds a gateway's report.</summary>
    /// <returns>The reason to stop the rollout; <see langword="null"/> if there is none.</returns>
    public string? Add(CallCounts counts)
    {
        var now = time.GetTimestamp();
        foreach (var (halfLife, values) in HalfLives.Zip(_decayed))
        {
            var factor = Math.Pow(0.5, time.GetElapsedTime(_decayedAt, now) / halfLife);
            for (var index = 0; index < values.Length; index++)
                values[index] = (values[index] * factor) + counts.Values[index];
        }

        for (var index = 0; index < _totals.Length; index++)
            _totals[index] += counts.Values[index];
        _decayedAt = now;
        return Rules.Select(rule => Judge(rule, now)).FirstOrDefault(reason => reason is not null);
    }

    /// <summary>All calls of one side so far.</summary>
    public RolloutCallFigures Total(bool isCohort)
    {
        return new RolloutCallFigures(Sum(CallSignal.Call), Sum(CallSignal.Failed), Sum(CallSignal.Slow), Sum(CallSignal.Held));

        long Sum(CallSignal signal) => _totals.Skip(CallCounts.IndexOf(isCohort, signal, 0)).Take(CallCounts.Groups).Sum();
    }

    private string? Judge(Rule rule, long now)
    {
        if (_decayed.Select(values => Compare(rule, values)).FirstOrDefault(found => found is not null) is not { } reason)
        {
            _brokenSince.Remove(rule.Signal);
            return null;
        }

        _brokenSince.TryAdd(rule.Signal, now);
        return time.GetElapsedTime(_brokenSince[rule.Signal], now) >= rule.Lasts ? reason : null;
    }

    private static string? Compare(Rule rule, double[] values)
    {
        var otherCalls = Groups(isCohort: false).Sum(group => group.Calls);
        if (otherCalls < MinimumOtherCalls)
            return null;
        var otherRate = Groups(isCohort: false).Sum(group => group.Count) / otherCalls;
        var cohort = Groups(isCohort: true).OrderByDescending(group => group.Count).Skip(IgnoredGroups).ToList();
        var (count, calls) = (cohort.Sum(group => group.Count), cohort.Sum(group => group.Calls));
        var tolerated = Tolerance * otherRate * calls;
        return count >= rule.MinimumCount && count >= rule.MinimumRate * calls && count > tolerated + (Deviations * Math.Sqrt(tolerated))
            ? string.Create(
                CultureInfo.InvariantCulture, $"{100 * count / calls:0.#} % of the cohort's calls {rule.Text}, against {100 * otherRate:0.#} % of the others.")
            : null;

        List<(double Count, double Calls)> Groups(bool isCohort) => LimitWeights([.. Enumerable.Range(0, CallCounts.Groups)
            .Select(group => (values[CallCounts.IndexOf(isCohort, rule.Signal, group)], values[CallCounts.IndexOf(isCohort, CallSignal.Call, group)]))]);
    }

    // One very busy subscriber would otherwise hide the failures of all quiet ones.
    private static List<(double Count, double Calls)> LimitWeights(List<(double Count, double Calls)> groups)
    {
        var active = groups.Select(group => group.Calls).Where(calls => calls >= 1).Order().ToList();
        var limit = Math.Max(MinimumOtherCalls, active.Count == 0 ? 0 : MaximumWeight * active[active.Count / 2]);
        return groups.ConvertAll(group => group.Calls <= limit ? group : (group.Count * limit / group.Calls, limit));
    }

    private sealed record Rule(CallSignal Signal, string Text, int MinimumCount, double MinimumRate, TimeSpan Lasts);
}
