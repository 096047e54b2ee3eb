using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Photos;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: records and albums survive what apps, undos and restores do. Method: the JSON API, the library and a WebDAV app at a whole gateway.</summary>
public sealed class PhotoRecordTests : IClassFixture<GatewayHost>
{
    private const string Full = "1979-06-16T12:00:00 Edited <b>Eight & candles True 1";

    private static readonly DeviceId Device = new("phone");

    private readonly GatewayHost _host;
    private Phone _phone = null!;

    public PhotoRecordTests(GatewayHost host) => (_host, host.Cluster.Regions.Format) = (host, FormatLevel.Newest);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static RequestId NewId => new(Guid.NewGuid());

    private SubscriberClient Ann => _host.Client.Operator.Subscriber(_phone.Subscriber);

    [Fact]
    public async Task Date_comes_from_the_best_source_and_an_upload_date_survives_a_move()
    {
        _phone = await _host.NewPhoneAsync();
        var time = ("X-OC-Mtime", "1564653600");
        await PutAsync("a.jpg", Pictures.WithExif(Pictures.Quarters(60, 40, SKEncodedImageFormat.Jpeg), Pictures.Exif(taken: "2021:03:02 12:30:15")), time);
        await PutAsync("IMG_20200102_030405.jpg", Bytes(1), time);
        await PutAsync("time.jpg", Bytes(2), time);
        await PutAsync("time.jpg", Bytes(2));
        await PutAsync("none.jpg", Bytes(3), ("X-OC-Mtime", "0"));
        var uploaded = (await Ann.GetItemAsync(CollectionId.Photos, new ItemName("none.jpg"), Stop))!.Info;
        await MoveAsync("none.jpg", "moved.jpg");
        var dates = new List<string>();
        foreach (var edit in (PhotoEdit[])[new() { SidecarDate = "1980-01-01T00:00:00-00:00" }, new() { Date = "1979-06-16T12:00:00" }, new() { Date = "" }])
        {
            await EditAsync(edit, "a.jpg");
            dates.Add(await DescribeAsync("a.jpg"));
        }

        await EditAsync(new PhotoEdit { SidecarDate = "" }, "a.jpg");

        Assert.Equal(["Sidecar", "Edited", "Sidecar"], dates.Select(date => date.Split(' ')[1]));
        Assert.StartsWith("2021-03-02T12:30:15 Exif", await DescribeAsync("a.jpg"), StringComparison.Ordinal);
        Assert.StartsWith("2020-01-02T03:04:05 FileName", await DescribeAsync("IMG_20200102_030405.jpg"), StringComparison.Ordinal);
        Assert.StartsWith("2019-08-01T10:00:00-00:00 FileTime", await DescribeAsync("time.jpg"), StringComparison.Ordinal);
        var moved = (await Ann.GetItemAsync(CollectionId.Photos, new ItemName("moved.jpg"), Stop))!.Info;
        Assert.Equal((PhotoDateSource.Upload, uploaded.CreatedAt), (PhotoRecord.Of(moved).DateSource, moved.UploadedAt!.Value));
    }

    [Fact]
    public async Task Edit_and_its_undo_change_neither_the_ETag_nor_the_time_of_the_file()
    {
        _phone = await _host.NewPhoneAsync();
        await PutAsync("a.jpg", Bytes(1));
        var before = (await Ann.GetItemAsync(CollectionId.Photos, new ItemName("a.jpg"), Stop))!.Info;
        var body = new { requestId = Guid.NewGuid(), photos = (string[])["a.jpg", "gone/b.jpg"], caption = "<b>& \u0001x", isFavorite = true };

        var answer = await _phone.SendJsonAsync("PATCH", "photos", body);
        var again = await _phone.SendJsonAsync("PATCH", "photos", body);
        var item = (await _phone.ReadJsonAsync("items?kind=photos")).All("items")[0];
        var listing = await _phone.SendAsync("PROPFIND", _phone.Photos, (string?)null, ("Depth", "1"));
        (await _phone.PostJsonAsync("undo", new { requestId = Guid.NewGuid(), spans = answer.Ok()["spans"] })).Ok();

        var after = (await Ann.GetItemAsync(CollectionId.Photos, new ItemName("a.jpg"), Stop))!.Info;
        Assert.Equal((answer.Text, "gone/b.jpg"), (again.Text, $"{answer.Ok()["missing"]![0]}"));
        Assert.Equal(("<b>& x", "upload", before.ETag.Value), ($"{item["photo"]!["caption"]}", $"{item["photo"]!["dateSource"]}", $"{item["eTag"]}"));
        Assert.Equal(2, listing.Hrefs.Count);
        Assert.Equal((before.ETag, before.ModifiedAt, 0), (after.ETag, after.ModifiedAt, after.Properties.Count));
    }

    [Theory]
    [InlineData("again"), InlineData("move"), InlineData("move folder"), InlineData("upload and delete"), InlineData("delete and upload")]
    [InlineData("temporary file"), InlineData("empty file first"), InlineData("upload and delete after a restart")]
    public async Task App_that_uploads_or_moves_a_photo_keeps_its_record(string way)
    {
        await FillAsync(1);
        await _phone.SendAsync("MKCOL", $"{_phone.Photos}x/");
        var path = way is "again" or "temporary file" ? "0.jpg" : way == "move folder" ? "y/0.jpg" : "x/0.jpg";
        if (way.EndsWith("restart", StringComparison.Ordinal))
            await UnloadAsync();
        if (way is "delete and upload")
            await _phone.SendAsync("DELETE", $"{_phone.Photos}0.jpg");
        if (way is "empty file first")
            await PutAsync(path, []);

        await (way is "move" or "move folder" ? MoveAsync("0.jpg", "x/0.jpg") : PutAsync(way == "temporary file" ? "0.part" : path, Bytes(0)));
        if (way is not ("again" or "temporary file"))
            await _phone.SendAsync("DELETE", $"{_phone.Photos}0.jpg");
        await (way switch { "temporary file" => MoveAsync("0.part", path), "move folder" => MoveAsync("x/", "y/"), _ => Task.CompletedTask });

        Assert.Equal(Full, await DescribeAsync(path));
    }

    [Fact]
    public async Task Emptied_file_and_a_cleared_record_pass_nothing_on()
    {
        await FillAsync(2);
        await PutAsync("0.jpg", []);
        var albums = await Ann.Photos.GetAlbumsAsync(Stop);
        await EditAsync(new PhotoEdit { Date = "", Caption = "", IsFavorite = false, RemoveFrom = [albums[0].Id] }, "1.jpg");

        await PutAsync("empty.jpg", []);
        await PutAsync("copy.jpg", Bytes(1));

        Assert.EndsWith("Upload  False 0", await DescribeAsync("empty.jpg"), StringComparison.Ordinal);
        Assert.EndsWith("Upload  False 0", await DescribeAsync("copy.jpg"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undo_takes_back_one_fact_or_one_album_and_keeps_later_ones()
    {
        var rome = await FillAsync(1);
        var hiding = await EditAsync(new PhotoEdit { IsHidden = true }, "0.jpg");
        var caption = await EditAsync(new PhotoEdit { Caption = "Second" }, "0.jpg");
        await EditAsync(new PhotoEdit { Caption = "Third" }, "0.jpg");
        var deletion = (await Ann.Photos.DeleteAlbumAsync(NewId, Device, rome, Stop)).Sequence;
        await Ann.Photos.CreateAlbumAsync(NewId, Device, "Later", Stop);

        int[] kept = [(await UndoAsync(hiding)).Kept, (await UndoAsync(caption)).Kept, (await UndoAsync(deletion)).Kept];

        Assert.Equal([0, 1, 0], kept);
        Assert.Equal(["Later", "Rome"], (await Ann.Photos.GetAlbumsAsync(Stop)).Select(album => album.Title));
        Assert.Equal("Third", PhotoRecord.Of((await Ann.Photos.FindAsync(new PhotoQuery { Album = rome }, Stop)).Photos.Single()).Caption);
    }

    [Fact]
    public async Task Restore_of_some_entries_keeps_the_albums_of_others_and_a_restore_to_a_time_resets_all()
    {
        var rome = await FillAsync(1);
        var then = (await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;
        var imported = (await Ann.Photos.CreateAlbumAsync(NewId, Device, "Imported", Stop)).Sequence;
        await Ann.Photos.CreateAlbumAsync(NewId, Device, "Later", Stop);
        await EditAsync(new PhotoEdit { Caption = "", IsHidden = true, RemoveFrom = [rome] }, "0.jpg");

        await Ann.RestoreAsync(new RestoreRequest { Sequence = then, OnlyEntries = [imported, imported] }, Stop);
        var titles = (await Ann.Photos.GetAlbumsAsync(Stop)).Select(album => album.Title);
        await Ann.RestoreAsync(new RestoreRequest { Sequence = then }, Stop);

        Assert.Equal(["Later", "Rome"], titles);
        Assert.Equal((Full, "Rome"), (await DescribeAsync("0.jpg"), (await Ann.Photos.GetAlbumsAsync(Stop)).Single().Title));
    }

    [Fact]
    public async Task Wipe_is_undone_with_records_and_a_deleted_account_has_none_until_it_returns()
    {
        var rome = await FillAsync(25);
        foreach (var number in Enumerable.Range(0, 25))
            await _phone.SendAsync("DELETE", $"{_phone.Photos}{number}.jpg");
        await Ann.History.UndoMassDeletionAsync((await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions, NewId, Device, Stop);
        Assert.Equal(25, (await Ann.Photos.FindAsync(new PhotoQuery { Album = rome, OnlyFavorites = true }, Stop)).Photos.Count);

        await Ann.DeleteAccountAsync(Stop);
        var deleted = await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        await Ann.ReturnAccountAsync(Stop);

        Assert.Equal(0, deleted.Collections.Sum(collection => collection.ItemCount + collection.Properties.Count));
        Assert.Equal((Full, "Rome"), (await DescribeAsync("24.jpg"), (await Ann.Photos.GetAlbumsAsync(Stop)).Single().Title));
    }

    [Fact]
    public async Task Export_carries_records_and_albums_into_another_account()
    {
        await FillAsync(1);
        var archive = (await _phone.GetAsync(_phone.Api("export"))).Body;

        await (_phone = await _host.NewPhoneAsync()).ImportAsync(archive);

        Assert.Equal((Full, "Rome"), (await DescribeAsync("0.jpg"), (await Ann.Photos.GetAlbumsAsync(Stop)).Single().Title));
    }

    [Fact]
    public async Task Copies_count_once_also_when_the_subscriber_is_not_loaded()
    {
        await FillAsync(1);
        await PutAsync("copy.jpg", Bytes(0));
        await UnloadAsync();

        Assert.Equal(Bytes(0).Length, (long)(await _phone.ReadJsonAsync("account"))["bytes"]!);
    }

    [Fact]
    public async Task Album_of_5000_photos_is_filled_in_one_event_listed_and_restored_after_its_deletion()
    {
        _phone = await _host.NewPhoneAsync();
        var paths = Enumerable.Range(0, 5_000).Select(number => $"{number}.jpg").ToList();
        foreach (var some in paths.Chunk(ChangeRequest.MaximumChanges))
            await Ann.ChangeAsync(Device, [.. some.Select(NewPut)], Stop);
        var album = $"{(await _phone.PostJsonAsync("albums", new { requestId = Guid.NewGuid(), title = "All" })).Ok()["id"]}";
        var edit = await _phone.SendJsonAsync("PATCH", "photos", new { requestId = Guid.NewGuid(), photos = paths, addTo = (string[])[album] });
        var history = await Ann.History.ReadAsync(new HistoryRequest { Limit = 1 }, Stop);
        var cover = $"{(await _phone.ReadJsonAsync("photos?limit=1"))["photos"]![0]!["item"]!["eTag"]}";
        (await _phone.SendJsonAsync("PATCH", $"albums/{album}", new { requestId = Guid.NewGuid(), title = "Everything", cover })).Ok();

        var deletion = (long)(await _phone.SendAsync("DELETE", _phone.Api($"albums/{album}"))).Ok()["sequence"]!;
        var missing = await _phone.GetAsync(_phone.Api($"photos?album={album}"));
        await UndoAsync(deletion);

        var (found, after) = (new List<string>(), (string?)string.Empty);
        for (var pages = 0; after is not null && pages < 10; pages++)
        {
            var page = await _phone.ReadJsonAsync($"photos?album={album}{(after.Length > 0 ? $"&after={after}" : null)}");
            found.AddRange(page.All("photos").Select(photo => $"{photo["path"]}"));
            after = (string?)page["after"];
        }

        Assert.Equal((50, 5_000, "404 CollectionMissing"), (edit.Ok().All("spans").Count, history.Events.Single().Counts.Single().Count, missing.Problem()));
        Assert.Equal(paths.Order(StringComparer.Ordinal), found);
        Assert.Equal($$"""[{"id":"{{album}}","title":"Everything","cover":"{{cover}}"}]""", (await _phone.ReadJsonAsync("albums")).ToJsonString());

        static Change NewPut(string name) =>
            new PutItem { Collection = CollectionId.Photos, Name = new ItemName(name), ContentType = "image/jpeg", Body = Encoding.UTF8.GetBytes(name) };
    }

    [Fact]
    public async Task Longest_caption_for_many_photos_takes_several_commits()
    {
        await FillAsync(30);
        var caption = new string('語', PhotoRecord.MaximumCaptionLength);

        await EditAsync(new PhotoEdit { Caption = caption }, [.. Enumerable.Range(0, 30).Select(number => $"{number}.jpg")]);

        Assert.All((await Ann.Photos.FindAsync(new PhotoQuery(), Stop)).Photos, photo => Assert.Equal(caption, PhotoRecord.Of(photo).Caption));
    }

    [Fact]
    public async Task Hiding_waits_for_the_upgrade_and_hidden_photos_are_found_only_on_request()
    {
        var rome = await FillAsync(2);
        _host.Cluster.Regions.Format = FormatLevel.Version3;
        var early = await _phone.SendJsonAsync("PATCH", "photos", new { requestId = Guid.NewGuid(), photos = (string[])["0.jpg"], isHidden = true });
        _host.Cluster.Regions.Format = FormatLevel.Newest;
        await EditAsync(new PhotoEdit { IsHidden = true }, "0.jpg");

        Assert.Contains("finalizes the upgrade", early.Text, StringComparison.Ordinal);
        foreach (var (query, path) in ((string, string)[])[("", "1.jpg"), ($"album={rome}", "1.jpg"), ("favorites=true", "1.jpg"), ("hidden=true", "0.jpg")])
            Assert.Equal(path, $"{(await _phone.ReadJsonAsync($"photos?{query}")).All("photos").Single()["path"]}");
    }

    [Theory]
    [InlineData("photos", """ "photos":["0.jpg"],"date":"1979-02-30T12:00:00" """, 400), InlineData("photos", """ "photos":["0.jpg"],"date":"1979" """, 400)]
    [InlineData("photos", """ "photos":["0.jpg"] """, 400), InlineData("photos", """ "photos":[],"caption":"a" """, 400)]
    [InlineData("photos", """ "photos":[null],"caption":"a" """, 400), InlineData("photos", """ "photos":["../0.jpg"],"caption":"a" """, 400)]
    [InlineData("photos", """ "photos":["0.jpg"],"addTo":[null] """, 400), InlineData("photos", """ "photos":["0.jpg"],"addTo":["0123456789ab"] """, 404)]
    [InlineData("albums/0123456789ab", """ "title":"A" """, 404), InlineData("albums/0123456789ab", """ "title":" " """, 400)]
    [InlineData("albums/x", """ "title":"A" """, 400), InlineData("albums/0123456789ab", """ "cover":"x" """, 400)]
    public async Task Bad_request_is_refused_and_changes_nothing(string path, string members, int status)
    {
        _phone = await _host.NewPhoneAsync();
        await PutAsync("0.jpg", [1]);

        var body = $$"""{"requestId":"{{Guid.NewGuid()}}",{{members}}}""";
        var answer = await _phone.SendAsync("PATCH", _phone.Api(path), body, ("Content-Type", "application/json"));

        Assert.Equal((status, 2L), (answer.Code, (await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence));
    }

    private static byte[] Bytes(int number) => [(byte)number, .. new byte[9_000]];

    private async Task<AlbumId> FillAsync(int count)
    {
        var (paths, id) = (Enumerable.Range(0, count).Select(number => $"{number}.jpg").ToArray(), NewId);
        _phone = await _host.NewPhoneAsync();
        foreach (var (number, path) in paths.Index())
            await PutAsync(path, Bytes(number));
        await Ann.Photos.CreateAlbumAsync(id, Device, "Rome", Stop);
        var album = SubscriberPhotos.AlbumIdOf(id);
        await EditAsync(new PhotoEdit { Date = "1979-06-16T12:00:00", Caption = "<b>Eight & candles", IsFavorite = true, AddTo = [album] }, paths);
        return album;
    }

    private async Task<long> EditAsync(PhotoEdit edit, params string[] paths) =>
        (await Ann.Photos.EditAsync(NewId, Device, [.. paths.Select(PhotoPlace.Parse)], edit, Stop)).Sequences[^1];

    private async Task<string> DescribeAsync(string path)
    {
        var place = PhotoPlace.Parse(path);
        var record = PhotoRecord.Of((await Ann.GetItemAsync(place.Folder, place.Name, Stop))!.Info);
        return $"{record.Date} {record.DateSource} {record.Caption} {record.IsFavorite} {record.Albums.Count}";
    }

    private Task<UndoResult> UndoAsync(long entry) =>
        Ann.History.UndoAsync(new UndoRequest { Order = NewId, Spans = [new ChangeSpan(entry, entry, null)] }, Stop);

    private Task UnloadAsync() => _host.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.Zero);

    private async Task PutAsync(string path, byte[] body, params (string, string)[] headers) =>
        Assert.InRange((await _phone.SendAsync("PUT", _phone.Photos + path, new ByteArrayContent(body), headers)).Code, 200, 299);

    private async Task MoveAsync(string from, string to) =>
        Assert.InRange((await _phone.SendAsync("MOVE", _phone.Photos + from, (string?)null, ("Destination", _phone.Photos + to))).Code, 200, 299);
}
