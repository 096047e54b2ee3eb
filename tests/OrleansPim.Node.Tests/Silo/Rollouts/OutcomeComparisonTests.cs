using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: outcomes that a correct version has too stop only a bad one. Method: seeded traffic of 400 unequal subscribers.</summary>
public sealed class OutcomeComparisonTests
{
    private const int Seeds = 8;

    [Theory]
    [InlineData((int)CallSignal.Denied, "password refused")]
    [InlineData((int)CallSignal.Missing, "did not find")]
    [InlineData((int)CallSignal.RefusedRead, "reads were refused")]
    [InlineData((int)CallSignal.PreconditionFailed, "precondition")]
    [InlineData((int)CallSignal.OverLimit, "quota")]
    [InlineData((int)CallSignal.RefusedChange, "changes were refused")]
    public void Version_that_gives_most_subscribers_a_wrong_outcome_is_stopped_within_a_minute(int signal, string text)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var traffic = new Traffic(seed, share: seed % 2 == 0 ? 0 : 10) { WrongOutcome = (CallSignal)signal };

            Assert.Contains(text, traffic.Run(() => traffic.Second < 60), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Version_that_takes_750_ms_instead_of_40_is_stopped_within_two_minutes()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var traffic = new Traffic(seed, share: seed % 2 == 0 ? 0 : 10) { Delay = 0.71 };

            Assert.Contains("took longer than 0.4 s", traffic.Run(() => traffic.Second < 120), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(10)]
    [InlineData(50)]
    [Trait("Category", "Slow")]
    public void Good_version_is_not_stopped_in_10000_changes_with_a_cold_start_a_lost_region_and_a_slow_one(double share)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var traffic = new Traffic(seed, share) { HasOutages = true };

            Assert.Null(traffic.Run(() => traffic.Changes < 10_000 || traffic.Second < Traffic.Cycle));
        }
    }

    private sealed class Traffic
    {
        /// <summary>In each cycle, a region is slow, then another is lost too, then only that one is lost, and then all are well.</summary>
        public const int Cycle = 800;

        private const int Listed = 4;

        private readonly Random _random;
        private readonly TestClock _clock = new();
        private readonly CallCounter _counter = new();
        private readonly CohortComparison _comparison;
        private readonly List<Person> _people;
        private readonly double _share;

        // The listed subscribers edit every second. Of the others, 3 % have a stale password, 3 % a full quota, and a few have many conflicts.
        public Traffic(int seed, double share)
        {
            (_random, _comparison, _share) = (new Random(seed), new CohortComparison(_clock), share);
            var cohort = new Cohort(new SeededIdSource(seed).NextId(), share, [.. Enumerable.Range(0, Listed).Select(number => $"s{number}")]);
            _people = [.. Enumerable.Range(0, 400).Select(number => new Person(
                cohort.Contains($"s{number}"), cohort.GroupOf($"s{number}"),
                Turns: number < Listed ? 2 : 0.01 * Math.Pow(200, Math.Pow(_random.NextDouble(), 3)),
                IsStale: number >= Listed && Happens(0.03), IsFull: number >= Listed && Happens(0.03), Conflicts: 0.3 * Math.Pow(_random.NextDouble(), 8)))];
        }

        public CallSignal? WrongOutcome { get; init; }

        /// <summary>What the new version adds to each call, in seconds.</summary>
        public double Delay { get; init; }

        public bool HasOutages { get; init; }

        public int Second { get; private set; }

        /// <summary>The cohort's changes so far.</summary>
        public int Changes { get; private set; }

        public string? Run(Func<bool> continues)
        {
            for (; continues(); Second += 2)
            {
                foreach (var person in _people)
                {
                    for (var turns = (int)(person.Turns + _random.NextDouble()); turns > 0; turns--)
                        TakeTurn(person);
                }

                _clock.Advance(TimeSpan.FromSeconds(2));
                if (_comparison.Add(_counter.Take(), _share) is { } excess)
                    return excess.Reason;
            }

            return null;
        }

        private bool Happens(double probability) => _random.NextDouble() < probability;

        private void TakeTurn(Person person)
        {
            var wrong = person.IsCohort && Happens(0.9) ? WrongOutcome : null;
            if (person.IsStale || wrong == CallSignal.Denied)
            {
                Call(person, CallSignal.Read, CallSignal.Denied);
                return;
            }

            Changes += person.IsCohort ? 1 : 0;
            Call(person, CallSignal.Read, wrong is CallSignal.Missing or CallSignal.RefusedRead ? wrong : Happens(0.05) ? CallSignal.Missing : null);
            Call(person, CallSignal.Change, wrong >= CallSignal.PreconditionFailed ? wrong
                : person.IsFull ? CallSignal.OverLimit
                : Happens(person.Conflicts) ? CallSignal.PreconditionFailed
                : null);
        }

        // A commit waits for the second region, and a subscriber that is not in memory for the slowest, three times. A call fails now and then in an outage.
        private void Call(Person person, CallSignal kind, CallSignal? outcome)
        {
            var phase = HasOutages ? Second % Cycle / (Cycle / 5) : 0;
            var (second, slowest) = (phase == 2 ? 0.34 : 0.04, phase is 1 or 2 ? 0.34 : 0.04);
            var isCold = person.CalledAt is not { } at ? person.IsCohort || person.Turns < 0.05 : Second - at > 120;
            var seconds = (isCold ? 3 * slowest : 0) + (kind == CallSignal.Change || Second - person.CalledAt >= 5 ? second : 0.002);
            seconds *= Math.Exp(_random.NextDouble() - 0.5) * (person.IsCohort && HasOutages && Second < 40 ? 25 : 1);
            person.CalledAt = Second;
            outcome = Happens(phase is 2 or 3 ? 0.01 : 0.0005) ? CallSignal.Failed : outcome;
            _counter.Add(person.IsCohort, person.Group, kind, outcome, TimeSpan.FromSeconds(seconds + (person.IsCohort ? Delay : 0)));
        }

        private sealed record Person(bool IsCohort, int Group, double Turns, bool IsStale, bool IsFull, double Conflicts)
        {
            public int? CalledAt { get; set; }
        }
    }
}
