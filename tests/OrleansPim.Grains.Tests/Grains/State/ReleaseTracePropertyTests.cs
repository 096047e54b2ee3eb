using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.History;
using OrleansPim.Grains.State;

namespace OrleansPim.Tests.Grains.State;

/// <summary>
/// Goal: a revert brings back what a release damaged, and takes nothing from anybody. Method: random histories of two releases over few names, so that contacts
/// and whole address books are renamed, replaced and mixed up all the time; a failing seed becomes a test of its own.
/// </summary>
public sealed class ReleaseTracePropertyTests
{
    private const string Good = "1.0";
    internal const string Bad = "1.1";
    private const int Steps = 60;

    private static readonly CollectionId[] Books =
        [CollectionId.Contacts, new(CollectionKind.AddressBook, "one"), new(CollectionKind.AddressBook, "two")];

    public static TheoryData<int> Seeds => SeedRows.UpTo(10);

    [Theory, MemberData(nameof(Seeds))]
    public void A_revert_takes_nothing_that_others_did(int seed)
    {
        for (var variant = 0; variant < 100; variant++)
        {
            var (world, random) = (new StateWorld(seed), new Random((seed * 1_000) + variant));
            for (var step = 0; step < Steps; step++)
            {
                if (random.Next(5) == 0)
                    world.Release = world.Release == Good ? Bad : Good;
                world.Change(NewChange(random));
            }

            var before = world.State;
            var writers = world.Entries.ToDictionary(entry => entry.Sequence, entry => entry.WriterRelease);
            Revert(world);

            foreach (var book in before.Collections.Values)
            {
                var now = world.State.FindCollection(book.Id);
                Assert.NotNull(now);
                Assert.All(book.Items.Items, item => Assert.NotNull(now.Items.Find(item.Name)));

                // What a release moved there as a whole is its doing, whoever wrote it.
                if (book.Stored.CreatedSequence > 0 && writers[book.Stored.CreatedSequence] == Bad)
                    continue;
                Assert.All(
                    book.Items.Items.Where(item => writers[item.Sequence] == Good),
                    item => Assert.Equal(item.Body, now.Items.Find(item.Name)!.Body));
                Assert.All(book.Items.Tombstones.Where(tombstone => writers[tombstone.Value] == Good), tombstone => Assert.Null(now.Items.Find(tombstone.Key)));
            }

            Assert.All(world.State.Collections.Values, book => Assert.Distinct(book.Items.Items.Where(item => item.Uid.Length > 0).Select(item => item.Uid)));
            Assert.Equal(0, Revert(world));
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Whatever_a_release_did_last_is_undone(int seed)
    {
        for (var variant = 0; variant < 100; variant++)
        {
            var (world, random) = (new StateWorld(seed), new Random((seed * 1_000) + variant));
            for (var step = 0; step < Steps / 2; step++)
                world.Change(NewChange(random));
            var before = world.State;
            world.Release = Bad;
            for (var step = 0; step < random.Next(1, Steps / 4); step++)
                world.Change(NewChange(random));

            Revert(world);

            // Under its own name, or the one that the release gave it.
            Assert.All(before.Collections.Values, book => Assert.All(
                book.Items.Items, item => Assert.Contains(world.State.FindCollection(book.Id)!.Items.Items, now => now.Uid == item.Uid && now.Body == item.Body)));
        }
    }

    /// <summary>Takes back what the release <see cref="Bad"/> did, and tells in how many entries.</summary>
    internal static int Revert(StateWorld world)
    {
        var (trace, state) = (new ReleaseTrace(new RevertRequest { Release = Bad }), SubscriberState.Empty);
        foreach (var entry in world.Entries)
        {
            var after = state.Apply(entry);
            trace.Follow(state, after, entry);
            state = after;
        }

        world.Release = Good;
        var past = trace.ToPast(state);
        var scope = ReleaseHistory.ScopeOf(trace, state.Sequence);
        var entries = 0;
        foreach (var (entry, step) in world.Restore(past, scope))
        {
            Assert.Equal(0, step.Removed);
            world.Take(entry);
            entries++;
        }

        return entries;
    }

    private static Change NewChange(Random random)
    {
        var (book, other) = (Books[random.Next(Books.Length)], Books[random.Next(Books.Length)]);
        var (name, next) = ($"c{random.Next(4)}", new ItemName($"c{random.Next(4)}"));
        return random.Next(20) switch
        {
            < 9 => StateWorld.NewContact(name, $"uid{random.Next(6)}", $"body {random.Next()}") with { Collection = book },
            < 12 => new DeleteItem { Collection = book, Name = new ItemName(name) },
            < 15 => new MoveItem { Collection = book, Name = new ItemName(name), Destination = other, DestinationName = next },
            < 17 => new CreateCollection { Collection = book },
            < 18 => new DeleteCollection { Collection = book },
            _ => new TransferCollection { Collection = book, Destination = other, Copy = random.Next(2) == 0 },
        };
    }
}
