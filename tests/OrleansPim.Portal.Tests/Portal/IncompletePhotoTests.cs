using OrleansPim.Contracts.Access;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: an app is never told that a file has arrived unless all of it has. Method: bodies that differ from their OC-Total-Length.</summary>
public sealed class IncompletePhotoTests(AccountHost host) : IClassFixture<AccountHost>
{
    private const string Header = "OC-Total-Length";
    private const int Total = 1_200_000;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, false), InlineData(10, false), InlineData(Total - 1, false), InlineData(Total + 1, false)]
    [InlineData(0, true), InlineData(10, true), InlineData(Total - 1, true), InlineData(Total + 1, true)]
    public async Task Body_of_another_length_than_its_file_is_refused_and_listed_until_the_file_arrives(int length, bool isStreamed)
    {
        var app = await NewAppAsync();
        var file = $"{app.Files()}a.jpg";

        Assert.Equal(400, (await PutAsync(app, file, length, $"{Total}", isStreamed)).Code);
        Assert.Equal(404, (await app.GetAsync(file)).Code);
        Assert.Equal([$"a.jpg {Total} Interrupted"], await ListAsync(app));

        Assert.Equal(201, (await PutAsync(app, file, Total, $"{Total}", isStreamed)).Code);
        Assert.Empty(await ListAsync(app));
    }

    [Theory, InlineData(0, false), InlineData(3, false), InlineData(3, true)]
    public async Task Incomplete_body_replaces_no_photo(int length, bool isStreamed)
    {
        var app = await NewAppAsync();
        var file = $"{app.Photos}a.jpg";
        (await app.SendAsync("PUT", file, "old")).EnsureSuccess();

        Assert.Equal(400, (await PutAsync(app, file, length, $"{Total}", isStreamed)).Code);

        Assert.Equal("old", (await app.GetAsync(file)).Text);
        Assert.Equal([$"a.jpg {Total} Interrupted"], await ListAsync(app));
    }

    [Theory, InlineData("ten"), InlineData("-1"), InlineData("10.0"), InlineData("10, 10"), InlineData("99999999999999999999")]
    public async Task Malformed_length_is_refused_with_the_name_of_its_header(string total)
    {
        var app = await NewAppAsync();

        var refusal = await PutAsync(app, $"{app.Files()}a.jpg", 10, total);

        Assert.Equal(400, refusal.Code);
        Assert.Contains($"{Header} must be a number of bytes", refusal.Text, StringComparison.Ordinal);
        Assert.Equal(["a.jpg 10 Invalid"], await ListAsync(app));
    }

    [Fact]
    public async Task Empty_file_is_stored()
    {
        var app = await NewAppAsync();

        Assert.Equal(201, (await PutAsync(app, $"{app.Files()}.nomedia", 0, "0")).Code);
    }

    [Fact]
    public async Task Chunk_announces_the_whole_file_which_is_stored_only_after_its_last_chunk()
    {
        var app = await NewAppAsync();
        var (upload, file) = ($"/remote.php/dav/uploads/{app.NextcloudUser()}/a", $"{app.Files()}a.jpg");
        (await app.SendAsync("MKCOL", upload)).EnsureSuccess();

        Assert.Equal(201, (await PutAsync(app, $"{upload}/1", 10, "15")).Code);
        Assert.Equal(409, (await FinishAsync()).Code);
        Assert.Equal(201, (await PutAsync(app, $"{upload}/2", 5, "15")).Code);
        Assert.Equal(201, (await FinishAsync()).Code);

        Task<Answer> FinishAsync() => app.SendAsync("MOVE", $"{upload}/.file", (string?)null, ("Destination", file));
    }

    // A streamed body has no Content-Length, so its length is known only at its end.
    private static Task<Answer> PutAsync(Phone app, string path, int length, string total, bool isStreamed = false)
    {
        (string, string)[] headers = isStreamed ? [(Header, total), ("Transfer-Encoding", "chunked")] : [(Header, total)];
        var body = new ByteArrayContent(new byte[length]);
        return app.SendAsync("PUT", path, body, headers);
    }

    private async Task<Phone> NewAppAsync() => await host.Gateway.NewPhotoAppAsync(await host.Gateway.NewPhoneAsync(), DeviceScope.EditPhotos);

    private async Task<List<string>> ListAsync(Phone app)
    {
        var backups = await host.Of(app).Access.GetPhotoBackupsAsync(Stop);
        return [.. backups.SelectMany(backup => backup.RefusedFiles).Select(file => $"{file.Name} {file.Length} {file.Reason}")];
    }
}
