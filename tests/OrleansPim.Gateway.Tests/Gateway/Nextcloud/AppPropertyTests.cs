using System.Xml.Linq;
using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: the apps recognize their photos, and show thumbnails and favourites. Method: their requests at a whole gateway.</summary>
public sealed class AppPropertyTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>
{
    private const string Asked = """
        <fileid xmlns="http://owncloud.org/ns"/><favorite xmlns="http://owncloud.org/ns"/><has-preview xmlns="http://nextcloud.org/ns"/>
        <creation_time xmlns="http://nextcloud.org/ns"/><metadata-photos-size xmlns="http://nextcloud.org/ns"/>
        """;

    private static readonly XNamespace OwnCloud = "http://owncloud.org/ns", Nextcloud = "http://nextcloud.org/ns";

    private static readonly byte[] Jpeg = Pictures.Quarters(600, 400, SKEncodedImageFormat.Jpeg);

    private GatewayHost Host => fixture.Gateway;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SKEncodedImageFormat.Jpeg, 1, "600 400"), InlineData(SKEncodedImageFormat.Jpeg, 6, "400 600")]
    [InlineData(SKEncodedImageFormat.Png, 1, "600 400"), InlineData(SKEncodedImageFormat.Webp, 1, "600 400")]
    public async Task Listing_has_what_Android_compares_after_a_reinstall(SKEncodedImageFormat format, int orientation, string size)
    {
        var app = await NewAppAsync();
        var picture = Pictures.Quarters(600, 400, format);
        if (orientation != 1)
            picture = Pictures.WithExif(picture, Pictures.Exif(orientation: (ushort)orientation));
        await PutAsync(app, "a.jpg", [.. picture, .. new byte[30_000]], ("X-OC-Mtime", "1720000000"), ("X-OC-Ctime", "1719999995"));
        await MoveAsync(app, "a.jpg", "b.jpg");

        var listing = await app.PropfindAsync(app.Files(), 1, Asked);

        Assert.Equal("1719999995", listing.Property(app.Files() + "b.jpg", Nextcloud + "creation_time")!.Value);
        Assert.Equal(size, SizeIn(listing, app.Files() + "b.jpg"));
    }

    [Fact]
    public async Task Chunked_upload_has_them_too_even_if_the_frame_follows_long_metadata()
    {
        var app = await NewAppAsync();
        byte[] comment = [0xFF, 0xFE, 0xFF, 0xFF, .. new byte[0xFFFD]];
        byte[] photo = [.. Jpeg[..2], .. Enumerable.Repeat(comment, 20).SelectMany(bytes => bytes), .. Jpeg[2..]];
        var upload = $"/remote.php/dav/uploads/{app.NextcloudUser()}/a";
        (string, string)[] headers = [("Destination", app.Files() + "a.jpg"), ("X-OC-Ctime", "1719999995")];
        (await app.SendAsync("MKCOL", upload, (string?)null, headers)).EnsureSuccess();
        (await app.SendAsync("PUT", $"{upload}/1", new ByteArrayContent(photo), headers)).EnsureSuccess();
        (await app.SendAsync("MOVE", $"{upload}/.file", (string?)null, headers)).EnsureSuccess();

        var listing = await app.PropfindAsync(app.Files(), 1, Asked);

        Assert.Equal("1719999995", listing.Property(app.Files() + "a.jpg", Nextcloud + "creation_time")!.Value);
        Assert.Equal("600 400", SizeIn(listing, app.Files() + "a.jpg"));
    }

    [Fact]
    public async Task Photo_of_an_earlier_version_gets_its_size_from_the_file_and_its_modification_time_as_creation_time()
    {
        var app = await NewAppAsync();
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        var content = await account.WriteContentAsync(new MemoryStream([.. Jpeg, .. new byte[30_000]]), Stop);
        var put = new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName("a.jpg"),
            ContentType = "image/jpeg",
            Content = content,
            FileModifiedAt = DateTimeOffset.FromUnixTimeSeconds(1_720_000_000),
        };
        await account.ChangeAsync(DeviceId.Administration, [put], Stop);

        var answer = await app.PropfindAsync(app.Files() + "a.jpg", 0, Asked);

        Assert.Equal("1720000000", answer.Property(app.Files() + "a.jpg", Nextcloud + "creation_time")!.Value);
        Assert.Equal("600 400", SizeIn(answer, app.Files() + "a.jpg"));
    }

    [Fact]
    public async Task Malformed_creation_time_does_not_cost_the_photo()
    {
        var app = await NewAppAsync();

        Assert.Equal(201, (await PutAsync(app, "a.jpg", Jpeg, ("X-OC-Ctime", "null"))).Code);
    }

    [Fact]
    public async Task Preview_is_found_by_its_number_or_its_path_and_only_in_its_own_account()
    {
        var (app, other) = (await NewAppAsync(), await NewAppAsync());
        await app.SendAsync("MKCOL", app.Files() + "Camera");
        await PutAsync(app, "Camera/a.jpg", Jpeg);
        await PutAsync(app, "Camera/notes.txt", "words"u8.ToArray());
        await PutAsync(other, "a.jpg", Jpeg);
        var listing = await app.PropfindAsync(app.Files() + "Camera/", 1, Asked);
        var (photo, notes) = (app.Files() + "Camera/a.jpg", app.Files() + "Camera/notes.txt");

        var preview = await app.GetAsync(PreviewOf(photo));

        Assert.Equal(["true", "false"], new[] { photo, notes }.Select(href => listing.Property(href, Nextcloud + "has-preview")!.Value));
        Assert.Equal((256, 171), Pictures.SizeOf(preview.EnsureSuccess().Body));
        Assert.Equal(preview.Body, (await app.GetAsync("/index.php/core/preview.png?file=%2FCamera%2Fa.jpg&x=200&y=200&a=1")).Body);
        Assert.Equal(404, (await app.GetAsync(PreviewOf(notes))).Code);
        Assert.Equal(404, (await other.GetAsync(PreviewOf(photo))).Code);
        Assert.Equal(401, (await app.With(null).GetAsync(PreviewOf(photo))).Code);
        Assert.Equal(400, (await app.GetAsync("/index.php/core/preview?fileId=x")).Code);
        await MoveAsync(app, "Camera/a.jpg", "Camera/b.jpg");
        Assert.Equal(404, (await app.GetAsync(PreviewOf(photo))).Code);

        string PreviewOf(string href) => $"/index.php/core/preview?fileId={listing.Property(href, OwnCloud + "fileid")!.Value}&x=200&y=200&a=1&mode=cover";
    }

    [Theory]
    [InlineData("<remove><prop><favorite xmlns='http://owncloud.org/ns'/></prop></remove>")]
    [InlineData("<set><prop><favorite xmlns='http://owncloud.org/ns'>0</favorite></prop></set>")]
    public async Task App_and_account_have_one_favourite(string removal)
    {
        var app = await NewAppAsync();
        var (account, href) = (Host.Client.Operator.Subscriber(app.Subscriber), app.Files() + "a.jpg");
        await PutAsync(app, "a.jpg", Jpeg);

        await PatchAsync("<set><prop><favorite xmlns='http://owncloud.org/ns'>1</favorite></prop></set>");
        Assert.Equal((true, "1"), await ReadAsync());
        await PatchAsync(removal);
        Assert.Equal((false, "0"), await ReadAsync());
        var place = new PhotoPlace(CollectionId.Photos, new ItemName("a.jpg"));
        await account.Photos.EditAsync(new RequestIdSource().Next(), DeviceId.Administration, [place], new PhotoEdit { IsFavorite = true }, Stop);
        Assert.Equal((true, "1"), await ReadAsync());

        async Task PatchAsync(string instruction)
        {
            var answer = await app.SendAsync("PROPPATCH", href, $"<propertyupdate xmlns='DAV:'>{instruction}</propertyupdate>");
            Assert.Equal(200, answer.EnsureSuccess().PropertyStatus(href, OwnCloud + "favorite"));
        }

        async Task<(bool InRecord, string InApp)> ReadAsync()
        {
            var item = await account.GetItemAsync(CollectionId.Photos, new ItemName("a.jpg"), Stop);
            var answer = await app.PropfindAsync(href, 0, Asked);
            return (PhotoRecord.Of(item!.Info).IsFavorite, answer.Property(href, OwnCloud + "favorite")!.Value);
        }
    }

    [Theory, InlineData("1500000000", 2), InlineData("1700000000", 3)]
    public async Task Undated_picture_is_another_one_if_its_file_was_created_at_another_time(string created, int listed)
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        await PutAsync(app, "Screenshot.jpg", Jpeg, ("X-OC-Ctime", "1500000000"));

        (await PutAsync(app, "Screenshot.jpg", [.. Jpeg, 1], ("X-OC-Ctime", created))).EnsureSuccess();

        Assert.Equal(listed, (await app.PropfindAsync(app.Files(), 1, Asked)).Hrefs.Count);
    }

    [Theory, InlineData(""), InlineData("?existing=replace")]
    public async Task Export_keeps_its_creation_times_and_displaces_no_other_photo(string query)
    {
        Phone source = await Host.NewPhoneAsync(), target = await Host.NewPhoneAsync();
        await PutAsync(source, "IMG.jpg", Pictures.WithExif(Jpeg, Pictures.Exif(taken: "2015:01:01 10:00:00")), ("X-OC-Ctime", "1420106400"));
        await PutAsync(target, "IMG.jpg", Pictures.WithExif(Jpeg, Pictures.Exif(taken: "2026:01:01 10:00:00")));
        using var export = new MemoryStream();
        await Host.Client.Operator.Subscriber(source.Subscriber).ExportAsync(export, Stop);

        for (var round = 0; round < 2; round++)
        {
            var archive = new ByteArrayContent(export.ToArray());
            (await target.SendAsync("POST", $"/api/v1/subscribers/{target.Segment}/import{query}", archive, ("Content-Type", "application/zip")))
                .EnsureSuccess();
        }

        var listing = await target.PropfindAsync(target.Files(), 1, Asked);
        Assert.Equal(3, listing.Hrefs.Count);
        var imported = listing.Hrefs.Single(href => href.Contains("%20", StringComparison.Ordinal));
        Assert.Equal("1420106400", listing.Property(imported, Nextcloud + "creation_time")!.Value);
    }

    [Theory, InlineData(4_000, 500, 256), InlineData(300, 2_400, 256), InlineData(600, 100, 100)]
    public async Task Square_of_a_panorama_has_the_full_resolution(int width, int height, int side)
    {
        var app = await NewAppAsync();
        await PutAsync(app, "a.jpg", Pictures.Quarters(width, height, SKEncodedImageFormat.Jpeg));

        var whole = await app.GetAsync(app.Files() + "a.jpg?size=256");
        var square = await app.GetAsync(app.Files() + "a.jpg?size=256&crop=square");

        Assert.Equal((side, side), Pictures.SizeOf(square.EnsureSuccess().Body));
        Assert.Equal(Pictures.ColorsOf(whole.Body), Pictures.ColorsOf(square.Body));
        Assert.NotEqual(whole.ETag, square.ETag);
        Assert.Equal(400, (await app.GetAsync(app.Files() + "a.jpg?size=256&crop=round")).Code);
    }

    private static string SizeIn(Answer answer, string href)
    {
        var size = answer.Property(href, Nextcloud + "metadata-photos-size")!;
        return $"{size.Element("width")!.Value} {size.Element("height")!.Value}";
    }

    private static Task<Answer> PutAsync(Phone app, string path, byte[] body, params (string, string)[] headers) =>
        app.SendAsync("PUT", app.Files() + path, new ByteArrayContent(body), headers);

    private static async Task MoveAsync(Phone app, string from, string to) =>
        (await app.SendAsync("MOVE", app.Files() + from, (string?)null, ("Destination", app.Files() + to))).EnsureSuccess();

    private async Task<Phone> NewAppAsync() => await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.AddPhotos);
}
