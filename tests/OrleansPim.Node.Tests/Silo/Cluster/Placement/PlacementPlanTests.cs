using System.Net;
using OrleansPim.Silo.Cluster.Placement;

namespace OrleansPim.Tests.Silo.Cluster.Placement;

public sealed class PlacementPlanTests
{
    [Theory, InlineData(1_000), InlineData(1_000, 950, 1_050), InlineData(12, 2), InlineData(0, 0)]
    public void Silos_that_are_roughly_even_keep_every_activation_local(params int[] activations) => Assert.Equal(activations, Rebalance(activations));

    [Theory, InlineData(1), InlineData(3), InlineData(27)]
    public void Empty_silo_receives_its_share_and_no_more_however_many_others_there_are(int others)
    {
        var after = Rebalance([0, .. Enumerable.Repeat(2_800, others)]);

        var average = 2_800 * others / (others + 1);
        Assert.All(after, count => Assert.InRange(count, average - others, average + others));
    }

    [Fact]
    public void Receivers_are_served_in_proportion_to_what_they_lack() => Assert.Equal([400, 400, 400], Rebalance([0, 300, 900]));

    [Fact]
    public void Silo_that_did_not_answer_itself_keeps_its_activations() =>
        Assert.Null(new PlacementPlan(Silo(2), new Dictionary<SiloAddress, int> { [Silo(0)] = 0, [Silo(1)] = 500 }).TakeReceiver(1));

    // Each silo replaces all its activations once, by the same plan.
    private static int[] Rebalance(int[] activations)
    {
        var counts = activations.Index().ToDictionary(silo => Silo(silo.Index), silo => silo.Item);
        var after = new int[activations.Length];
        foreach (var (index, count) in activations.Index())
        {
            var plan = new PlacementPlan(Silo(index), counts);
            for (uint grain = 0; grain < count; grain++)
                after[plan.TakeReceiver(grain)?.Endpoint.Port - 1 ?? index]++;
        }

        return after;
    }

    private static SiloAddress Silo(int index) => SiloAddress.New(IPAddress.Loopback, index + 1, 1);
}
