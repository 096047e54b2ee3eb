using Google.Protobuf;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Tests.Grains.State.Packing;

public sealed class ItemPackerTests
{
    private static readonly ListRequest Listing = new() { Collection = CollectionId.Contacts };

    [Fact]
    public void Every_kind_of_item_survives_packing()
    {
        var world = StateWorld.WithEveryMutation(seed: 1);
        world.Change(StateWorld.NewContact("plain.vcf", "plain"), StateWorld.NewContact("müller"), StateWorld.NewContact("other", "ü"));
        world.Change(StateWorld.NewContact("empty", body: string.Empty));
        var contacts = world.State.FindCollection(CollectionId.Contacts)!;
        var plain = contacts.Items.Find("plain.vcf")!;
        byte[] unknownField = [0xF8, 0x07, 0x01];
        var newer = StoredItem.Parser.ParseFrom([.. new StoredItem(plain) { Name = "newer", Uid = "newer" }.ToByteArray(), .. unknownField]);
        var rival = new StoredItem(plain) { Name = "rival", Sequence = plain.Sequence + 1 };
        var state = world.State.With(contacts with { Items = contacts.Items.Put(newer).Put(rival).Put(new StoredItem(plain) { Name = "bare", Uid = "" }) });

        var packed = StateWorld.Pack(state).Build();

        Assert.Equal(StateWorld.RecordsOf(state), StateWorld.RecordsOf(packed));
        Assert.Equal("rival", packed.FindCollection(CollectionId.Contacts)!.Items.FindByUid("plain"));
        Assert.Null(packed.FindCollection(CollectionId.Contacts)!.Items.FindByUid(string.Empty));
    }

    [Fact]
    public void Collection_of_several_blocks_survives_packing_and_its_copy_adds_no_bodies()
    {
        var (world, items) = (new StateWorld(seed: 2), new TypicalItems(seed: 2));
        for (var batch = 0; batch < 44; batch++)
            world.Change([.. Enumerable.Range(0, 25).Select(_ => items.NewContact())]);
        var alone = StateWorld.Pack(world.State).Build();
        world.Change(new TransferCollection { Collection = CollectionId.Contacts, Destination = CollectionId.Contacts with { Name = "copy" }, Copy = true });

        var packed = StateWorld.Pack(world.State).Build();

        Assert.Equal((2_200, alone.Bodies.EstimatedMemory), (packed.ItemCount, packed.Bodies.EstimatedMemory));
        Assert.Equal(StateWorld.RecordsOf(world.State), StateWorld.RecordsOf(packed));
    }

    [Fact]
    public void Body_that_is_not_loaded_is_unavailable_and_never_empty()
    {
        var state = NewState();

        var partial = StateWorld.Pack(state, withBodies: false).BuildPartial();

        Assert.Equal(["a", "b"], StateReads.List(partial, Listing with { WithBodies = false })!.Items.Select(item => item.Info.Name.Value));
        Assert.Equal(state.Size, partial.Size);
        Assert.Throws<QuorumUnavailableException>(() => StateReads.List(partial, Listing with { WithBodies = true }));
        Assert.Throws<QuorumUnavailableException>(() => StateWorld.RecordsOf(partial));
        Assert.Throws<QuorumUnavailableException>(() => StateWorld.Pack(partial));
    }

    [Theory]
    [InlineData("bodies missing"), InlineData("bodies longer than stated"), InlineData("bodies shorter than stated"), InlineData("bodies state 4 GB")]
    [InlineData("body outside its block"), InlineData("column too short"), InlineData("names out of order"), InlineData("name also deleted")]
    public void Damaged_block_is_corrupt_at_once(string damage)
    {
        var records = NewState().ToPackedRecords().Select(record => StateRecord.Parser.ParseFrom(record.Bytes.Span)).ToList();
        var (itemsAt, bodies) = (records.FindIndex(record => record.ItemBlock is not null), records[^1].BodyBlock);
        var items = records[itemsAt].ItemBlock;
        Action change = damage switch
        {
            "bodies missing" => () => records.RemoveAt(records.Count - 1),
            "bodies longer than stated" => () => bodies.Length--,
            "bodies shorter than stated" => () => bodies.Length++,
            "bodies state 4 GB" => () => bodies.Length = uint.MaxValue,
            "body outside its block" => () => items.BodyDistance[1]++,
            "column too short" => () => items.Sequence.RemoveAt(1),
            "names out of order" => () => items.Name[1] = "a",
            _ => () => records.Insert(itemsAt, new StateRecord { Tombstone = new StoredTombstone { Name = "a", Sequence = 1 } }),
        };
        Assert.Equal(2, Build(records).ItemCount);

        change();

        Assert.Throws<CorruptReplicasException>(() => Build(records));
    }

    private static SubscriberState Build(List<StateRecord> records)
    {
        var builder = SubscriberState.NewBuilder();
        records.ForEach(record => builder.Add(record.ToByteArray()));
        return builder.Build();
    }

    private static SubscriberState NewState()
    {
        var world = new StateWorld(seed: 3);
        world.Change(StateWorld.NewContact("a", body: "one"), StateWorld.NewContact("b", body: "two"));
        return world.State;
    }
}
