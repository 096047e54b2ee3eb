using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: a photo survives another one with its name, and an edit replaces it. Method: photos with capture times at a whole gateway.</summary>
public sealed class TakenNameTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>
{
    private const string Name = "IMG_0001.JPG", Second = "IMG_0001 (2).JPG", VideoName = "IMG_0001.MOV", SecondVideo = "IMG_0001 (2).MOV";

    private static readonly byte[] Old = Photo("2019:05:01 10:00:00", 20_000), New = Photo("2026:08:02 15:00:00", 30_000);

    // The newest account's own password.
    private Phone? _owner;

    private GatewayHost Host => fixture.Gateway;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DeviceScope.AddPhotos, false), InlineData(DeviceScope.AddPhotos, true), InlineData(DeviceScope.EditPhotos, false)]
    public async Task Both_photos_are_kept_and_the_first_keeps_its_record(DeviceScope scope, bool isChunked)
    {
        var app = await NewAppAsync(scope);
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        await PutAsync(app, Old);
        var place = new PhotoPlace(CollectionId.Photos, new ItemName(Name));
        await account.Photos.EditAsync(new RequestIdSource().Next(), DeviceId.Administration, [place], new PhotoEdit { Caption = "Lake" }, Stop);

        var answer = isChunked ? await SendInChunksAsync(app, New) : await PutAsync(app, New);

        Assert.Equal(204, answer.Code);
        await AssertFilesAsync(app, (Second, Old), (Name, New));
        var items = await account.GetItemsAsync(CollectionId.Photos, [new ItemName(Second), new ItemName(Name)], Stop);
        Assert.Equal(["Lake", null], items.Select(item => PhotoRecord.Of(item!.Info).Caption));
    }

    [Theory]
    [InlineData(DeviceScope.AddPhotos, false), InlineData(DeviceScope.EditPhotos, false), InlineData(DeviceScope.AddPhotos, true)]
    public async Task Picture_that_displaces_a_hidden_one_is_hidden_unless_their_capture_times_differ(DeviceScope scope, bool areDated)
    {
        var app = await NewAppAsync(scope);
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        await PutAsync(app, areDated ? Old : NextcloudHost.Bytes(20_000));
        var place = new PhotoPlace(CollectionId.Photos, new ItemName(Name));
        await account.Photos.EditAsync(new RequestIdSource().Next(), DeviceId.Administration, [place], new PhotoEdit { IsHidden = true }, Stop);

        (await PutAsync(app, areDated ? New : NextcloudHost.Bytes(30_000))).EnsureSuccess();

        var items = await account.GetItemsAsync(CollectionId.Photos, [new ItemName(Second), new ItemName(Name)], Stop);
        Assert.Equal([true, !areDated], items.Select(item => PhotoRecord.Of(item!.Info).IsHidden));
    }

    [Fact]
    public async Task Copy_of_a_visible_photo_is_not_hidden_by_the_name_that_it_takes()
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        var (account, visible) = (Host.Client.Operator.Subscriber(app.Subscriber), NextcloudHost.Bytes(30_000));
        (await app.SendAsync("PUT", app.Photos + "other.jpg", new ByteArrayContent(visible))).EnsureSuccess();
        await PutAsync(app, NextcloudHost.Bytes(20_000));
        var place = new PhotoPlace(CollectionId.Photos, new ItemName(Name));
        await account.Photos.EditAsync(new RequestIdSource().Next(), DeviceId.Administration, [place], new PhotoEdit { IsHidden = true }, Stop);

        (await PutAsync(app, visible)).EnsureSuccess();

        var items = await account.GetItemsAsync(CollectionId.Photos, [new ItemName(Second), new ItemName(Name)], Stop);
        Assert.Equal([true, false], items.Select(item => PhotoRecord.Of(item!.Info).IsHidden));
    }

    [Fact]
    public async Task Undo_gives_the_first_photo_its_name_back()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        await PutAsync(app, Old);
        var undo = await DisplaceAsync(app);

        await Host.Client.Operator.Subscriber(app.Subscriber).History.UndoAsync(undo, Stop);

        await AssertFilesAsync(app, (Name, Old));
    }

    [Theory, InlineData("edit"), InlineData("third"), InlineData("rename"), InlineData("delete")]
    public async Task Undo_that_cannot_give_the_name_back_keeps_the_first_photo(string laterChange)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        await PutAsync(app, Old);
        var undo = await DisplaceAsync(app);
        var later = laterChange switch
        {
            "edit" => PutAsync(app, Photo("2026:08:02 15:00:00", 100)),
            "third" => PutAsync(app, Photo("2026:09:09 09:00:00", 100)),
            "rename" => RenameAsync(app),
            _ => app.SendAsync("DELETE", app.Files() + Name),
        };
        (await later).EnsureSuccess();

        await Host.Client.Operator.Subscriber(app.Subscriber).History.UndoAsync(undo, Stop);

        Assert.Equal(Old, (await app.GetAsync(app.Files() + Uri.EscapeDataString(Second))).Body);
    }

    [Fact]
    public async Task Refused_edit_leaves_no_unfinished_upload()
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        await PutAsync(app, Old);

        Assert.Equal(403, (await SendInChunksAsync(app, Photo("2019:05:01 10:00:00", 25_000))).Code);

        Assert.Equal(0, (await Host.Client.Operator.Subscriber(app.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop)).UploadBytes);
    }

    [Theory, InlineData(DeviceScope.EditPhotos, 204), InlineData(DeviceScope.AddPhotos, 403)]
    public async Task Edit_keeps_the_capture_time_and_needs_the_right_to_replace(DeviceScope scope, int status)
    {
        var app = await NewAppAsync(scope);
        var edit = Photo("2019:05:01 10:00:00", 25_000, offset: "+02:00");
        await PutAsync(app, Old);

        Assert.Equal(status, (await PutAsync(app, edit)).Code);

        await AssertFilesAsync(app, (Name, status == 204 ? edit : Old));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task File_without_a_time_is_an_edit_only_if_it_names_the_stored_version(bool namesVersion)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var undated = NextcloudHost.Bytes(100);
        var tag = (await PutAsync(app, Old)).Headers["ETag"];

        await PutAsync(app, undated, namesVersion ? [("If-Match", tag)] : []);

        await AssertFilesAsync(app, namesVersion ? [(Name, undated)] : [(Second, Old), (Name, undated)]);
    }

    [Theory]
    [InlineData(DeviceScope.AddPhotos, false), InlineData(DeviceScope.AddPhotos, true), InlineData(DeviceScope.EditPhotos, false)]
    public async Task Two_undated_pictures_are_both_kept(DeviceScope scope, bool isChunked)
    {
        var app = await NewAppAsync(scope);
        var (first, second) = (NextcloudHost.Bytes(20_000), NextcloudHost.Bytes(30_000));
        await PutAsync(app, first);

        (await (isChunked ? SendInChunksAsync(app, second) : PutAsync(app, second))).EnsureSuccess();

        await AssertFilesAsync(app, (Second, first), (Name, second));
    }

    [Fact]
    public async Task Midnight_proves_no_edit()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var (first, second) = (Photo("2000:01:01 00:00:00", 10), Photo("2000:01:01 00:00:00", 20));
        await PutAsync(app, first);

        await PutAsync(app, second);

        await AssertFilesAsync(app, (Second, first), (Name, second));
    }

    [Theory, InlineData("notes.txt"), InlineData("._IMG_0001.JPG")]
    public async Task File_that_is_no_photo_is_replaced(string name)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        await app.SendAsync("PUT", app.Files() + name, new ByteArrayContent([1]));

        await app.SendAsync("PUT", app.Files() + name, new ByteArrayContent([2]));

        await AssertFilesAsync(app, (name, [2]));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Files_of_live_photos_stay_pairs_whichever_arrives_first(bool isVideoFirst)
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        var (oldVideo, newVideo) = (Video("2019-05-01T10:00:00+0000"), Video("2026-08-02T15:00:00+0000"));

        for (var round = 0; round < 3; round++)
        {
            await PutPairAsync(app, Old, oldVideo, isVideoFirst);
            await PutPairAsync(app, New, newVideo, isVideoFirst);
        }

        await AssertFilesAsync(
            app, (Second, Old), (SecondVideo, oldVideo), ("IMG_0001 (3).JPG", New), ("IMG_0001 (3).MOV", newVideo), (Name, New), (VideoName, newVideo));
    }

    [Fact]
    public async Task Video_of_the_new_photo_does_not_follow_the_stored_picture()
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        var (earlier, video) = (Photo("2026:08:02 09:00:00", 10), Video("2026-08-02T15:00:00+0000"));
        await PutAsync(app, earlier);

        await PutPairAsync(app, New, video, isVideoFirst: true);

        await AssertFilesAsync(app, (Second, earlier), (Name, New), (VideoName, video));
    }

    [Theory, InlineData("restore"), InlineData("only missing"), InlineData("undo"), InlineData("go back"), InlineData("import")]
    public async Task Deleted_live_photo_returns_as_a_pair_beside_the_photo_that_has_its_name(string way)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var (account, video) = (Host.Client.Operator.Subscriber(app.Subscriber), Video("2019-05-01T10:00:00+0000"));
        await PutPairAsync(app, Old, video, isVideoFirst: false);
        var before = (await account.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;
        using var export = new MemoryStream();
        await account.ExportAsync(export, Stop);
        await app.SendAsync("DELETE", app.Files() + Name);
        await app.SendAsync("DELETE", app.Files() + VideoName);
        await PutAsync(app, New);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var id = new RequestIdSource().Next();
            var undo = new UndoRequest { Order = id, Spans = [new ChangeSpan(before + 1, before + 2, Author: null)] };
            Task repair = way switch
            {
                "undo" => account.History.UndoAsync(undo, Stop),
                "go back" => account.History.UndoAsync(undo with { Spans = [new ChangeSpan(before + 1, before + 3, null)], GoesBackInTime = true }, Stop),
                "import" => _owner!.ImportAsync(export.ToArray()),
                _ => account.RestoreAsync(new RestoreRequest { Order = id, Sequence = before, OnlyMissing = way != "restore" }, Stop),
            };
            await repair;

            await AssertFilesAsync(app, (Second, Old), (SecondVideo, video), (Name, New));
        }

        Assert.Null((await account.GetInfoAsync(ReadConsistency.Linearizable, Stop)).ListingPause);
    }

    [Fact]
    public async Task Wipe_is_offered_for_undo_until_its_photos_are_back_although_all_their_names_are_in_use()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        foreach (var (method, phone) in ((string, int)[])[("PUT", 1), ("DELETE", 1), ("PUT", 2)])
        {
            for (byte number = 0; number < 25; number++)
                await app.SendAsync(method, $"{app.Files()}{number}.jpg", method == "PUT" ? new ByteArrayContent([(byte)phone, number]) : null);
        }

        var offer = Assert.Single(await FindOffersAsync());
        await account.History.UndoMassDeletionAsync(offer.Deletions, new RequestIdSource().Next(), DeviceId.Administration, Stop);

        Assert.Equal((25, 50), (offer.Items, await account.ListItemsAsync(CollectionId.Photos, Stop).CountAsync(Stop)));
        Assert.Empty(await FindOffersAsync());

        async Task<List<MassDeletionOffer>> FindOffersAsync()
        {
            var deletions = (await account.GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions;
            return await account.History.FindOffersAsync(deletions, deletions[0].At, Stop).ToListAsync(Stop);
        }
    }

    [Theory, InlineData("rename"), InlineData("edit"), InlineData("delete")]
    public async Task Restored_photo_is_not_offered_again_whatever_a_device_does_to_it(string laterChange)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var restored = await DeleteAndRestoreAsync(app);
        var later = laterChange switch
        {
            "edit" => PutAsync(app, Photo("2019:05:01 10:00:00", 100)),
            "rename" => RenameAsync(app),
            _ => app.SendAsync("DELETE", app.Files() + Name),
        };

        (await later).EnsureSuccess();

        await AssertDeletionAsync(app, restored.Before, isBack: true);
    }

    [Fact]
    public async Task Photo_is_offered_again_after_its_restore_is_undone_although_another_has_its_name()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var restored = await DeleteAndRestoreAsync(app);

        await Host.Client.Operator.Subscriber(app.Subscriber).UndoAsync(restored, Stop);
        await AssertDeletionAsync(app, restored.Before, isBack: false);
        await PutAsync(app, New);

        await AssertDeletionAsync(app, restored.Before, isBack: false);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Undo_of_a_restore_names_the_renamed_photo_that_it_leaves(bool isOfOperator)
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        (await app.SendAsync("PUT", app.Files() + "copy.jpg", new ByteArrayContent(Old))).EnsureSuccess();
        var restored = await DeleteAndRestoreAsync(app);
        (await RenameAsync(app)).EnsureSuccess();
        var undo = new UndoRequest
        {
            Order = new RequestIdSource().Next(),
            By = DeviceId.Administration,
            Spans = [new ChangeSpan(restored.Before + 1, restored.Sequence, Author: null)],
        };

        var kept = isOfOperator
            ? (await account.RestoreAsync(new RestoreRequest { Sequence = restored.Before, OnlyRestores = true }, Stop)).KeptItems
            : (await account.History.UndoAsync(undo, Stop)).KeptItems;

        Assert.Equal(["other.jpg"], kept!.Select(item => item.Name.Value));
        await AssertFilesAsync(app, ("copy.jpg", Old), ("other.jpg", Old));
    }

    [Fact]
    public async Task Restore_gives_an_overwritten_photo_its_name_back_and_its_undo_removes_only_that_photo()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var (account, encrypted) = (Host.Client.Operator.Subscriber(app.Subscriber), NextcloudHost.Bytes(20_000));
        var tag = (await PutAsync(app, Old)).Headers["ETag"];
        var before = (await account.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;
        await PutAsync(app, encrypted, ("If-Match", tag));

        var restored = await account.RestoreAsync(new RestoreRequest { Sequence = before }, Stop);
        await AssertFilesAsync(app, (Second, encrypted), (Name, Old));
        await account.UndoAsync(restored, Stop);

        await AssertFilesAsync(app, (Name, encrypted));
    }

    [Fact]
    public async Task Undo_of_entries_keeps_the_photo_that_they_displaced_and_names_what_it_leaves_out()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var (account, third) = (Host.Client.Operator.Subscriber(app.Subscriber), Photo("2026:09:09 09:00:00", 100));
        await PutAsync(app, Old);
        var entry = (await DisplaceAsync(app)).Spans[0].Last;
        await PutAsync(app, third);

        var result = await account.RestoreAsync(new RestoreRequest { Sequence = entry - 1, OnlyRestores = true, OnlyEntries = [entry, entry] }, Stop);

        await AssertFilesAsync(app, (Second, Old), ("IMG_0001 (3).JPG", New), (Name, third));
        Assert.Contains(Second, result.KeptItems!.Select(item => item.Name.Value));
    }

    [Theory, InlineData(""), InlineData("?existing=replace")]
    public async Task Import_of_an_export_keeps_both_undated_pictures(string query)
    {
        var (first, second) = (NextcloudHost.Bytes(20_000), NextcloudHost.Bytes(30_000));
        var source = await NewAppAsync(DeviceScope.AddPhotos);
        await PutAsync(source, first);
        using var export = new MemoryStream();
        await Host.Client.Operator.Subscriber(source.Subscriber).ExportAsync(export, Stop);
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        await PutAsync(app, second);

        await _owner!.ImportAsync(export.ToArray(), query);

        await AssertFilesAsync(app, (Second, first), (Name, second));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Imported_live_photo_gets_one_number_if_only_the_name_of_its_video_is_taken(bool isVideoFirst)
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        var (oldVideo, newVideo) = (Video("2019-05-01T10:00:00+0000"), Video("2026-08-02T15:00:00+0000"));
        await PutPairAsync(app, Old, oldVideo, isVideoFirst: false);
        (string Path, object Content) picture = ("IMG_0001.HEIC", New), video = (VideoName, newVideo);
        var archive = isVideoFirst ? Imports.Pack(video, picture) : Imports.Pack(picture, video);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            await _owner!.ImportAsync(archive);

            await AssertFilesAsync(app, ("IMG_0001 (2).HEIC", New), (SecondVideo, newVideo), (Name, Old), (VideoName, oldVideo));
        }
    }

    [Theory, InlineData(DeviceScope.AddPhotos), InlineData(DeviceScope.EditPhotos)]
    public async Task Two_devices_that_keep_replacing_each_other_add_no_further_copies(DeviceScope scope)
    {
        var app = await NewAppAsync(scope);

        for (var round = 0; round < 15; round++)
        {
            (await PutAsync(app, Old)).EnsureSuccess();
            (await PutAsync(app, New)).EnsureSuccess();
        }

        await AssertFilesAsync(app, (Second, Old), ("IMG_0001 (3).JPG", New), (Name, New));
        Assert.Empty((await Host.Client.Operator.Subscriber(app.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions);
    }

    [Fact]
    public async Task Numbered_name_of_a_folder_or_of_another_photo_is_skipped()
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        await app.SendAsync("MKCOL", app.Files() + Uri.EscapeDataString(Second));
        await app.SendAsync("PUT", app.Files() + Uri.EscapeDataString("IMG_0001 (3).JPG"), new ByteArrayContent([1]));
        await PutAsync(app, Old);

        await PutAsync(app, New);

        await AssertFilesAsync(app, ("IMG_0001 (3).JPG", [1]), ("IMG_0001 (4).JPG", Old), (Name, New));
    }

    [Fact]
    public async Task No_photo_is_moved_before_the_upgrade_is_finalized()
    {
        var app = await NewAppAsync(DeviceScope.AddPhotos);
        Host.Cluster.Regions.Format = FormatLevel.Version6;
        await PutAsync(app, Old);

        Assert.Equal(403, (await PutAsync(app, New)).Code);
    }

    [Fact]
    public void Files_of_a_pixel_keep_a_common_stem()
    {
        var (picture, video) = (NumberedName.Of(new ItemName("a.MP.jpg"), 2).Value, NumberedName.Of(new ItemName("a.MP"), 2).Value);

        Assert.Equal(NumberedName.StemOf(video).ToString(), NumberedName.StemOf(picture).ToString());
    }

    [Theory, InlineData("a", 251, ".jpg"), InlineData("ü", 125, ".jpg"), InlineData("😀", 62, ".jpg"), InlineData("a", 255, "")]
    public void Longest_name_gets_a_valid_number(string letter, int count, string extension)
    {
        var name = NumberedName.Of(new ItemName(string.Concat(Enumerable.Repeat(letter, count)) + extension), 12);

        Assert.True(ItemName.IsValidForNew(name.Value));
        Assert.EndsWith($"{letter} (12){extension}", name.Value, StringComparison.Ordinal);
    }

    private static byte[] Photo(string taken, int padding, string? offset = null) =>
        [.. Pictures.WithExif(Pictures.Landscape(0xFF0000FF, 0xFF00FF00), Pictures.Exif(taken: taken, offset: offset)), .. NextcloudHost.Bytes(padding)];

    private static byte[] Video(string taken) => MediaFiles.Video(100, MediaFiles.AppleMetadata(taken));

    private static async Task PutPairAsync(Phone app, byte[] picture, byte[] video, bool isVideoFirst)
    {
        (string Name, byte[] Body)[] files = isVideoFirst ? [(VideoName, video), (Name, picture)] : [(Name, picture), (VideoName, video)];
        foreach (var (name, body) in files)
            (await app.SendAsync("PUT", app.Files() + name, new ByteArrayContent(body))).EnsureSuccess();
    }

    private static Task<Answer> PutAsync(Phone app, byte[] photo, params (string, string)[] headers) =>
        app.SendAsync("PUT", app.Files() + Name, new ByteArrayContent(photo), headers);

    private static Task<Answer> RenameAsync(Phone app) => app.SendAsync("MOVE", app.Files() + Name, (string?)null, ("Destination", $"{app.Files()}other.jpg"));

    private static async Task<Answer> SendInChunksAsync(Phone app, byte[] photo)
    {
        var upload = $"/remote.php/dav/uploads/{app.NextcloudUser()}/a";
        (string, string)[] headers = [("Destination", app.Files() + Name), ("OC-Total-Length", $"{photo.Length}")];
        (await app.SendAsync("MKCOL", upload, (string?)null, headers)).EnsureSuccess();
        (await app.SendAsync("PUT", $"{upload}/1", new ByteArrayContent(photo), headers)).EnsureSuccess();
        return await app.SendAsync("MOVE", $"{upload}/.file", (string?)null, headers);
    }

    // Returns the request that undoes it.
    private async Task<UndoRequest> DisplaceAsync(Phone app)
    {
        await PutAsync(app, New);
        var history = await Host.Client.Operator.Subscriber(app.Subscriber).History.ReadAsync(new(), Stop);
        var newest = history.Events[0].Span;
        return new UndoRequest { Order = new RequestIdSource().Next(), By = DeviceId.Administration, Spans = [newest with { First = newest.Last }] };
    }

    private async Task<RestoreResult> DeleteAndRestoreAsync(Phone app)
    {
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        (await PutAsync(app, Old)).EnsureSuccess();
        var before = (await account.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;
        (await app.SendAsync("DELETE", app.Files() + Name)).EnsureSuccess();
        return await account.RestoreAsync(new RestoreRequest { Sequence = before, OnlyMissing = true }, Stop);
    }

    // Checks the one deletion up to an entry, in the list and in its details.
    private async Task AssertDeletionAsync(Phone app, long last, bool isBack)
    {
        var history = Host.Client.Operator.Subscriber(app.Subscriber).History;
        var page = await history.ReadAsync(new HistoryRequest { OnlyRemovals = true }, Stop);
        var deletion = page.Events.Single(one => one.Span.Last <= last);
        var details = await history.GetDetailsAsync(new DetailsRequest(deletion.Span, default, OnlyRemovals: true), Stop);
        Assert.Equal((isBack, isBack), (deletion.IsBack, details.Changes.Single().IsBack));
    }

    private async Task AssertFilesAsync(Phone app, params (string Name, byte[] Body)[] files)
    {
        var items = await Host.Client.Operator.Subscriber(app.Subscriber).ListItemsAsync(CollectionId.Photos, Stop).ToListAsync(Stop);
        Assert.Equal(files.Select(file => file.Name), items.Select(item => item.Info.Name.Value));
        foreach (var (name, body) in files)
            Assert.Equal(body, (await app.GetAsync(app.Files() + Uri.EscapeDataString(name))).Body);
    }

    private async Task<Phone> NewAppAsync(DeviceScope scope)
    {
        _owner = await Host.NewPhoneAsync();
        var app = await Host.NewPhotoAppAsync(_owner, scope);
        Host.Cluster.Regions.Format = FormatLevel.Newest;
        return app;
    }
}
