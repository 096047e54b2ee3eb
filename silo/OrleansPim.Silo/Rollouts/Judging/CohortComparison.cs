using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Compares the cohort's calls with those of the other subscribers in the same minutes. Not thread-safe.</summary>
/// <remarks>
/// Trouble that both sides share, such as a slow region, is no fault of the new version. Neither is the trouble of one or two subscribers: calls are
/// counted in groups by a hash of the subscriber, and the two worst groups are left out. The counts decay at two rates: the fast one reacts within a
/// minute, and the slow one serves clusters with little traffic.
/// </remarks>
internal sealed class CohortComparison(TimeProvider time)
{
    /// <summary>The fewest calls of other subscribers that the cohort's can be compared with.</summary>
    public const int MinimumOtherCalls = 20;

    /// <summary>How many times the others' rate the cohort may have.</summary>
    private const double Tolerance = 3;

    /// <summary>How many standard deviations of a Poisson count the cohort must be above that.</summary>
    private const double Deviations = 4;

    /// <summary>How many times the calls of the median group one group may contribute.</summary>
    private const double MaximumWeight = 3;

    private const int IgnoredGroups = 2;

    /// <summary>The others are measured this many latency levels below the cohort. Each level doubles, so their threshold is a quarter.</summary>
    private const int LatencyGap = 2;

    /// <summary>If a larger share of the others' reads or changes exceeds their threshold, the cohort's slowness is excused.</summary>
    private const double MaximumSlowOthers = 0.25;

    private static readonly TimeSpan[] HalfLives = [TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(10)];

    /// <summary>A silo that has just started is slow while it compiles code and loads its subscribers, so slowness must last.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(45);

    /// <summary>How long after a rule's duration an excess may remain unconfirmed, before it stops blocking the next step.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(30);

    private static readonly Rule[] Rules =
    [
        new(CallSignal.Held, CallSignal.Call, "found the subscriber on hold", MinimumCount: 4, MinimumRate: 0.005),
        new(CallSignal.Failed, CallSignal.Call, "failed", MinimumCount: 8, MinimumRate: 0.02),
        new(CallSignal.Slow, CallSignal.Call, "took longer than a second", MinimumCount: 20, MinimumRate: 0.25) { Lasts = WarmUp },
        Ordinary(CallSignal.Denied, CallSignal.Call, "had their password refused"),
        Ordinary(CallSignal.Missing, CallSignal.Read, "did not find an item or a collection") with { MinimumRate = 0.5 },
        Ordinary(CallSignal.RefusedRead, CallSignal.Read, "were refused"),
        Ordinary(CallSignal.PreconditionFailed, CallSignal.Change, "failed their precondition"),
        Ordinary(CallSignal.OverLimit, CallSignal.Change, "exceeded a quota or a limit"),
        Ordinary(CallSignal.RefusedChange, CallSignal.Change, "were refused"),
        .. Enumerable.Range(LatencyGap, CallCounts.LatencyLevels - LatencyGap).Reverse()
            .SelectMany(level => new[] { Latency(CallSignal.SlowRead, CallSignal.Read, level), Latency(CallSignal.SlowChange, CallSignal.Change, level) }),
    ];

    private readonly double[][] _decayed = [.. HalfLives.Select(_ => new double[CallCounts.Length])];
    private readonly long[] _totals = new long[CallCounts.Length];
    private readonly Dictionary<CallSignal, Suspicion> _suspicions = [];
    private long _decayedAt = time.GetTimestamp();

    /// <summary>Whether an excess has appeared too recently to know if it lasts.</summary>
    public bool IsInDoubt => _suspicions.Values.Any(suspicion => time.GetElapsedTime(suspicion.Since) < suspicion.Lasts + Confirmation);

    /// <summary>Adds a gateway's report.</summary>
    /// <param name="counts">The gateway's calls: <see cref="CallCounts.Length"/> counts.</param>
    /// <param name="share">The percentage of the cohort that the gateway observed.</param>
    /// <returns>The reason to stop the rollout; <see langword="null"/> if there is none.</returns>
    public Excess? Add(int[] counts, double share)
    {
        for (var index = 0; index < _totals.Length; index++)
            _totals[index] += counts[index];

        // At 100 % no other subscribers are left. Their counts are from earlier minutes, so every outage would be blamed on the cohort.
        if (share >= 100)
            return null;
        var now = time.GetTimestamp();
        foreach (var (halfLife, values) in HalfLives.Zip(_decayed))
        {
            var factor = Math.Pow(0.5, time.GetElapsedTime(_decayedAt, now) / halfLife);
            for (var index = 0; index < values.Length; index++)
                values[index] = (values[index] * factor) + counts[index];
        }

        _decayedAt = now;
        return Rules.Select(rule => Judge(rule, counts, now)).FirstOrDefault(excess => excess is not null);
    }

    /// <summary>All calls of one side so far.</summary>
    public RolloutCallFigures Total(bool isCohort)
    {
        return new RolloutCallFigures(Sum(CallSignal.Call), Sum(CallSignal.Failed), Sum(CallSignal.Slow), Sum(CallSignal.Held));

        long Sum(CallSignal signal) => _totals.Skip(CallCounts.IndexOf(isCohort, signal, 0)).Take(CallCounts.Groups).Sum();
    }

    private static Rule Ordinary(CallSignal signal, CallSignal kind, string text) =>
        new(signal, kind, text, MinimumCount: 4, MinimumRate: 0.25) { IsOrdinary = true };

    private static Rule Latency(CallSignal first, CallSignal kind, int level) =>
        Ordinary(first + level, kind, string.Create(CultureInfo.InvariantCulture, $"took longer than {CallCounts.LatencyOf(level).TotalSeconds} s")) with
        {
            MinimumCount = 20,
            MinimumRate = 0.5,
            Lasts = WarmUp,
            OthersLevel = level - LatencyGap,
        };

    private Excess? Judge(Rule rule, int[] counts, long now)
    {
        if (_decayed.Select(values => Compare(rule, values)).FirstOrDefault(found => found is not null) is not { } excess)
        {
            _suspicions.Remove(rule.Signal);
            return null;
        }

        var lasts = rule.Lasts;
        if (lasts == TimeSpan.Zero)
            return excess;

        // The decayed counts remember a short burst for minutes, so only later calls can show that it lasts.
        var suspicion = _suspicions.GetValueOrDefault(rule.Signal) ?? (_suspicions[rule.Signal] = new Suspicion(now, lasts, new double[CallCounts.Length]));
        if (time.GetElapsedTime(suspicion.Since, now) < lasts)
            return null;
        for (var index = 0; index < suspicion.Later.Length; index++)
            suspicion.Later[index] += counts[index];
        return Compare(rule, suspicion.Later);
    }

    private static Excess? Compare(Rule rule, double[] values)
    {
        var all = Groups(values, isCohort: true, rule.Signal, rule.Kind);
        var (count, calls) = (all.Skip(IgnoredGroups).Sum(group => group.Count), all.Skip(IgnoredGroups).Sum(group => group.Calls));
        if (count < rule.MinimumCount || count < rule.MinimumRate * calls || (rule.IsOrdinary && !IsWidespread(rule, all)))
            return null;

        // The others' worst groups are left out only if their counts are large. Leaving out a few shared failures would blame them on the cohort.
        var others = Groups(values, isCohort: false, rule.Signal, rule.Kind).Where((group, rank) => rank >= IgnoredGroups || group.Count < rule.MinimumCount);
        var (otherCount, otherCalls) = others.Aggregate((Count: 0.0, Calls: 0.0), (sum, group) => (sum.Count + group.Count, sum.Calls + group.Calls));
        if (otherCalls < (rule.IsOrdinary ? MinimumOtherCalls / 2 : MinimumOtherCalls) || (rule.OthersLevel is { } level && AreOthersSlow(values, level)))
            return null;

        // For an outcome that a correct version has too, half an event is added: a count of 0 among a few calls does not prove a rate of 0.
        var tolerated = Tolerance * (otherCount + (rule.IsOrdinary ? 0.5 : 0)) / otherCalls * calls;
        if (count <= tolerated + (Deviations * Math.Sqrt(tolerated)))
            return null;
        var kind = rule.Kind == CallSignal.Read ? "reads" : rule.Kind == CallSignal.Change ? "changes" : "calls";
        var reason = string.Create(
            CultureInfo.InvariantCulture,
            $"{100 * count / calls:0.#} % of the cohort's {kind} {rule.Text}, against {100 * otherCount / otherCalls:0.#} % of the others.");
        return new Excess(reason, MayMislead: rule.Signal is CallSignal.Missing or CallSignal.RefusedRead);
    }

    // A stale password, a full quota or a large account causes all such outcomes of a few subscribers. A bug causes them for most.
    private static bool IsWidespread(Rule rule, List<(double Count, double Calls)> groups)
    {
        var active = groups.FindAll(group => group.Calls >= 0.5);
        return active.Count(group => group.Count >= rule.MinimumRate * group.Calls) is > IgnoredGroups and var showing && 2 * showing >= active.Count;
    }

    // A change waits for the regions, and so does a read of a subscriber that is not in memory. So slow changes of the others excuse slow reads too.
    private static bool AreOthersSlow(double[] values, int level)
    {
        return IsSlow(CallSignal.SlowRead, CallSignal.Read) || IsSlow(CallSignal.SlowChange, CallSignal.Change);

        bool IsSlow(CallSignal first, CallSignal kind) => Groups(values, isCohort: false, first + level, kind) is var groups
            && groups.Sum(group => group.Count) > MaximumSlowOthers * groups.Sum(group => group.Calls);
    }

    // The worst group comes first.
    private static List<(double Count, double Calls)> Groups(double[] values, bool isCohort, CallSignal signal, CallSignal kind) =>
    [
        .. LimitWeights([.. Enumerable.Range(0, CallCounts.Groups)
            .Select(group => (values[CallCounts.IndexOf(isCohort, signal, group)], values[CallCounts.IndexOf(isCohort, kind, group)]))])
            .OrderByDescending(group => group.Count),
    ];

    // Scales busy groups down, because one very busy subscriber would otherwise hide the failures of all quiet ones.
    private static List<(double Count, double Calls)> LimitWeights(List<(double Count, double Calls)> groups)
    {
        var active = groups.Select(group => group.Calls).Where(calls => calls >= 1).Order().ToList();
        var limit = Math.Max(MinimumOtherCalls, active.Count == 0 ? 0 : MaximumWeight * active[active.Count / 2]);
        return groups.ConvertAll(group => group.Calls <= limit ? group : (group.Count * limit / group.Calls, limit));
    }

    /// <summary>A limit on the share of the calls of one kind that have a signal.</summary>
    private sealed record Rule(CallSignal Signal, CallSignal Kind, string Text, int MinimumCount, double MinimumRate)
    {
        public TimeSpan Lasts { get; init; }

        /// <summary>Whether a correct version has the outcome too, so that at least half of the cohort's active groups must show it.</summary>
        public bool IsOrdinary { get; init; }

        /// <summary>The latency level that the others must mostly stay below.</summary>
        public int? OthersLevel { get; init; }
    }

    /// <summary>A rule that has been broken since a timestamp, and the counts from <paramref name="Lasts"/> after it.</summary>
    private sealed record Suspicion(long Since, TimeSpan Lasts, double[] Later);
}

/// <summary>An outcome that the cohort has too often.</summary>
/// <param name="Reason">A sentence with the rates.</param>
/// <param name="MayMislead">Whether the outcome can make a device drop items.</param>
internal sealed record Excess(string Reason, bool MayMislead);
