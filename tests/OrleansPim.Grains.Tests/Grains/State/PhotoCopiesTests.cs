using System.Security.Cryptography;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Goal: equal photos count once, however they came about, and albums have their own limit. Method: random changes against a plain count.</summary>
public sealed class PhotoCopiesTests
{
    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Bytes_are_those_of_the_distinct_contents_after_every_change_and_after_a_snapshot(int seed)
    {
        var (world, random, copied) = (new StateWorld(seed), new Random(seed), 0);
        for (var step = 0; step < 300; step++)
        {
            world.Change(RandomChange(random, (folder, name) => Put(folder, name, random.Next(4))));

            var lengths = world.State.Collections.Values.SelectMany(collection => collection.Items.Items).Select(item => item.Length).ToList();
            Assert.Equal((lengths.Distinct().Sum(), lengths.Distinct().Sum()), (world.State.Bytes, StateWorld.Reload(world.State).Bytes));
            copied += lengths.Sum() > world.State.Bytes ? 1 : 0;
        }

        Assert.InRange(copied, 100, 300);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Tags_and_file_numbers_are_found_exactly_while_their_photos_exist(int seed)
    {
        var (world, random, owner) = (new StateWorld(seed), new Random(seed), SubscriberId.Parse("ann"));
        var files = new NumberedFiles(owner);
        var tags = new HashSet<ItemTag>();
        var places = new HashSet<(CollectionId Folder, ItemName Name)>();
        for (var step = 0; step < 300; step++)
        {
            var earlier = world.State;
            world.Change(RandomChange(random, (folder, name) => PutEitherWay(folder, name, [(byte)random.Next(8)], isInline: random.Next(2) == 0)));

            // The index may skip states, or be asked about an earlier one.
            if (random.Next(2) == 0)
                Check(random.Next(8) == 0 ? earlier : world.State);
        }

        Check(StateWorld.Pack(world.State).Build());

        void Check(SubscriberState state)
        {
            var photos = state.Collections.Values.SelectMany(folder => folder.Items.Items, (folder, item) => (folder.Id, Item: item))
                .ToDictionary(photo => (photo.Id, new ItemName(photo.Item.Name)), photo => ItemTag.Of(photo.Item));
            tags.UnionWith(photos.Values);
            places.UnionWith(photos.Keys);
            Assert.All(tags, tag => Assert.Equal(photos.ContainsValue(tag), state.Copies.Has(tag)));
            foreach (var place in places)
                Assert.Equal(photos.ContainsKey(place) ? place : null, files.Find(state, FileNumber.Of(owner, place.Folder, place.Name.Value)));
            Assert.InRange(files.EstimatedMemory, 100 * photos.Count, 3 * 110 * photos.Count);
        }
    }

    [Fact]
    public void Content_that_only_claims_the_hash_of_another_counts_in_full()
    {
        var (world, honest) = (new StateWorld(seed: 4), Put(CollectionId.Photos, new ItemName("a.jpg"), 1));

        world.Change(honest, honest with { Name = new ItemName("b.jpg"), Content = honest.Content! with { Chunks = [new ChunkId(new string('f', 64))] } });

        Assert.Equal(2 * honest.Content.Length, world.State.Bytes);
    }

    [Fact]
    public void Summary_has_the_copies_only_where_version_5_does_not_compare_it()
    {
        var world = new StateWorld(seed: 5);
        world.Change(Put(CollectionId.Photos, new ItemName("a.jpg"), 0), Put(CollectionId.Photos, new ItemName("b.jpg"), 0));

        var outer = StoredSummary.Parser.ParseFrom(world.State.Summarize(8 * 1024));
        var inner = StoredSummary.Parser.ParseFrom(Brotli.Inflate(outer.Brotli.Span, outer.Length, 64 * 1024));

        Assert.Equal((10_000L, 20_000L, 0L), (outer.CopyBytes, inner.Bytes, inner.CopyBytes));
    }

    [Fact]
    public void Albums_end_at_their_limit_and_leave_room_for_other_properties()
    {
        var world = new StateWorld(seed: 6);
        foreach (var numbers in Enumerable.Range(0, PhotoPropertyNames.MaximumForAlbums).Chunk(1_000))
        {
            var titles = numbers.SelectMany(number => Album.SetTitle(AlbumId.Derive($"{number}"), "A").Properties).ToDictionary();
            foreach (var some in titles.Chunk(PutCollectionProperties.MaximumCount))
                Assert.True(world.Change(new PutCollectionProperties { Collection = CollectionId.Photos, Properties = some.ToDictionary() }).IsCommitted);
        }

        var name = new PutCollectionProperties { Collection = CollectionId.Photos, Properties = new Dictionary<string, string?> { ["{DAV:}x"] = "y" } };
        Assert.Equal(LimitKind.Properties, world.Change(Album.SetTitle(AlbumId.Derive("more"), "B")).Refusal?.Limit?.Kind);
        Assert.All([Album.SetTitle(AlbumId.Derive("7"), "Renamed"), name], change => Assert.True(world.Change(change).IsCommitted));
        Assert.Equal(StateWorld.RecordsOf(world.State), StateWorld.RecordsOf(StateWorld.Reload(world.State)));
    }

    private static Change RandomChange(Random random, Func<CollectionId, ItemName, PutItem> put)
    {
        return random.Next(8) switch
        {
            < 3 => put(Folder(), Name()),
            3 => new DeleteItem { Collection = Folder(), Name = Name() },
            4 => new MoveItem { Collection = Folder(), Name = Name(), Destination = Folder(), DestinationName = Name(), Overwrite = true, Copy = Coin() },
            5 => new TransferCollection { Collection = Folder(), Destination = Folder(), Overwrite = true, Copy = Coin() },
            6 => new CreateCollection { Collection = Folder() },
            _ => new DeleteCollection { Collection = Folder() },
        };

        CollectionId Folder() => CollectionId.Photos with { Name = ((string[])["", "a", "b", "a/c"])[random.Next(4)] };

        ItemName Name() => new($"{random.Next(3)}.jpg");

        bool Coin() => random.Next(2) == 0;
    }

    private static PutItem PutEitherWay(CollectionId folder, ItemName name, byte[] body, bool isInline)
    {
        var put = new PutItem { Collection = folder, Name = name, ContentType = "image/jpeg" };
        var hash = Convert.ToHexStringLower(SHA256.HashData(body));
        var content = new ContentReference { Sha256 = hash, Length = body.Length, Chunks = [new(hash)] };
        return isInline ? put with { Body = body } : put with { Content = content };
    }

    private static PutItem Put(CollectionId folder, ItemName name, int content) => new()
    {
        Collection = folder,
        Name = name,
        ContentType = "image/jpeg",
        Content = new ContentReference { Sha256 = new string((char)('0' + content), 64), Length = 10_000 << content, Chunks = [new($"{content:x64}")] },
    };
}
