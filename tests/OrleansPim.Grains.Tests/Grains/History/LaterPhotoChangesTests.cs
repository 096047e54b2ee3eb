using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.History;

/// <summary>Goal: the history and an undo know what became of a photo, at a limited cost. Method: a ledger on simulated regions.</summary>
public sealed class LaterPhotoChangesTests
{
    private static readonly CollectionId Root = CollectionId.Photos, Trip = Root with { Name = "trip" }, Rome = Root with { Name = "rome" };

    private readonly SimulatedCluster _cluster = new(3, seed: 4);
    private readonly SubscriberWorld _world;

    public LaterPhotoChangesTests() => _world = new SubscriberWorld(_cluster);

    [Fact]
    public Task Page_with_a_deleted_photo_reads_no_more_segments_after_ten_times_the_later_history() => RunAsync(async () =>
    {
        const int Later = HistoryReader.LookAhead + 200;
        await ChangeAsync(Photo("a.jpg", "a"));
        var deletion = await ChangeAsync(Delete("a.jpg"));

        await EditContactAsync(Later);
        var young = await CountReadsAsync(deletion);
        await EditContactAsync(9 * Later);
        var old = await CountReadsAsync(deletion);

        Assert.True(old <= young, $"{young} reads, then {old}.");
    });

    [Theory]
    [InlineData("undo", "rename edit", "b.jpg"), InlineData("undo", "edit rename", "b.jpg"), InlineData("undo", "rename edit folder", "rome/b.jpg")]
    [InlineData("entries", "rename edit", "b.jpg"), InlineData("entries", "edit rename folder", "rome/b.jpg")]
    [InlineData("undo", "rename edit delete other", null), InlineData("entries", "rename edit delete other", null)]
    public Task Undo_of_an_upload_names_the_photo_that_was_renamed_and_edited(string way, string laterChanges, string? kept) => RunAsync(async () =>
    {
        var upload = await ChangeAsync(Photo("a.jpg", "a"));
        await ChangeLaterAsync(laterChanges);
        var before = await ListAsync();

        var named = await UndoAndNameKeptAsync(way, upload);

        Assert.Equal(kept, named);
        Assert.Equal(before, await ListAsync());
    });

    [Theory, InlineData("undo"), InlineData("entries")]
    public Task Undo_of_an_upload_and_its_edit_names_the_photo_that_was_renamed_and_edited_again(string way) => RunAsync(async () =>
    {
        var upload = await ChangeAsync(Photo("a.jpg", "a"));
        var edit = await ChangeAsync(Photo("a.jpg", "retouched"));
        await ChangeLaterAsync("rename edit");

        Assert.Equal("b.jpg", await UndoAndNameKeptAsync(way, upload with { Last = edit.Last }));
    });

    [Theory, InlineData("undo"), InlineData("entries")]
    public Task Undo_of_an_upload_does_not_name_an_older_photo_that_was_restored_to_its_name(string way) => RunAsync(async () =>
    {
        await ChangeAsync(Photo("a.jpg", "older"));
        var deletion = await ChangeAsync(Delete("a.jpg"));
        var upload = await ChangeAsync(Photo("a.jpg", "a"));
        await ChangeLaterAsync("delete");
        await UndoAsync(Undo(deletion));
        await ChangeLaterAsync("rename");

        Assert.Null(await UndoAndNameKeptAsync(way, upload));
        Assert.Equal(["b.jpg older"], await ListAsync());
    });

    [Theory]
    [InlineData("rename", "b.jpg a", "b.jpg"), InlineData("rename edit folder", "rome/b.jpg edited", "rome/b.jpg")]
    [InlineData("edit", "a.jpg edited", "a.jpg"), InlineData("rename delete", "a.jpg a", null)]
    public Task Restoring_all_after_some_returns_no_photo_twice(string laterChanges, string first, string? kept) => RunAsync(async () =>
    {
        await ChangeAsync(Photo("a.jpg", "a"), Photo("twin.jpg", "a"));
        var deletion = await ChangeAsync(Delete("a.jpg"), Delete("twin.jpg"));
        await UndoAsync(Undo(deletion) with { OnlyRemovals = true, Only = [new ChangeId(deletion.First, 0)] });
        await ChangeLaterAsync(laterChanges);

        var result = await UndoAsync(Undo(deletion) with { OnlyRemovals = true });

        Assert.Equal([first, "twin.jpg a"], await ListAsync());
        Assert.Equal(kept, result.KeptItems?.Single().ToString());
    });

    [Theory, InlineData(true), InlineData(false)]
    public Task Restored_twin_with_a_numbered_name_is_not_taken_for_the_return_of_a_photo(bool restoresAll) => RunAsync(async () =>
    {
        await ChangeAsync(Photo("a.jpg", "a"), Photo("a (1).jpg", "a"));
        var ofTwin = await ChangeAsync(Delete("a (1).jpg"));
        var ofPhoto = await ChangeAsync(Delete("a.jpg"));
        await UndoAsync(Undo(ofTwin));
        var all = Undo(ofTwin with { Last = ofPhoto.Last }) with { OnlyRemovals = true };

        var result = await UndoAsync(restoresAll ? all : all with { Only = [new ChangeId(ofPhoto.First, 0)] });

        Assert.Equal(["a (1).jpg a", "a.jpg a"], await ListAsync());
        Assert.Null(result.KeptItems);
    });

    [Fact]
    public Task Removed_folders_do_not_count_as_numbered_photos() => RunAsync(async () =>
    {
        var creation = await ChangeAsync(new CreateCollection { Collection = Trip }, new CreateCollection { Collection = Rome });

        var result = await RestoreAsync(UndoEntries(creation));

        Assert.Equal(Root, Assert.Single(FolderTree.Of(await _world.InspectAsync(), Root)).Id);
        Assert.Equal(0, result.Numbered);
    });

    [Theory, InlineData("undo", "delete other"), InlineData("restore", "delete other"), InlineData("restore", "edit")]
    public Task Result_counts_the_photos_that_got_a_number(string way, string laterChanges) => RunAsync(async () =>
    {
        var upload = await ChangeAsync(Photo("a.jpg", "a"), Photo("b.jpg", "b"));
        var deletion = await ChangeAsync(Delete("b.jpg"));
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        await ChangeLaterAsync(laterChanges);
        var undo = Undo(deletion with { Last = deletion.Last + 1 });

        var numbered = way == "undo" ? (await UndoAsync(undo)).Numbered : (await RestoreAsync(new RestoreRequest { Sequence = upload.Last })).Numbered;

        Assert.Equal(1, numbered);
        Assert.Equal(["a (2).jpg", "a.jpg", "b.jpg"], (await ListAsync()).Select(photo => photo[..photo.LastIndexOf(' ')]));
    });

    private static PutItem Photo(string name, string body) => new()
    {
        Collection = Root,
        Name = new ItemName(name),
        ContentType = "image/jpeg",
        TakenAt = "2019-05-01T10:00:00",
        Body = Encoding.UTF8.GetBytes(body),
    };

    private static DeleteItem Delete(string name) => new() { Collection = Root, Name = new ItemName(name) };

    private static MoveItem Move(string name, CollectionId folder, string to) =>
        new() { Collection = Root, Name = new ItemName(name), Destination = folder, DestinationName = new ItemName(to) };

    private static RestoreRequest UndoEntries(ChangeSpan span) =>
        new() { Sequence = span.First - 1, OnlyRestores = true, OnlyEntries = [span.First, span.Last] };

    private async Task<string?> UndoAndNameKeptAsync(string way, ChangeSpan span)
    {
        var kept = way == "undo" ? (await UndoAsync(Undo(span))).KeptItems : (await RestoreAsync(UndoEntries(span))).KeptItems;
        return kept?.Single().ToString();
    }

    // Applies the named changes to a.jpg, in order.
    private async Task ChangeLaterAsync(string changes)
    {
        var name = "a.jpg";
        foreach (var word in changes.Split(' '))
        {
            Change[] steps = word switch
            {
                "rename" => [Move(name, Root, "b.jpg")],
                "edit" => [Photo(name, "edited")],
                "delete" => [Delete(name)],
                "other" => [Photo(name, "other")],
                _ => [new CreateCollection { Collection = Trip }, Move(name, Trip, name), new TransferCollection { Collection = Trip, Destination = Rome }],
            };
            foreach (var step in steps)
                await ChangeAsync(step);
            name = word == "rename" ? "b.jpg" : name;
        }
    }

    private async Task EditContactAsync(int times)
    {
        foreach (var some in Enumerable.Range(0, times).Chunk(400))
            await Task.WhenAll(some.Select(number => ChangeAsync(StateWorld.NewContact("ann", body: $"FN:Ann {number}"))));
    }

    // Counts the reads of a page and of its details in a new activation, once it has opened the ledger.
    // Indexes do not count: they form a list that begins at the head, so every read of an old entry passes the later ones.
    private async Task<int> CountReadsAsync(ChangeSpan deletion)
    {
        var (cold, reads) = (new SubscriberWorld(_cluster, _cluster.NewProcess()), 0);
        var reader = new HistoryReader(cold.Ledger, new ContentChunks(cold.Ledger.Blobs));
        await cold.InspectAsync();
        foreach (var region in _cluster.Faults)
            region.FailsRead = key => !key.Value.StartsWith(LedgerKeys.IndexPrefix, StringComparison.Ordinal) && Interlocked.Increment(ref reads) < 0;

        var page = await reader.ReadAsync(Caller.Service, new HistoryRequest { Before = deletion.Last + 1, OnlyRemovals = true }, CancellationToken.None);
        var details = await reader.ReadAsync(Caller.Service, new DetailsRequest(deletion, default, OnlyRemovals: true), CancellationToken.None);

        Assert.Equal((false, false), (page.Events.Single().IsBack, details.Changes.Single().IsBack));
        return reads;
    }

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync();
        await test();
    });

    private UndoRequest Undo(ChangeSpan span) => new() { Order = new RequestId(_cluster.Ids.NextId()), Spans = [span] };

    private Task<UndoResult> UndoAsync(UndoRequest request)
    {
        var undoing = new Undoing(_world.Ledger, _world.Changes, _world.HistoryRestore, new RestoreQueue(_world.Ledger, _world.HistoryRestore));
        return undoing.RunAsync(Caller.Service, request, CancellationToken.None);
    }

    private Task<RestoreResult> RestoreAsync(RestoreRequest request) => _world.HistoryRestore.RunAsync(Caller.Service, request, CancellationToken.None);

    private async Task<List<string>> ListAsync()
    {
        var photos = from folder in FolderTree.Of(await _world.InspectAsync(), Root)
                     from photo in folder.Items.Items
                     select $"{new SkippedItem(folder.Id, new ItemName(photo.Name))} {photo.Body.ToStringUtf8()}";
        return [.. photos.Order(StringComparer.Ordinal)];
    }

    private async Task<ChangeSpan> ChangeAsync(params Change[] changes)
    {
        var result = await _world.ChangeAsync(changes);
        Assert.True(result.IsCommitted);
        return new ChangeSpan(result.Sequence, result.Sequence, SubscriberWorld.Device);
    }
}
