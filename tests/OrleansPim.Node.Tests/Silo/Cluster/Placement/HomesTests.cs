using System.Net;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Rollouts;
using OrleansPim.TestKit;
using OrleansPim.Tests.Silo.Rollouts;

namespace OrleansPim.Tests.Silo.Cluster.Placement;

public sealed class HomesTests
{
    private static readonly string[] Subscribers = [.. Enumerable.Range(0, 6_000).Select(number => $"+49151{number:D7}")];

    [Theory, InlineData(2), InlineData(3), InlineData(8)]
    public void Each_silo_is_the_home_of_about_its_share(int silos)
    {
        var counts = HomesAmong(Silos(silos)).CountBy(home => home).ToList();

        Assert.Equal(silos, counts.Count);
        Assert.All(counts, count => Assert.InRange(count.Value, 0.75 * Subscribers.Length / silos, 1.25 * Subscribers.Length / silos));
    }

    [Fact]
    public void Silo_that_joins_or_leaves_changes_only_the_homes_of_its_own_share()
    {
        var (before, after) = (HomesAmong(Silos(3)), HomesAmong([.. Silos(4).AsEnumerable().Reverse()]));

        Assert.Equal([Silos(4)[3]], after.Where((home, index) => !home.Equals(before[index])).Distinct());
    }

    [Fact]
    public void Restarted_silos_get_their_shares_back() =>
        Assert.Equal(HomesAmong(Silos(3)).Select(home => home.Endpoint), HomesAmong(Silos(3, generation: 2)).Select(home => home.Endpoint));

    [Fact]
    public void Subscribers_of_one_slice_have_one_home() => Assert.All(
        Subscribers.GroupBy(id => new LedgerId(id).Slice), slice => Assert.Single(slice.Select(id => Homes.Of(id, Silos(3))).Distinct()));

    [Fact]
    public void Activation_moves_to_its_home_but_never_to_a_silo_that_a_rollout_makes_refuse_it()
    {
        var silos = Silos(3);
        var versions = silos.ToDictionary(silo => silo, silo => silo.Equals(silos[2]) ? RolloutPlanTests.New : RolloutPlanTests.Old);
        var unaware = new RolloutPlan(Rollout.None, versions, isSettling: false);
        var aware = new RolloutPlan(RolloutPlanTests.Running, versions, isSettling: false);

        Assert.Equal(
            HomesAmong(silos).Select(home => home.Equals(silos[1]) ? home : null), Subscribers.Select(id => Homes.FindMove(id, silos[0], unaware)));
        Assert.All(Subscribers, id => Assert.Null(Homes.FindMove(id, silos[0], aware)));
    }

    [Fact]
    public void Silo_gets_no_subscribers_from_its_second_missed_probe_until_it_answers()
    {
        var (time, silos) = (new TestClock(), Silos(2));
        var answers = new SiloAnswers(time);
        Assert.Equal((2, false), Judge());
        answers.Note([(silos[1], false)]);
        Assert.Equal((2, false), Judge());
        answers.Note([(silos[1], false)]);
        Assert.Equal((1, false), Judge());
        answers.Note([(silos[1], true)]);
        Assert.Equal((2, true), Judge());
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal((2, false), Judge());

        (int Hosts, bool IsMovedTo) Judge() => (answers.WithoutSilent(silos).Length, answers.HasJustAnswered(silos[1]));
    }

    private static SiloAddress[] HomesAmong(SiloAddress[] silos) => [.. Subscribers.Select(id => Homes.Of(id, silos))];

    private static SiloAddress[] Silos(int count, int generation = 1) =>
        [.. Enumerable.Range(1, count).Select(number => SiloAddress.New(IPAddress.Parse($"10.0.0.{number}"), 11_111, generation))];
}
