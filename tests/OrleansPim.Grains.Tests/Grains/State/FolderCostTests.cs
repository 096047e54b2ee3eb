using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Photos;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Tests.Grains.State;

/// <summary>
/// Goal: a call costs the same however many other folders and names there are. Method: compare its allocations at two sizes. A walk need not allocate, so
/// some unrelated folders are also cut out of the tree, and fail any code that visits them.
/// </summary>
public sealed class FolderCostTests
{
    private static readonly CollectionId Day = Folder("2000/03/04"), Missing = Folder("2000/03/none");
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");

    // Worlds are copied before a change.
    private static readonly ConcurrentDictionary<int, StateWorld> Daily = [];

    [Fact]
    public void Commits_reads_and_their_checks_visit_no_unrelated_folder()
    {
        var (few, many) = (WithDailyFolders(700), WithDailyFolders(7_000));
        Assert.InRange(CutOut(RootOf(many.State.Collections), "2010/06/"), 5, 30);
        Assert.Throws<NullReferenceException>(() => many.State.Collections.Keys.ToList());
        Change[] changes =
        [
            StateWorld.NewContact("bob"),
            NewFile(Day, "a.jpg"),
            new CreateCollection { Collection = Folder("2000/03/04/new") },
            new TransferCollection { Collection = Day, Destination = Missing },
            new DeleteCollection { Collection = Folder("2000/03") },
            new DeleteItem { Collection = Missing, Name = new ItemName("a.jpg") },
        ];

        foreach (var change in changes)
            AssertSameCost(world => Commit(world.Copy(), change), few, many);
        foreach (var id in (CollectionId[])[CollectionId.Contacts, Day, Folder("2000"), Missing])
            AssertSameCost(world => Read(world.State, id), few, many);

        // The root has ten times the years.
        Read(many.State, CollectionId.Photos);
    }

    [Fact]
    public void Put_that_displaces_a_hidden_photo_visits_no_other_folder()
    {
        var hidden = NewFile(Day, "a.jpg") with { Properties = new Dictionary<string, string?> { [PhotoPropertyNames.Hidden] = "1" } };
        var (few, many) = (WithDailyFiles(700), WithDailyFiles(7_000));
        Assert.All([few, many], world => Assert.True(world.Change(hidden).IsCommitted));

        AssertSameCost(world => Assert.Single(DisplacedPhotos.FindHiding(world.State, NewFile(Day, "a.jpg") with { Body = [2] })), few, many);
    }

    [Fact]
    public void Undo_looks_for_a_renamed_photo_only_among_later_changes()
    {
        var (few, many) = (WithDailyFiles(700), WithDailyFiles(7_000));
        var traces = new[] { few, many }.ToDictionary(world => world, world => FollowUndo(world, NewFile(Day, "a.jpg")));
        var move = new MoveItem { Collection = Day, Name = new ItemName("a.jpg"), Destination = Day, DestinationName = new ItemName("b.jpg") };
        Assert.All([few, many], world => Assert.True(world.Change(move).IsCommitted));

        AssertSameCost(world => Assert.Equal([new RestoreDifference(Day, "b.jpg")], traces[world].Plan(world.State).LeftOut), few, many);
    }

    [Fact]
    public void Undo_of_a_move_costs_the_same_for_each_moved_folder()
    {
        var (few, many) = (AllocationsWith(200), AllocationsWith(2_000));

        Assert.InRange(many, few, 15 * few);

        static long AllocationsWith(int folders)
        {
            var paths = Enumerable.Range(0, folders).Select(number => $"old/{number}").Prepend("old");
            var world = With(paths.Select(path => new CreateCollection { Collection = Folder(path) }));
            var trace = FollowUndo(world, new TransferCollection { Collection = Folder("old"), Destination = Folder("new") });
            return AllocationsOf(() => trace.Plan(world.State));
        }
    }

    [Fact]
    public void Following_restored_photos_costs_the_same_for_each_deleted_folder()
    {
        var (few, many) = (WithHistory(200), WithHistory(2_000));

        AssertLinear(world => world.Entries.Aggregate(new PhotoTrail(), (trail, entry) => trail.Follow(entry)));
        AssertLinear(world => world.Entries.Aggregate(ReturnedPhotos.None, (returned, entry) => returned.Follow(entry)));
        AssertLinear(TraceRelease);

        static ReleaseTrace TraceRelease(StateWorld world)
        {
            var trace = new ReleaseTrace(new RevertRequest { Release = "another" });
            var state = SubscriberState.Empty;
            foreach (var entry in world.Entries)
            {
                var after = state.Apply(entry);
                trace.Follow(state, after, entry);
                state = after;
            }

            return trace;
        }

        void AssertLinear(Func<StateWorld, object> follow)
        {
            var (small, large) = (AllocationsOf(() => follow(few)), AllocationsOf(() => follow(many)));
            Assert.InRange(large, small, 15 * small);
        }

        // A restore fills the folders, and a device deletes them one by one.
        static StateWorld WithHistory(int count)
        {
            var folders = Enumerable.Range(0, count).Select(number => Folder($"old/{number}")).ToList();
            var creations = folders.Prepend(Folder("old")).Select(folder => new CreateCollection { Collection = folder });
            var world = With(creations.Concat<Change>(folders.Select(folder => NewFile(folder, "a.jpg"))));
            var past = world.State;
            Assert.True(world.Change(new DeleteCollection { Collection = Folder("old") }).IsCommitted);
            foreach (var (entry, _) in world.Restore(past, new RestoreScope(Collection: null, Overwrites: true, Removes: true)))
                world.Take(entry);
            foreach (var folder in folders)
                Assert.True(world.Change(new DeleteCollection { Collection = folder }).IsCommitted);
            return world;
        }
    }

    [Theory]
    [InlineData("a", "a,a/b,a/b/c"), InlineData("a/b", "a/b,a/b/c"), InlineData("b", "b/c"), InlineData("c", "")]
    [InlineData("", ",a,a b,a/b,a/b/c,a0,b/c")]
    public void Tree_is_found_among_sorted_ids(string top, string expected)
    {
        var ids = ",a,a b,a/b,a/b/c,a0,b/c".Split(',').Select(Folder).Append(CollectionId.Contacts).ToImmutableSortedSet(CollectionOrder.Instance);

        Assert.Equal(expected, string.Join(',', FolderTree.Among(ids, Folder(top)).Select(id => id.Name)));
    }

    [Fact]
    public void Mass_deletion_of_a_restored_folder_is_summarized_without_a_visit_of_its_subfolders()
    {
        var world = WithDailyFolders(700);
        world.Change(NewFile(Day, "a.jpg"));
        Assert.InRange(CutOut(RootOf(world.State.Collections), "2001/06/"), 5, 30);

        Assert.True(DeletionWindows.IsSettled(world.State, new StoredDeletionWindow { Key = CollectionId.Photos.ToKey(), Items = 1 }));
        Assert.False(DeletionWindows.IsSettled(world.State, new StoredDeletionWindow { Key = CollectionId.Photos.ToKey(), Items = 2 }));
    }

    [Fact]
    public void Only_the_first_lookup_of_a_file_number_visits_unchanged_folders()
    {
        var (world, files) = (WithDailyFolders(700), new NumberedFiles(Ann));
        Assert.Null(files.Find(world.State, FileNumber.Of(Ann, Day, "a.jpg")));
        Assert.InRange(CutOut(RootOf(world.State.Collections), "2001/06/"), 5, 30);

        world.Change(NewFile(Day, "a.jpg"));

        Assert.Equal((Day, new ItemName("a.jpg")), files.Find(world.State, FileNumber.Of(Ann, Day, "a.jpg")));
        Assert.Null(files.Find(world.State, FileNumber.Of(Ann, Day, "b.jpg")));
    }

    [Fact]
    public void New_decomposed_name_is_looked_up_without_a_scan_of_its_folder()
    {
        var (few, many) = (WithKoreanFiles(200), WithKoreanFiles(2_000));
        var name = new ItemName(KoreanName(2_001));

        AssertSameCost(world => Assert.Equal(name, StoredSpellings.Find(world.State, CollectionId.Photos, name)), few, many);
    }

    [Theory]
    [InlineData("Vi\u1EC7t", "Vie\u0323\u0302t", "Vi\u1EB9\u0302t")]
    [InlineData("\uD55C\uAE00.jpg", "\u1112\u1161\u11AB\u1100\u1173\u11AF.jpg", "\uD558\u11AB\uAE00.jpg")]
    [InlineData("Z\u00FCrich Caf\u00E9", "Zu\u0308rich Cafe\u0301", "Z\u00FCrich Cafe\u0301")]
    public void Each_spelling_finds_a_file_or_a_folder_that_is_stored_with_another(string composed, string decomposed, string mixed)
    {
        string[] spellings = [composed, decomposed, mixed];
        foreach (var stored in spellings)
        {
            var world = new StateWorld(seed: 1);
            foreach (var folder in (string[])["files", "folders", $"folders/{stored}", $"folders/{stored}/inner", $"folders/{stored} 2", "none"])
                world.Change(new CreateCollection { Collection = Folder(folder) });
            world.Change(NewFile(Folder("files"), stored), NewFile(Folder("files"), $"{stored} 2"), NewFile(Folder("none"), $"{stored} 2"));

            foreach (var asked in spellings.Select(spelling => new ItemName(spelling)))
            {
                Assert.Equal(stored, StoredSpellings.Find(world.State, Folder("files"), asked).Value, StringComparer.Ordinal);
                Assert.Equal(stored, StoredSpellings.Find(world.State, Folder("folders"), asked).Value, StringComparer.Ordinal);
                Assert.Equal(asked, StoredSpellings.Find(world.State, Folder("none"), asked));
            }
        }
    }

    private static void AssertSameCost(Action<StateWorld> call, StateWorld few, StateWorld many)
    {
        var (small, large) = (AllocationsOf(() => call(few)), AllocationsOf(() => call(many)));
        Assert.InRange(large, 0, 2 * small);
    }

    private static long AllocationsOf(Action call)
    {
        call();
        var before = GC.GetAllocatedBytesForCurrentThread();
        call();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    // Commits a change, and chooses it for an undo.
    private static UndoTrace FollowUndo(StateWorld world, Change change)
    {
        var before = world.State;
        Assert.True(world.Change(change).IsCommitted);
        var span = new ChangeSpan(world.State.Sequence, world.State.Sequence, Author: null);
        var trace = new UndoTrace(new UndoRequest { Order = new RequestId(world.Ids.NextId()), Spans = [span] });
        trace.Follow(new EntryChanges(before, world.Entries[^1]));
        return trace;
    }

    // What the grain does with the state for one change, and the history with its entry.
    private static void Commit(StateWorld world, Change change)
    {
        var before = world.State;
        var request = new ChangeRequest { RequestId = new RequestId(world.Ids.NextId()), Device = StateWorld.Device, Changes = [change] };
        var decision = ChangeDecider.Decide(before, request, world.Now);
        Assert.Null(DecisionCheck.FindFault(before, request, decision));
        if (!world.Take(decision, request.RequestId).IsCommitted)
            return;
        var after = world.State;
        Assert.Null(TransitionCheck.FindFault(before, decision.Mutations, after));
        Assert.NotNull(after.Summarize(8 * 1024));
        Assert.NotEqual(before.Digest, after.Digest);
        Assert.InRange(after.StoredLength, 1, after.MaximumLengthFor(CollectionKind.AddressBook, after.EstimatedMemory));
        Assert.Equal(3, after.CollectionsAgainst(CollectionKind.Calendar));
        Assert.Equal(ChangeNotice.KindOf(change.Collection), ChangeNotice.FindKinds(before, after));
        Assert.InRange(new EntryChanges(before, world.Entries[^1]).BulkItems, 0, 2);
    }

    private static void Read(SubscriberState state, CollectionId id)
    {
        var path = id.Kind == CollectionKind.Photos ? id.Name : CallContext.NoFolders;
        var collections = StateReads.Collections(state, path);
        var list = new ListRequest { Collection = id };
        var sync = new SyncRequest { Collection = id, Since = 0 };
        Assert.Null(ReadCheck.FindFault(state, collections, path));
        Assert.False(StateReads.Describe(state, Ann, 0, collections).HasPhotos);
        Assert.Null(ReadCheck.FindFault(state, list, StateReads.List(state, list)));
        Assert.Null(ReadCheck.FindFault(state, sync, StateReads.Sync(state, sync)));
    }

    private static int CutOut(CollectionNode? node, string prefix)
    {
        if (node is null)
            return 0;
        if (node.Height > 1 || !node.Collection.Id.Name.StartsWith(prefix, StringComparison.Ordinal))
            return CutOut(node.Left, prefix) + CutOut(node.Right, prefix);
        CollectionOf(node) = null;
        return 1;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_root")]
    private static extern ref CollectionNode? RootOf(CollectionMap map);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<Collection>k__BackingField")]
    private static extern ref CollectionState? CollectionOf(CollectionNode node);

    private static StateWorld WithDailyFolders(int days)
    {
        var paths =
            from number in Enumerable.Range(0, days)
            from format in (string[])["yyyy", "yyyy/MM", "yyyy/MM/dd"]
            select new DateOnly(2000, 1, 1).AddDays(number).ToString(format, CultureInfo.InvariantCulture);
        return With(paths.Distinct().Select(path => new CreateCollection { Collection = Folder(path) }));
    }

    private static StateWorld WithDailyFiles(int days) => Daily.GetOrAdd(days, CreateDailyFiles).Copy();

    private static StateWorld CreateDailyFiles(int days)
    {
        var world = WithDailyFolders(days);
        var files = world.State.Collections.OfKind(CollectionKind.Photos).Select(folder => NewFile(folder.Id, "day.jpg"));
        foreach (var batch in files.Chunk(ChangeRequest.MaximumChanges))
            Assert.True(world.Change(batch).IsCommitted);
        return world;
    }

    private static StateWorld WithKoreanFiles(int count) => With(Enumerable.Range(0, count).Select(number => NewFile(CollectionId.Photos, KoreanName(number))));

    private static string KoreanName(int number) =>
        $"{(char)(0x1100 + (number % 19))}\u1161{(char)(0x1100 + (number / 19 % 19))}{(char)(0x1161 + (number / 361))}.jpg";

    private static StateWorld With(IEnumerable<Change> changes)
    {
        var world = new StateWorld(seed: 1);
        foreach (var batch in changes.Chunk(ChangeRequest.MaximumChanges))
            Assert.True(world.Change(batch).IsCommitted);
        return world;
    }

    private static PutItem NewFile(CollectionId folder, string name) =>
        new() { Collection = folder, Name = new ItemName(name), ContentType = "image/jpeg", Body = [1] };

    private static CollectionId Folder(string path) => CollectionId.Photos with { Name = path };
}
