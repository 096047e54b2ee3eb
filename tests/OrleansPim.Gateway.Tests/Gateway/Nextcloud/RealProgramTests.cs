using System.Security.Cryptography;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: Nextcloud's sync client and rclone work, and our trouble deletes no local file. Method: the real programs at a whole gateway.</summary>
[Trait("Category", "Slow")]
public sealed class RealProgramTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>, IDisposable
{
    private const string Photo = "Camera/2026/12/Ä b+c#d%e.jpg", Video = "Camera/2026/12/video.mp4";

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("pim-nextcloud-");

    private GatewayHost Host => fixture.Gateway;

    private Dictionary<string, string> Settings => new()
    {
        ["HOME"] = _home.FullName,
        ["LC_ALL"] = "C.UTF-8",
        ["no_proxy"] = "127.0.0.1",
        ["OWNCLOUD_CHUNK_SIZE"] = "1500000",
        ["OWNCLOUD_MAX_CHUNK_SIZE"] = "1500000",
    };

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public async Task Nextcloudcmd_syncs_two_computers_both_ways()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        Write("one", (Photo, 30_000), (Video, 4_000_000), ("empty.jpg", 0), ("old/gone.jpg", 10));
        await SyncAsync(app, "one", "two");
        Assert.Equal(Read("one"), Read("two"));
        Assert.Equal(4, Read("two").Count);

        Write("two", (Video, 3_500_000), ("new.jpg", 10));
        File.Move(PathOf("two", Photo), PathOf("two", "moved.jpg"));
        Directory.Move(PathOf("two", "Camera"), PathOf("two", "Phone"));
        Directory.Delete(PathOf("two", "old"), recursive: true);
        var expected = Read("two");
        var log = await SyncAsync(app, "two", "one", "two");

        Assert.Equal(expected, Read("one"));
        Assert.Equal(expected, Read("two"));
        Assert.Contains("/remote.php/dav/uploads/", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nextcloudcmd_loses_no_photo_with_a_password_that_only_adds()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync());
        Write("one", (Photo, 30_000), (Video, 2_000_000));
        await SyncAsync(app, "one");
        var uploaded = Read("one");

        File.Delete(PathOf("one", Photo));
        Write("one", (Video, 1_900_000));
        await RunSyncAsync(app, "one");
        await SyncAsync(app, "two");

        Assert.Empty(uploaded.Except(Read("two")));
    }

    [Fact]
    public async Task Nextcloudcmd_keeps_its_files_through_an_outage_and_uploads_them_again_after_a_loss()
    {
        var phone = await Host.NewPhoneAsync();
        var app = await Host.NewPhotoAppAsync(phone, DeviceScope.EditPhotos);
        Write("one", ("a.jpg", 10));
        await SyncAsync(app, "one");
        var before = Host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        Write("one", (Photo, 30_000), ("b.jpg", 20));
        await SyncAsync(app, "one");
        var (files, token) = (Read("one"), (await phone.SyncAsync(phone.Photos, "")).SyncToken);

        await Host.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(phone.Photos, token)).Code);
        await RunSyncAsync(app, "one");
        Assert.Equal(files, Read("one"));
        var account = Host.Client.Operator.Subscriber(phone.Subscriber);
        await account.AcceptLossAsync(CancellationToken.None);
        await RunSyncAsync(app, "one");
        Assert.Equal(files, Read("one"));
        var pause = (await account.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).ListingPause!;
        await account.Access.ResumeListingsAsync(pause.Since, DeviceId.Administration, CancellationToken.None);
        await SyncAsync(app, "one", "two");

        Assert.Equal(files, Read("one"));
        Assert.Equal(files, Read("two"));
    }

    [Fact]
    public async Task Rclone_backs_up_in_chunks_and_cannot_delete()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync());
        var (rclone, settings) = await PrepareRcloneAsync(app);
        Write("one", (Photo, 30_000), (Video, 4_000_000), ("empty.jpg", 0));

        var first = (await rclone.RunAsync(_home.FullName, settings, "copy", "--dump", "headers", "-vv", "one", ":webdav:Phone")).Succeeded();
        var second = (await rclone.RunAsync(_home.FullName, settings, "copy", "-v", "one", ":webdav:Phone")).Succeeded();
        var purge = await rclone.RunAsync(_home.FullName, settings, "purge", ":webdav:Phone");
        (await rclone.RunAsync(_home.FullName, settings, "copy", ":webdav:Phone", "two")).Succeeded();

        Assert.Contains("MOVE /remote.php/dav/uploads/", first.Output, StringComparison.Ordinal);
        Assert.Contains("There was nothing to transfer", second.Output, StringComparison.Ordinal);
        Assert.Contains("cannot delete", purge.Output, StringComparison.Ordinal);
        Assert.Equal(Read("one"), Read("two"));
    }

    [Fact]
    public async Task Nextcloudcmd_gets_the_photo_that_its_upload_has_displaced_and_then_has_nothing_to_send()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        var first = WritePhoto("2019:05:01 10:00:00", padding: 10);
        Write("one", ("scan.png", 100));
        await SyncAsync(app, "one");
        var second = WritePhoto("2026:08:02 15:00:00", padding: 20);
        Write("one", ("scan.png", 200));

        await SyncAsync(app, "one", "one");
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        var before = await account.GetCollectionsAsync(CancellationToken.None);
        await SyncAsync(app, "one", "two");
        var after = await account.GetCollectionsAsync(CancellationToken.None);

        Assert.Equal(first, await File.ReadAllBytesAsync(PathOf("one", "IMG_0001 (2).JPG"), CancellationToken.None));
        Assert.Equal(second, await File.ReadAllBytesAsync(PathOf("one", "IMG_0001.JPG"), CancellationToken.None));
        Assert.Equal(Read("one"), Read("two"));

        // It names the version of the scan that it replaces.
        Assert.Equal(["IMG_0001 (2).JPG", "IMG_0001.JPG", "scan.png"], NamesIn("one"));
        Assert.Equal(before.Select(collection => collection.Sequence), after.Select(collection => collection.Sequence));
    }

    [Fact]
    public async Task Rclone_bisync_gets_the_displaced_photo_under_either_spelling_of_its_folder_and_then_has_nothing_to_send()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        (await app.SendAsync("MKCOL", app.Files() + "Z%C3%BCrich")).EnsureSuccess();
        var (rclone, settings) = await PrepareRcloneAsync(app);
        var first = WritePhoto("2019:05:01 10:00:00", padding: 10);
        await File.WriteAllTextAsync(PathOf("one", "notes.txt"), "unchanged", CancellationToken.None);
        Write("one", ("scan.png", 100), ("IMG_0001.MOV", 50));
        WritePhoto("2020:01:01 10:00:00", padding: 30, "edited.jpg");
        await BisyncAsync("--resync");
        var second = WritePhoto("2026:08:02 15:00:00", padding: 20);
        Write("one", ("scan.png", 200));
        WritePhoto("2020:01:01 10:00:00", padding: 40, "edited.jpg");

        await BisyncAsync();
        await BisyncAsync();
        var account = Host.Client.Operator.Subscriber(app.Subscriber);
        var before = await account.GetCollectionsAsync(CancellationToken.None);
        await BisyncAsync();
        var after = await account.GetCollectionsAsync(CancellationToken.None);

        Assert.Equal(first, await File.ReadAllBytesAsync(PathOf("one", "IMG_0001 (2).JPG"), CancellationToken.None));
        Assert.Equal(second, await File.ReadAllBytesAsync(PathOf("one", "IMG_0001.JPG"), CancellationToken.None));
        Assert.Equal(["IMG_0001 (2).JPG", "IMG_0001 (2).MOV", "IMG_0001.JPG", "edited.jpg", "notes.txt", "scan (2).png", "scan.png"], NamesIn("one"));
        Assert.Equal(["", "Z\u00FCrich"], after.Where(one => one.Id.Kind == CollectionKind.Photos).Select(one => one.Id.Name));
        Assert.Equal(before.Select(collection => collection.Sequence), after.Select(collection => collection.Sequence));

        async Task BisyncAsync(params string[] options) =>
            (await rclone.RunAsync(_home.FullName, settings, ["bisync", "one", ":webdav:Zu\u0308rich", .. options])).Succeeded();
    }

    private async Task<(ExternalProgram Rclone, Dictionary<string, string> Settings)> PrepareRcloneAsync(Phone app)
    {
        var (rclone, settings) = (ExternalProgram.Require("rclone"), Settings);
        settings["RCLONE_WEBDAV_PASS"] = (await rclone.RunAsync(_home.FullName, settings, "obscure", app.Password!)).Succeeded().Output.Trim();
        settings["RCLONE_WEBDAV_URL"] = new Uri(Host.Address, app.Files()).AbsoluteUri;
        settings["RCLONE_WEBDAV_USER"] = app.Subscriber.Value;
        settings["RCLONE_WEBDAV_VENDOR"] = "nextcloud";
        settings["RCLONE_WEBDAV_NEXTCLOUD_CHUNK_SIZE"] = "1500k";
        settings["RCLONE_RETRIES"] = "1";
        return (rclone, settings);
    }

    private byte[] WritePhoto(string taken, int padding, string name = "IMG_0001.JPG")
    {
        byte[] photo = [.. Pictures.WithExif(Pictures.Landscape(0xFF0000FF, 0xFF00FF00), Pictures.Exif(taken: taken)), .. new byte[padding]];
        Directory.CreateDirectory(PathOf("one"));
        File.WriteAllBytes(PathOf("one", name), photo);
        File.SetLastWriteTimeUtc(PathOf("one", name), DateTime.UnixEpoch.AddSeconds(1_500_000_000 + padding));
        return photo;
    }

    private string PathOf(string computer, string name = "") => Path.Combine(_home.FullName, computer, name);

    private void Write(string computer, params (string Name, int Length)[] files)
    {
        foreach (var (name, length) in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(computer, name))!);
            File.Delete(PathOf(computer, name));
            File.WriteAllBytes(PathOf(computer, name), NextcloudHost.Bytes(length, seed: length));
            File.SetLastWriteTimeUtc(PathOf(computer, name), DateTime.UnixEpoch.AddSeconds(1_500_000_000 + length));
        }
    }

    private List<string> NamesIn(string computer) =>
        [.. Directory.EnumerateFiles(PathOf(computer)).Select(path => Path.GetFileName(path)).Where(name => name[0] != '.').Order(StringComparer.Ordinal)];

    // Each file's name, time and hash, without the client's journal.
    private List<string> Read(string computer) =>
    [
        .. Directory.EnumerateFiles(PathOf(computer), "*", SearchOption.AllDirectories).Where(path => Path.GetFileName(path)[0] != '.').Order()
            .Select(path => $"{Path.GetRelativePath(PathOf(computer), path)} {File.GetLastWriteTimeUtc(path):s} "
                + Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))),
    ];

    private async Task<string> SyncAsync(Phone app, params string[] computers)
    {
        var log = string.Empty;
        foreach (var computer in computers)
            log += (await RunSyncAsync(app, computer)).Succeeded().Output;
        return log;
    }

    private Task<ProgramResult> RunSyncAsync(Phone app, string computer) => ExternalProgram.Require("nextcloudcmd", "nextcloud-desktop-cmd").RunAsync(
        _home.FullName, Settings, "--non-interactive", "--user", app.Subscriber.Value, "--password", app.Password!,
        Directory.CreateDirectory(PathOf(computer)).FullName, Host.Address.AbsoluteUri);
}
