using System.Runtime.CompilerServices;
using OrleansPim.Grains.State;
using TestOrder;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Goal: what an idle subscriber costs stays within its promise. Method: measure the heap around it, with nothing beside it.</summary>
[Collection(LoneMeasurementCollection.Name)]
[Trait("Category", "Slow")]
public sealed class StateMemoryTests
{
    private const int Limit = 1_000_000;

    [Fact]
    public void Five_hundred_contacts_cost_at_most_one_megabyte()
    {
        var world = new StateWorld(seed: 4);
        for (var i = 0; i < 1_200; i++)
        {
            var uid = $"{i % 500:D8}-1111-2222-3333-444444444444";
            world.Change(StateWorld.NewContact($"{uid}.vcf", uid, new string((char)('a' + (i % 26)), 600)));
        }

        var records = StateWorld.RecordsOf(world.State);

        var before = GC.GetTotalMemory(forceFullCollection: true);
        var builder = SubscriberState.NewBuilder();
        foreach (var record in records)
            builder.Add(record);
        var state = builder.Build();
        var cost = GC.GetTotalMemory(forceFullCollection: true) - before;

        Assert.Equal(500, state.ItemCount);
        Assert.True(cost < Limit, $"{cost} bytes");
        GC.KeepAlive(records);
    }

    [Theory, InlineData("plain", 1_900_000), InlineData("packed", 400_000), InlineData("without bodies", 250_000)]
    public void Typical_subscriber_costs_what_its_state_estimates(string form, long limit)
    {
        var world = new StateWorld(seed: 5);
        foreach (var batch in new TypicalItems(seed: 5).Import())
            world.Change(batch);

        // The first load fills the runtime's pools. The median, because what earlier tests left behind may be freed during any one measurement.
        var estimate = Load(world.State, form).EstimatedMemory;
        var cost = Enumerable.Range(0, 7).Select(_ => Measure(world.State, form)).Order().ElementAt(3);

        Assert.InRange(cost, 1, limit);
        Assert.InRange(estimate, cost * 0.7, cost * 1.3);
        GC.KeepAlive(world);
    }

    // Several states, so that the test runner's own allocations do not count.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long Measure(SubscriberState state, string form)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var states = Enumerable.Range(0, 10).Select(_ => Load(state, form)).ToArray();
        var cost = (GC.GetTotalMemory(forceFullCollection: true) - before) / states.Length;
        GC.KeepAlive(states);
        return cost;
    }

    private static SubscriberState Load(SubscriberState state, string form) => form switch
    {
        "plain" => StateWorld.Reload(state),
        "packed" => StateWorld.Pack(state).Build(),
        _ => StateWorld.Pack(state, withBodies: false).BuildPartial(),
    };
}
