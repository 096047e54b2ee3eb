using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State.Format;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Metering;

/// <summary>Goal: the counters of overwritten and deleted items show what an entry did. Method: count the entries of real changes.</summary>
public sealed class ItemEffectsTests
{
    private readonly StateWorld _world = new(seed: 54);

    [Fact]
    public void Only_existing_items_count_as_overwritten_and_a_collection_counts_with_its_items()
    {
        var (ann, bob) = (StateWorld.NewContact("ann"), StateWorld.NewContact("bob"));
        var work = CollectionId.Contacts with { Name = "work" };

        Assert.Equal(new ItemEffects(0, 0), Count(ann, bob, new CreateCollection { Collection = work }));
        Assert.Equal(new ItemEffects(1, 0), Count(StateWorld.NewContact("ann", body: "other"), ann with { Collection = work }, bob with { Collection = work }));
        Assert.Equal(new ItemEffects(0, 1), Count(new DeleteItem { Collection = CollectionId.Contacts, Name = bob.Name }));
        Assert.Equal(new ItemEffects(0, 2), Count(new DeleteCollection { Collection = work }));
    }

    private ItemEffects Count(params Change[] changes)
    {
        var before = _world.State;
        _world.Change(changes);
        Assert.Equal(before.Sequence + 1, _world.State.Sequence);
        return ItemEffects.Of(before, EntryContent.Parser.ParseFrom(_world.Entries[^1].Content).Mutations);
    }
}
