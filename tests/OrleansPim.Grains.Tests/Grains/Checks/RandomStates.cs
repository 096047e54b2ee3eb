using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Checks;

/// <summary>Seeded subscribers whose address book has packed, plain, replaced and deleted items.</summary>
internal static class RandomStates
{
    public static Change NewChange(Random random)
    {
        var name = NewName(random);
        return random.Next(10) switch
        {
            < 6 => StateWorld.NewContact(name.Value, body: $"body {random.Next()}"),
            < 9 => new DeleteItem { Collection = CollectionId.Contacts, Name = name },
            _ => new MoveItem { Collection = CollectionId.Contacts, Name = name, Destination = CollectionId.Contacts, DestinationName = NewName(random) },
        };
    }

    public static ItemName NewName(Random random) => new($"{"cCü"[random.Next(3)]}{random.Next(12)}");

    /// <summary>Returns the world, and its state as an opening has it: a packed snapshot from the middle, and the later entries.</summary>
    public static (StateWorld World, SubscriberState Loaded) Create(int seed)
    {
        var (world, random) = (StateWorld.WithEveryMutation(seed), new Random(seed));
        for (var step = 0; step < 150; step++)
            world.Change(NewChange(random));
        var (packed, count) = (StateWorld.Pack(world.State).Build(), world.Entries.Count);
        for (var step = 0; step < 30; step++)
            world.Change(NewChange(random));
        return (world, world.Entries.Skip(count).Aggregate(packed, (state, entry) => state.Apply(entry)));
    }
}
