using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: Nextcloud's apps for Android and iOS back up photos. Method: the requests of their sources, in their order, at a whole gateway.</summary>
public sealed class PhoneAppTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>
{
    /// <summary>The length of a chunk of the Android app on a mobile network.</summary>
    private const int AndroidChunk = 10_240_000;

    private const string Properties = "<getlastmodified/><getetag/><getcontenttype/><resourcetype/><getcontentlength/><creationdate/>"
        + "<id xmlns='http://owncloud.org/ns'/><fileid xmlns='http://owncloud.org/ns'/><permissions xmlns='http://owncloud.org/ns'/>"
        + "<size xmlns='http://owncloud.org/ns'/><favorite xmlns='http://owncloud.org/ns'/><data-fingerprint xmlns='http://owncloud.org/ns'/>"
        + "<has-preview xmlns='http://nextcloud.org/ns'/><is-encrypted xmlns='http://nextcloud.org/ns'/>";

    private static readonly XNamespace Dav = "DAV:", Oc = "http://owncloud.org/ns";

    private GatewayHost Host => fixture.Gateway;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task App_finds_the_server_and_its_user()
    {
        var app = await NewAppAsync();
        var nobody = app.With(null);

        var status = JsonNode.Parse((await nobody.GetAsync("/status.php")).Text)!;
        var challenge = await SendAsync(nobody, "HEAD", "/remote.php/dav");
        var capabilities = JsonNode.Parse((await nobody.GetAsync("/ocs/v1.php/cloud/capabilities?format=json")).Text)!["ocs"]!;
        var user = JsonNode.Parse((await app.GetAsync("/ocs/v2.php/cloud/user?format=json")).Text)!["ocs"]!;

        Assert.Equal((true, false, "32.0.0.0"), ((bool)status["installed"]!, (bool)status["maintenance"]!, (string)status["version"]!));
        Assert.Equal((204, 401, 401), ((await nobody.GetAsync("/index.php/204")).Code, challenge.Code, (await nobody.GetAsync("/ocs/v2.php/cloud/user")).Code));
        Assert.StartsWith("Basic ", challenge.Headers["WWW-Authenticate"], StringComparison.Ordinal);
        Assert.Equal((100, 200), ((int)capabilities["meta"]!["statuscode"]!, (int)user["meta"]!["statuscode"]!));
        Assert.True((bool)capabilities["data"]!["capabilities"]!["files"]!["bigfilechunking"]!);
        Assert.Equal(NextcloudHost.Quota, (long)user["data"]!["quota"]!["free"]!);
        Assert.Equal(200, (await SendAsync(app, "HEAD", $"/remote.php/dav/files/{user["data"]!["id"]}/")).Code);
        Assert.DoesNotContain('+', (string)user["data"]!["id"]!);
    }

    [Fact]
    public async Task Android_creates_its_nested_folders_and_uploads_a_photo()
    {
        var app = await NewAppAsync();
        var (folder, photo) = ($"{app.Files()}InstantUpload/Camera/2026/12/", NextcloudHost.Bytes(50_000));
        var file = $"{folder}IMG%20%C3%A4%2B1.jpg";

        Assert.Equal(404, (await SendAsync(app, "HEAD", folder)).Code);
        var created = await CreateWithParentsAsync(app, folder);
        Assert.Equal((405, 404), ((await SendAsync(app, "MKCOL", folder)).Code, (await SendAsync(app, "HEAD", file)).Code));
        var put = await PutAsync(app, file, photo, ("X-OC-Mtime", "1500000000"), ("X-OC-Ctime", "1500000000"), ("OC-Total-Length", "50000"));
        var listing = await app.PropfindAsync(folder, 1, Properties);

        Assert.Equal((201, "accepted"), (put.Code, put.Headers["X-OC-Mtime"]));
        Assert.Equal([folder, file], listing.Hrefs);
        Assert.Equal([created.Headers["OC-FileId"], put.Headers["OC-FileId"]], listing.Hrefs.Select(href => listing.Property(href, Oc + "id")!.Value));
        Assert.Equal(put.Headers["OC-ETag"], listing.Property(file, Dav + "getetag")!.Value);
        Assert.Equal(["GNVCK", "GNV"], listing.Hrefs.Select(href => listing.Property(href, Oc + "permissions")!.Value));
        Assert.True(long.Parse(listing.Property(file, Oc + "fileid")!.Value, CultureInfo.InvariantCulture) > 0);
        Assert.Equal(photo, (await app.GetAsync($"{app.Photos}InstantUpload/Camera/2026/12/IMG%20%C3%A4%2B1.jpg")).Body);

        // The iOS app finds elements by these prefixes, and reads only the first propstat.
        Assert.All(listing.Text.Split("<d:response>")[1..], one => Assert.Contains("<oc:id>", one.Split("</d:propstat>")[0], StringComparison.Ordinal));
    }

    [Fact]
    public async Task Android_continues_a_video_after_a_broken_chunk()
    {
        var app = await NewAppAsync();
        var (video, upload, file) = (NextcloudHost.Bytes(AndroidChunk + 2_000_000), UploadOf(app, "0cc175b9c0f1b6a831c399e269772661"), $"{app.Files()}v.mp4");
        var destination = ("Destination", new Uri(Host.Address, file).AbsoluteUri);
        await SendAsync(app, "MKCOL", upload, destination);
        Assert.Equal(201, (await PutAsync(app, $"{upload}/000001", video[..AndroidChunk], destination)).Code);
        await BreakAsync(app, $"{upload}/000002", video[AndroidChunk..], sent: 1_500_000);

        await SendAsync(app, "MKCOL", upload, destination);
        var chunks = await app.PropfindAsync(upload, 1, "<resourcetype/><getcontentlength/>");
        var next = chunks.Xml.Descendants(Dav + "getcontentlength").Sum(length => (int)length);
        Assert.Equal(201, (await PutAsync(app, $"{upload}/{chunks.Hrefs.Count:D6}", video[next..], destination)).Code);
        var move = await SendAsync(app, "MOVE", $"{upload}/.file", destination, ("Overwrite", "T"), ("X-OC-Mtime", "1500000000"));

        Assert.InRange(next, AndroidChunk + 1, AndroidChunk + 1_500_000);
        Assert.Equal((201, 404), (move.Code, (await app.PropfindAsync(upload, 1, "<resourcetype/>")).Code));
        Assert.Equal(SHA256.HashData(video), SHA256.HashData((await app.GetAsync(file)).Body));
    }

    [Fact]
    public async Task IPhone_sends_a_broken_chunk_again_and_reads_the_file_from_the_headers()
    {
        var app = await NewAppAsync();
        var (video, upload, file) = (NextcloudHost.Bytes(1_310_000), UploadOf(app, "8E0B1F5C-54A1-4C7B-9D55-0A2B3C4D5E6F"), $"{app.Files()}IMG_0001.MOV");
        (string, string)[] headers = [("Destination", new Uri(Host.Address, file).AbsoluteUri), ("OC-Total-Length", "1310000")];
        Assert.Equal(404, (await app.PropfindAsync(upload, 0, Properties)).Code);
        Assert.Equal(201, (await SendAsync(app, "MKCOL", upload, headers)).Code);
        await BreakAsync(app, $"{upload}/1", video[..1_300_000], sent: 1_200_000);

        Assert.Equal(207, (await app.PropfindAsync(upload, 0, Properties)).Code);
        foreach (var (index, chunk) in video[1_300_000..].Chunk(1_000).Prepend(video[..1_300_000]).Index())
            Assert.Equal(201, (await PutAsync(app, $"{upload}/{index + 1}", chunk, headers)).Code);
        var move = await SendAsync(app, "MOVE", $"{upload}/.file", [.. headers, ("Overwrite", "T"), ("X-OC-MTime", "1500000000.123")]);

        var stored = await app.PropfindAsync(file, 0, Properties);
        Assert.Equal(stored.Property(file, Oc + "id")!.Value, move.Headers["OC-FileId"]);
        Assert.Equal(stored.Property(file, Dav + "getetag")!.Value, move.Headers["OC-ETag"]);
        Assert.Equal("Fri, 14 Jul 2017 02:40:00 GMT", stored.Property(file, Dav + "getlastmodified")!.Value);
        var download = await app.GetAsync(file);
        Assert.Equal(SHA256.HashData(video), SHA256.HashData(download.Body));
        Assert.Equal("Fri, 14 Jul 2017 02:40:00 GMT", download.Headers["Last-Modified"]);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Video_that_is_shorter_than_a_broken_chunk_announced_is_refused_and_then_sent_anew(bool sendsAnotherChunk)
    {
        var app = await NewAppAsync();
        var video = NextcloudHost.Bytes(1_500_000);
        var upload = UploadOf(app, "short");
        var destination = ("Destination", $"{app.Files()}v.mp4");
        await SendAsync(app, "MKCOL", upload, destination);
        await BreakAsync(app, $"{upload}/000001", video, sent: 1_200_000);
        var chunks = await app.PropfindAsync(upload, 1, "<getcontentlength/>");
        var next = chunks.Xml.Descendants(Dav + "getcontentlength").Sum(length => (int)length);
        if (sendsAnotherChunk)
            (await PutAsync(app, $"{upload}/000002", video[next..^1], destination)).EnsureSuccess();

        var move = await SendAsync(app, "MOVE", $"{upload}/.file", destination);

        Assert.Equal(409, move.Code);
        Assert.Equal(404, (await app.GetAsync($"{app.Files()}v.mp4")).Code);
        Assert.Equal(404, (await app.PropfindAsync(upload, 1, "<getcontentlength/>")).Code);
    }

    [Fact]
    public async Task Connection_that_went_silent_before_a_listing_adds_nothing_after_it()
    {
        var app = await NewAppAsync();
        var video = NextcloudHost.Bytes(30_000);
        var upload = UploadOf(app, "silent");
        var destination = ("Destination", $"{app.Files()}v.mp4");
        await SendAsync(app, "MKCOL", upload, destination);
        using var line = await BeginPutAsync(app, $"{upload}/000001", video.Length);

        Assert.Single((await app.PropfindAsync(upload, 1, "<getcontentlength/>")).Hrefs);
        await line.GetStream().WriteAsync(video, Stop);
        using var reader = new StreamReader(line.GetStream());
        Assert.StartsWith("HTTP/1.1 409", await reader.ReadLineAsync(Stop), StringComparison.Ordinal);

        (await PutAsync(app, $"{upload}/000001", video[..20_000], destination)).EnsureSuccess();
        (await PutAsync(app, $"{upload}/000002", video[20_000..], destination)).EnsureSuccess();
        Assert.Equal(201, (await SendAsync(app, "MOVE", $"{upload}/.file", destination)).Code);
        Assert.Equal(video, (await app.GetAsync($"{app.Files()}v.mp4")).Body);
    }

    [Fact]
    public async Task IPhone_that_continues_an_expired_upload_is_refused_only_at_the_move()
    {
        var app = await NewAppAsync();
        var upload = UploadOf(app, "expired");
        (string, string)[] headers = [("Destination", $"{app.Files()}v.mov"), ("OC-Total-Length", "30")];
        await SendAsync(app, "MKCOL", upload, headers);

        Assert.Equal(202, (await PutAsync(app, $"{upload}/2", new byte[10], headers)).Code);
        Assert.Equal(202, (await PutAsync(app, $"{upload}/3", new byte[10], headers)).Code);

        Assert.Equal(409, (await SendAsync(app, "MOVE", $"{upload}/.file", headers[0])).Code);
        Assert.Equal(404, (await app.GetAsync($"{app.Files()}v.mov")).Code);
    }

    [Fact]
    public async Task Folders_are_created_for_uploads_that_ask_for_it()
    {
        var app = await NewAppAsync();
        var header = ("X-NC-WebDAV-Auto-Mkcol", "1");
        var upload = UploadOf(app, "folders");
        var destination = ("Destination", $"{app.Files()}Videos/2026/v.mov");
        Assert.Equal(409, (await PutAsync(app, $"{app.Files()}Photos/2026/10/a.jpg", [1])).Code);

        var puts = await Task.WhenAll(Enumerable.Range(0, 6).Select(number => PutAsync(app, $"{app.Files()}Photos/2026/10/{number}.jpg", [1], header)));
        await SendAsync(app, "MKCOL", upload, destination, header);
        await PutAsync(app, $"{upload}/1", [1]);

        Assert.All(puts, put => Assert.Equal(201, put.Code));
        Assert.Equal(201, (await SendAsync(app, "MOVE", $"{upload}/.file", destination, header)).Code);
    }

    [Fact]
    public async Task Unfinished_upload_ends_with_its_app()
    {
        var phone = await Host.NewPhoneAsync();
        var app = await Host.NewPhotoAppAsync(phone);
        foreach (var (device, length) in new[] { (app, 1_000), (phone, 10) })
        {
            await SendAsync(device, "MKCOL", UploadOf(device, "a"));
            await PutAsync(device, $"{UploadOf(device, "a")}/1", new byte[length]);
        }

        await SendAsync(app, "DELETE", "/ocs/v2.php/core/apppassword");

        Assert.Equal(10, (await Host.Client.Operator.Subscriber(phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop)).UploadBytes);
    }

    [Theory]
    [InlineData("000001", "000003", 409), InlineData("0-9", "11-20", 409), InlineData("0-9", "5-14", 409), InlineData("0-9", "10-29", 400)]
    [InlineData("1", "two", 400), InlineData("0", "1", 201), InlineData("0000", "0010", 201), InlineData("0-9", "10-19", 201)]
    public async Task Chunk_is_accepted_only_without_a_gap(string first, string second, int status)
    {
        var app = await NewAppAsync();
        var upload = UploadOf(app, "gaps");
        await SendAsync(app, "MKCOL", upload);

        Assert.Equal(409, (await PutAsync(app, $"{upload}/2", new byte[10])).Code);
        Assert.Equal(201, (await PutAsync(app, $"{upload}/{first}", new byte[10])).Code);
        Assert.Equal(status, (await PutAsync(app, $"{upload}/{second}", new byte[10])).Code);
    }

    [Fact]
    public async Task Incomplete_or_altered_file_is_not_stored()
    {
        var app = await NewAppAsync();
        var (upload, destination, checksum) = (UploadOf(app, "bad"), ("Destination", $"{app.Files()}a.jpg"), ("OC-Checksum", $"SHA256:{new string('0', 64)}"));
        Assert.Equal(404, (await SendAsync(app, "MOVE", $"{upload}/.file", destination)).Code);
        await SendAsync(app, "MKCOL", upload);
        Assert.Equal(409, (await SendAsync(app, "MOVE", $"{upload}/.file", destination)).Code);
        await PutAsync(app, $"{upload}/1", new byte[10]);

        Assert.Equal(403, (await SendAsync(app, "MOVE", $"{upload}/.file", ("Destination", $"{app.Contacts}a.vcf"))).Code);
        Assert.Equal(409, (await SendAsync(app, "MOVE", $"{upload}/.file", destination, ("OC-Total-Length", "11"))).Code);
        Assert.Equal(409, (await SendAsync(app, "MOVE", $"{upload}/.file", destination, checksum)).Code);
        Assert.Equal(400, (await PutAsync(app, $"{app.Files()}a.jpg", new byte[10], checksum)).Code);
        Assert.Equal([app.Files()], (await app.PropfindAsync(app.Files(), 1, Properties)).Hrefs);
    }

    [Theory, InlineData(DeviceScope.AddPhotos, 403), InlineData(DeviceScope.EditPhotos, 204)]
    public async Task App_replaces_and_deletes_only_if_the_owner_has_allowed_it(DeviceScope scope, int status)
    {
        var app = await NewAppAsync(scope);
        var (file, upload) = ($"{app.Files()}a.txt", UploadOf(app, "replace"));
        await PutAsync(app, file, [1]);
        await SendAsync(app, "MKCOL", upload);
        await PutAsync(app, $"{upload}/1", [3]);

        Assert.Equal(412, (await SendAsync(app, "MOVE", $"{upload}/.file", ("Destination", file), ("If", $"<{file}> ([\"{new string('0', 32)}\"])"))).Code);
        Assert.Equal(412, (await SendAsync(app, "MOVE", $"{upload}/.file", ("Destination", file), ("Overwrite", "F"))).Code);
        Assert.Equal(status, (await SendAsync(app, "MOVE", $"{upload}/.file", ("Destination", file))).Code);
        Assert.Equal(status, (await PutAsync(app, file, [2])).Code);
        Assert.Equal(status == 403 ? 403 : 201, (await SendAsync(app, "MKCOL", UploadOf(app, "b"), ("Destination", file), ("OC-Total-Length", "99"))).Code);
        var deletion = await SendAsync(app, "DELETE", file);

        Assert.Equal(status, deletion.Code);
        if (status == 403)
        {
            Assert.Contains("cannot delete", deletion.Xml.Root!.Element(XName.Get("message", "http://sabredav.org/ns"))!.Value, StringComparison.Ordinal);
            Assert.Equal(1, Assert.Single((await app.GetAsync(file)).Body));
        }
    }

    [Fact]
    public async Task Every_change_gives_the_folders_above_it_an_ETag_that_they_never_had()
    {
        var app = await NewAppAsync(DeviceScope.EditPhotos);
        var (root, deep) = (app.Files(), $"{app.Files()}a/b/");
        await CreateWithParentsAsync(app, deep);
        await SendAsync(app, "MKCOL", $"{root}other");
        var (untouched, seen) = (await TagAsync(app, $"{root}other/"), new HashSet<string>());
        Func<Task<Answer>>[] steps =
        [
            () => PutAsync(app, $"{deep}1.jpg", [1]), () => PutAsync(app, $"{deep}1.jpg", [2]),
            () => SendAsync(app, "MOVE", $"{deep}1.jpg", ("Destination", $"{deep}2.jpg")), () => SendAsync(app, "DELETE", $"{deep}2.jpg"),
            () => SendAsync(app, "MKCOL", $"{deep}c"), () => SendAsync(app, "MOVE", $"{deep}c", ("Destination", $"{deep}d")),
            () => SendAsync(app, "DELETE", $"{deep}d"), () => SendAsync(app, "MKCOL", $"{deep}e"),
            () => SendAsync(app, "MOVE", $"{deep}e", ("Destination", $"{root}e")),
        ];

        foreach (var step in steps)
        {
            (await step()).EnsureSuccess();
            foreach (var folder in (string[])[root, $"{root}a/", deep])
                Assert.True(seen.Add(folder + await TagAsync(app, folder)), $"Step {Array.IndexOf(steps, step)} kept the ETag of {folder}.");
        }

        Assert.Equal(untouched, await TagAsync(app, $"{root}other/"));
    }

    [Fact]
    public async Task Listing_has_the_file_that_another_cluster_has_just_acknowledged()
    {
        await using var other = new GatewayHost { Cluster = Host.Cluster };
        await other.InitializeAsync();
        var app = await NewAppAsync();
        await PutAsync(app, $"{app.Files()}a.jpg", [1]);

        (await PutAsync(app.At(other.Address), $"{app.Files()}b.jpg", [1])).EnsureSuccess();

        var listing = await app.PropfindAsync(app.Files(), 1, Properties);
        Assert.Equal(3, listing.Hrefs.Select(href => listing.Property(href, Oc + "id")!.Value).Distinct().Count());
    }

    [Fact]
    public async Task Each_spelling_of_the_address_is_answered_in_that_spelling()
    {
        var app = await NewAppAsync();
        await PutAsync(app, $"{app.Files()}/a.jpg", [1]);

        foreach (var root in (string[])["/remote.php/webdav", $"/remote.php/dav/files/{app.Segment}", app.Files()[..^1]])
            Assert.Equal([$"{root}/", $"{root}/a.jpg"], (await app.PropfindAsync(root, 1, Properties)).Hrefs);
        Assert.Equal(403, (await app.PropfindAsync("/remote.php/dav/files/bob/", 1, Properties)).Code);
        Assert.Equal(403, (await SendAsync(app, "MOVE", $"{app.Files()}a.jpg", ("Destination", "/remote.php/dav/files/bob/a.jpg"))).Code);
        Assert.Equal(404, (await app.PropfindAsync($"/remote.php/dav/trashbin/{app.NextcloudUser()}/trash", 1, Properties)).Code);
        Assert.Equal(405, (await SendAsync(app, "SEARCH", "/remote.php/dav")).Code);
        Assert.Equal(404, (await app.PropfindAsync(app.Photos, 0, Properties)).PropertyStatus(app.Photos, Oc + "id"));
    }

    [Fact]
    public async Task Contacts_and_calendars_are_refused_to_the_app_and_never_listed_as_empty()
    {
        var app = await NewAppAsync();

        foreach (var path in (string[])[app.Contacts, app.Calendar, $"/dav/addressbooks/{app.Segment}/", $"/dav/calendars/{app.Segment}/"])
            Assert.Equal(403, (await app.PropfindAsync(path, 1, "<getetag/>")).Code);
    }

    [Fact]
    public async Task Removing_the_account_from_the_app_signs_only_a_photo_password_out()
    {
        var phone = await Host.NewPhoneAsync();
        var app = await Host.NewPhotoAppAsync(phone);

        Assert.Equal(403, (await SendAsync(phone, "DELETE", "/ocs/v2.php/core/apppassword")).Code);
        Assert.Equal(200, (await SendAsync(app, "DELETE", "/ocs/v2.php/core/apppassword")).Code);

        Assert.Equal((401, 200), ((await SendAsync(app, "HEAD", app.Files())).Code, (await SendAsync(phone, "HEAD", phone.Files())).Code));
    }

    [Fact]
    public async Task File_manager_sees_a_different_name_for_each_folder_of_the_server()
    {
        var listing = await (await Host.NewPhoneAsync()).PropfindAsync("/", 1, "<displayname/>");

        Assert.Equal(["OrleansPim server", "OrleansPim", "principals"], listing.Hrefs.Select(href => listing.Property(href, Dav + "displayname")!.Value));
    }

    private static string UploadOf(Phone app, string name) => $"/remote.php/dav/uploads/{app.NextcloudUser()}/{name}";

    private static Task<Answer> SendAsync(Phone app, string method, string path, params (string, string)[] headers) =>
        app.SendAsync(method, path, (string?)null, headers);

    private static Task<Answer> PutAsync(Phone app, string path, byte[] body, params (string, string)[] headers) =>
        app.SendAsync("PUT", path, new ByteArrayContent(body), headers);

    private static async Task<string> TagAsync(Phone app, string folder) =>
        (await app.PropfindAsync(folder, 0, Properties)).Property(folder, Dav + "getetag")!.Value;

    // The Android app tries the innermost folder first.
    private static async Task<Answer> CreateWithParentsAsync(Phone app, string folder)
    {
        if (await SendAsync(app, "MKCOL", folder) is { Code: not 409 } answer)
            return answer.EnsureSuccess();
        await CreateWithParentsAsync(app, folder[..(folder.LastIndexOf('/', folder.Length - 2) + 1)]);
        return (await SendAsync(app, "MKCOL", folder)).EnsureSuccess();
    }

    // The connection stays open until the gateway has read some bytes, because the web server drops those that are unread at its end.
    private async Task BreakAsync(Phone app, string path, byte[] chunk, int sent)
    {
        var (subscriber, name) = (Host.Client.Operator.Subscriber(app.Subscriber), path.Split('/')[^1]);
        var device = (await subscriber.Access.GetAsync(Stop)).Devices.Single(one => one.Scope != DeviceScope.Everything).Id;
        using (var line = await BeginPutAsync(app, path, chunk.Length))
        {
            var calls = Host.CallsOn(app.Subscriber);
            await line.GetStream().WriteAsync(chunk.AsMemory(0, sent), Stop);
            await Eventually.HoldsAsync("the gateway stores the first MiB", () => Host.CallsOn(app.Subscriber) > calls);
            line.Client.Shutdown(SocketShutdown.Send);
            await Eventually.HoldsAsync("a part of the chunk is recorded", async () =>
                (await subscriber.Uploads.FindAsync(new(device, path.Split('/')[^2]), Stop))!.Parts.Any(part => part.Name == name));
        }
    }

    // Returns once the gateway waits for the body.
    private async Task<TcpClient> BeginPutAsync(Phone app, string path, int length)
    {
        var line = new TcpClient();
        await line.ConnectAsync(Host.Address.Host, Host.Address.Port, Stop);
        var head = $"PUT {path} HTTP/1.1\r\nHost: a\r\nAuthorization: {Phone.Credential(app.Subscriber.Value, app.Password)}\r\n"
            + $"Expect: 100-continue\r\nContent-Length: {length}\r\n\r\n";
        await line.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head), Stop);
        await line.GetStream().ReadExactlyAsync(new byte["HTTP/1.1 100 Continue\r\n\r\n".Length], Stop);
        return line;
    }

    private async Task<Phone> NewAppAsync(DeviceScope scope = DeviceScope.AddPhotos) => await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), scope);
}
