using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a bad version is stopped soon, and a good one never. Method: seeded traffic of 1,000 subscribers, on a simulated clock.</summary>
public sealed class CohortComparisonTests
{
    private const int Seeds = 20;

    /// <summary>The probability of a signal for one call.</summary>
    private delegate double Rate(CallSignal signal, int second, int subscriber, bool isCohort);

    [Theory]
    [InlineData((int)CallSignal.Failed, 0.1, "failed")]
    [InlineData((int)CallSignal.Held, 0.05, "on hold")]
    [InlineData((int)CallSignal.Slow, 0.6, "longer than a second")]
    public void Bad_version_is_stopped_within_two_minutes_although_a_busy_subscriber_is_well(int bad, double rate, string text)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var reason = Run(seed, 120, (signal, _, subscriber, isCohort) => isCohort && subscriber > 0 && (int)signal == bad ? rate : 0.001);

            Assert.Contains(text, reason, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Good_version_is_never_stopped_by_shared_trouble_a_cold_start_or_two_troubled_subscribers()
    {
        for (var seed = 0; seed < Seeds; seed++)
            Assert.Null(Run(seed, 600, Trouble));

        static double Trouble(CallSignal signal, int second, int subscriber, bool isCohort) => (signal, second) switch
        {
            (CallSignal.Held, _) when subscriber == 0 => 1,
            (CallSignal.Failed, _) when subscriber == 1 => 1,
            (CallSignal.Slow, < 10) when isCohort => 1,
            (CallSignal.Slow, > 100 and < 250) => 0.7,
            (CallSignal.Failed, > 300 and < 330) => 1,
            (CallSignal.Failed, > 400) => 0.05,
            _ => 0.001,
        };
    }

    [Fact]
    public void Cold_start_that_is_shorter_than_the_limit_stops_nothing_although_the_counts_remember_it()
    {
        for (var seed = 0; seed < Seeds; seed++)
            Assert.Null(Run(seed, 200, (signal, second, _, isCohort) => signal == CallSignal.Slow && isCohort && second < 30 ? 1 : 0.001));
    }

    [Fact]
    public void Busy_subscribers_outside_the_cohort_whose_calls_all_fail_hide_no_fault()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var reason = Run(seed, 120, Failures, busy: [998, 999]);

            Assert.Contains("failed", reason, StringComparison.Ordinal);
        }

        static double Failures(CallSignal signal, int second, int subscriber, bool isCohort) =>
            signal != CallSignal.Failed ? 0 : isCohort ? 0.1 : subscriber >= 998 ? 1 : 0.001;
    }

    [Fact]
    public void Outage_is_not_blamed_on_a_version_that_serves_everybody() =>
        Assert.Null(Run(seed: 1, 120, (signal, _, _, _) => signal == CallSignal.Failed ? 1 : 0, share: 100));

    // Each subscriber makes one call a second in the cohort, which always has the first eight, and fewer elsewhere. Subscriber 0 and the busy ones make 50.
    private static string? Run(int seed, int seconds, Rate rate, double share = 1, int[]? busy = null)
    {
        var (clock, random) = (new TestClock(), new Random(seed));
        var cohort = new Cohort(new SeededIdSource(seed).NextId(), share, [.. Enumerable.Range(0, 8).Select(number => $"s{number}")]);
        var subscribers = Enumerable.Range(0, 1_000).Select(number => (IsCohort: cohort.Contains($"s{number}"), Group: cohort.GroupOf($"s{number}"))).ToList();
        var comparison = new CohortComparison(clock);
        for (var second = 0; second < seconds; second += 2)
        {
            var values = new int[CallCounts.Length];
            for (var number = 0; number < subscribers.Count; number++)
            {
                var (isCohort, group) = subscribers[number];
                for (var calls = number == 0 || busy?.Contains(number) == true ? 100 : isCohort || random.Next(20) == 0 ? 2 : 0; calls > 0; calls--)
                {
                    for (var signal = CallSignal.Call; signal <= CallSignal.Held; signal++)
                    {
                        if (signal == CallSignal.Call || random.NextDouble() < rate(signal, second, number, isCohort))
                            values[CallCounts.IndexOf(isCohort, signal, group)]++;
                    }
                }
            }

            clock.Advance(TimeSpan.FromSeconds(2));
            if (comparison.Add(values, share) is { } excess)
                return excess.Reason;
        }

        return null;
    }
}
