using System.Net;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Rollouts;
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
    public void Silent_silo_is_the_home_of_nobody_and_the_others_keep_their_subscribers()
    {
        var (before, after) = (View(Rollout.None, newSilos: 0), View(Rollout.None, newSilos: 0, silent: 2));

        var moved = Subscribers.Where(id => !before.HomeOf(id)!.Equals(after.HomeOf(id)));

        Assert.Equal(Subscribers.Where(id => before.HomeOf(id)!.Equals(Silos(3)[2])), moved);
        Assert.NotEqual(before.Fingerprint, after.Fingerprint);
        Assert.Equal(before.Fingerprint, View(Rollout.None, newSilos: 0).Fingerprint);
    }

    [Theory, InlineData(0), InlineData(0, 1), InlineData(2)]
    public void Failover_gives_the_new_version_nobody_outside_its_cohort(params int[] silent)
    {
        var (healthy, view) = (View(RolloutPlanTests.Running, newSilos: 1), View(RolloutPlanTests.Running, newSilos: 1, silent));
        var canary = Silos(3)[2];
        var cohort = Subscribers.Where(id => healthy.HomeOf(id)!.Equals(canary)).ToList();

        Assert.NotEmpty(cohort);
        Assert.Equal(silent.Contains(2) ? [] : cohort, Subscribers.Where(id => view.HomeOf(id)!.Equals(canary)));
        Assert.Equal(Subscribers.Except(cohort), Subscribers.Where(id => view.Forbids(id, canary)));
    }

    [Fact]
    public void Cohort_stays_on_the_new_version_while_the_next_step_settles()
    {
        var before = View(RolloutPlanTests.Running, newSilos: 1);
        var next = RolloutPlanTests.Running with { Step = RolloutPlanTests.Running.Step + 1 };

        var settling = new HomeView(new RolloutPlan(next, before.Plan.Silos, isSettling: true, before.Plan.Admitted), before.Silent);

        Assert.Equal(Subscribers.Select(before.HomeOf), Subscribers.Select(settling.HomeOf));
        Assert.Equal(before.Fingerprint, settling.Fingerprint);
        Assert.NotEqual(before.Fingerprint, View(next, newSilos: 1).Fingerprint);
    }

    // The last silos of three run the new version.
    private static HomeView View(Rollout rollout, int newSilos, params int[] silent)
    {
        var versions = Silos(3).Index().ToDictionary(silo => silo.Item, silo => silo.Index < 3 - newSilos ? RolloutPlanTests.Old : RolloutPlanTests.New);
        return new HomeView(new RolloutPlan(rollout, versions, isSettling: false), silent.Select(index => Silos(3)[index]).ToHashSet());
    }

    private static SiloAddress[] HomesAmong(SiloAddress[] silos) => [.. Subscribers.Select(id => Homes.Of(id, silos))];

    private static SiloAddress[] Silos(int count, int generation = 1) =>
        [.. Enumerable.Range(1, count).Select(number => SiloAddress.New(IPAddress.Parse($"10.0.0.{number}"), 11_111, generation))];
}
