using System.IO.Compression;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: names that differ only in their Unicode normalization are one name. Method: both spellings at a whole gateway, with its checks.</summary>
public sealed class SpellingTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>
{
    private const string Composed = "Z\u00FCrich", Decomposed = "Zu\u0308rich";

    public static TheoryData<string, string> Pairs => new()
    {
        { Composed, Decomposed },
        { Decomposed, Composed },
        { "\u00E9te\u0301", "e\u0301t\u00E9" },
        { "\u1112\u1161\u11AB", "\uD55C" },
        { "Vi\u1EC7t", "Vie\u0323\u0302t" },
        { "\u304B\u3099", "\u304C" },
    };

    private GatewayHost Host => fixture.Gateway;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Pairs))]
    public async Task Other_spelling_addresses_the_stored_folder_and_file(string first, string second)
    {
        var app = await NewAppAsync();
        Assert.Equal(201, await SendAsync(app, "MKCOL", first));
        Assert.Equal(201, await SendAsync(app, "PUT", $"{first}/{first}.txt", "one"));

        Assert.Equal(405, await SendAsync(app, "MKCOL", second));
        Assert.Equal(405, await SendAsync(app, "PUT", second, "a file with the folder's name"));
        Assert.Equal(201, await SendAsync(app, "MKCOL", $"{second}/inner"));
        Assert.Equal(412, await SendAsync(app, "PUT", $"{second}/{second}.txt", "two", ("If-None-Match", "*")));
        Assert.Equal(204, await SendAsync(app, "PUT", $"{second}/{second}.txt", "three"));

        Assert.Equal(["", $"{first}/"], await ListAsync(app, ""));
        Assert.Equal("three", (await app.GetAsync(UrlOf(app, $"{first}/{first}.txt"))).Text);
        Assert.Equal("three", (await app.GetAsync(UrlOf(app, $"{second}/{second}.txt"))).Text);

        // rclone ignores the members of a listing that are not below the address which it has asked for.
        Assert.Equal([$"{second}/", $"{second}/inner/", $"{second}/{first}.txt"], await ListAsync(app, second));
        Assert.Equal(2, (await app.SyncAsync($"{app.Photos}{Uri.EscapeDataString(second)}/", "")).EnsureSuccess().Hrefs.Count);
        Assert.Equal(204, await SendAsync(app, "DELETE", $"{second}/{second}.txt"));
        Assert.Equal(204, await SendAsync(app, "DELETE", second));
        Assert.Equal([""], await ListAsync(app, ""));
    }

    [Theory, InlineData("PUT", ""), InlineData("MKCOL", "/")]
    public async Task Move_to_the_other_spelling_renames_and_a_copy_is_refused(string method, string end)
    {
        var app = await NewAppAsync();
        await SendAsync(app, method, Decomposed, method == "PUT" ? "one" : null);

        Assert.Equal(403, await SendAsync(app, "COPY", Decomposed + end, null, ("Destination", UrlOf(app, Composed + end))));
        Assert.Equal(201, await SendAsync(app, "MOVE", Decomposed + end, null, ("Destination", UrlOf(app, Composed + end))));

        Assert.Equal(["", Composed + end], await ListAsync(app, ""));
    }

    [Fact]
    public async Task Both_spellings_of_an_earlier_version_stay_reachable_and_survive_an_export_and_an_import()
    {
        var app = await NewAppAsync(FormatLevel.Version6);
        foreach (var name in (string[])[Composed, Decomposed])
        {
            Assert.Equal(201, await SendAsync(app, "MKCOL", name));
            Assert.Equal(201, await SendAsync(app, "PUT", $"{name}/a.txt", name));
        }

        var target = await Host.NewPhoneAsync();
        Host.Cluster.Regions.Format = FormatLevel.Newest;
        using var export = new MemoryStream();
        await Host.Client.Operator.Subscriber(app.Subscriber).ExportAsync(export, Stop);
        var archive = new ByteArrayContent(export.ToArray());
        (await target.SendAsync("POST", $"/api/v1/subscribers/{target.Segment}/import", archive, ("Content-Type", "application/zip"))).EnsureSuccess();

        foreach (var name in (string[])[Composed, Decomposed])
            Assert.Equal(name, (await app.GetAsync(UrlOf(app, $"{name}/a.txt"))).Text);
        var first = await target.GetAsync(UrlOf(target, $"{Composed}/a.txt"));
        var second = await target.GetAsync(UrlOf(target, $"{Composed}/a (2).txt"));
        Assert.Equivalent(new[] { Composed, Decomposed }, new[] { first.Text, second.Text }, strict: true);
        Assert.Equal(2, (await ListAsync(target, string.Empty)).Count);
    }

    [Theory, InlineData("PUT"), InlineData("MKCOL")]
    public async Task Repeated_deletion_of_one_of_two_stored_spellings_leaves_the_other(string creation)
    {
        var app = await NewAppAsync(FormatLevel.Version6);
        foreach (var name in (string[])[Composed, Decomposed])
            Assert.Equal(201, await SendAsync(app, creation, name, creation == "PUT" ? name : null));
        Host.Cluster.Regions.Format = FormatLevel.Newest;

        Assert.Equal((204, 404), (await SendAsync(app, "DELETE", Decomposed), await SendAsync(app, "DELETE", Decomposed)));

        Assert.Equal([string.Empty, Composed], (await ListAsync(app, string.Empty)).Select(path => path.TrimEnd('/')));
    }

    [Fact]
    public async Task Import_adds_to_a_folder_that_has_the_other_spelling()
    {
        var owner = await Host.NewPhoneAsync();
        Host.Cluster.Regions.Format = FormatLevel.Newest;
        await SendAsync(owner, "MKCOL", Decomposed);
        await SendAsync(owner, "PUT", $"{Decomposed}/a.txt", "one");
        using var zip = new MemoryStream();
        await using (var archive = new ZipArchive(zip, ZipArchiveMode.Create, leaveOpen: true))
        {
            await using var entry = await archive.CreateEntry($"photos/{Composed}/b.txt").OpenAsync(Stop);
            await entry.WriteAsync("two"u8.ToArray(), Stop);
        }

        var body = new ByteArrayContent(zip.ToArray());
        (await owner.SendAsync("POST", $"/api/v1/subscribers/{owner.Segment}/import", body, ("Content-Type", "application/zip"))).EnsureSuccess();

        Assert.Equal([$"{Composed}/", $"{Composed}/a.txt", $"{Composed}/b.txt"], await ListAsync(owner, $"{Composed}/"));
    }

    [Fact]
    public async Task Folder_is_moved_under_its_other_spelling()
    {
        var app = await NewAppAsync();
        await SendAsync(app, "MKCOL", Decomposed);
        await SendAsync(app, "PUT", $"{Decomposed}/a.txt", "one");

        Assert.Equal(201, await SendAsync(app, "MOVE", Composed, body: null, ("Destination", UrlOf(app, "moved"))));

        Assert.Equal(["moved/", "moved/a.txt"], await ListAsync(app, "moved/"));
    }

    [Fact]
    public async Task Repeated_deletion_under_the_other_spelling_gets_its_first_result()
    {
        var app = await NewAppAsync();
        await SendAsync(app, "PUT", Composed, "one");
        var deletion = new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName(Decomposed) };
        var request = new ChangeRequest { RequestId = new RequestIdSource().Next(), Device = DeviceId.Administration, Changes = [deletion] };
        var account = Host.Client.Operator.Subscriber(app.Subscriber);

        var first = await account.ChangeAsync(request, Stop);
        var again = await account.ChangeAsync(request with { IsRepeated = true }, Stop);

        Assert.True(first.IsCommitted);
        Assert.Equal(first.Sequence, again.Sequence);
    }

    private static string UrlOf(Phone app, string path) => app.Files() + string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    private static async Task<int> SendAsync(Phone app, string method, string path, string? body = null, params (string, string)[] headers) =>
        (await app.SendAsync(method, UrlOf(app, path), body, headers)).Code;

    private static async Task<List<string>> ListAsync(Phone app, string path)
    {
        var listing = await app.PropfindAsync(UrlOf(app, path), 1, "<getetag/>");
        return [.. listing.EnsureSuccess().Hrefs.Select(href => Uri.UnescapeDataString(href)[app.Files().Length..])];
    }

    private async Task<Phone> NewAppAsync(FormatLevel level = FormatLevel.Newest)
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        Host.Cluster.Regions.Format = level;
        return app;
    }
}
