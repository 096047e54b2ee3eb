using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Goal: copies take no more memory after a restart than before. Method: copy, and read the state back.</summary>
public sealed class SharedBodiesTests
{
    [Fact]
    public void Copies_that_come_from_a_snapshot_have_one_body_in_memory()
    {
        var world = new StateWorld(seed: 5);
        world.Change(StateWorld.NewContact("a", body: "one"), StateWorld.NewContact("b", body: "two"));
        world.Change(new TransferCollection { Collection = CollectionId.Contacts, Destination = CollectionId.Contacts with { Name = "copy" }, Copy = true });

        var items = StateWorld.Reload(world.State).Collections.Values.SelectMany(collection => collection.Items.Items).ToLookup(item => item.Name);

        Assert.All(items, copies => Assert.Same(copies.First().Body, copies.Last().Body));
        Assert.NotSame(items["a"].First().Body, items["b"].First().Body);
    }
}
