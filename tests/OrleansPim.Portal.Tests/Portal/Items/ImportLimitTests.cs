using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: the temporary files of imports have a total and a share. Method: slow imports by the JSON API and the portal at a whole gateway.</summary>
public sealed class ImportLimitTests : IAsyncLifetime
{
    private const string Api = "POST /api/v1/subscribers/ann/import", Zip = "application/zip";
    private const long GiB = 1024 * 1024 * 1024;

    private GatewayHost _host = null!;

    private GatewayLimits Limits => _host.Services.GetRequiredService<GatewayLimits>();

    public async ValueTask InitializeAsync() => _host = await SlowClient.StartHostAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(Api, Zip, 1_000L, 2, "imports")]
    [InlineData(Api, Zip, null, 2, "imports")]
    [InlineData(Api, Zip, 2 * GiB, 1, "temporary_files")]
    [InlineData("POST /import", "multipart/form-data; boundary=b", 1_000L, 2, "imports")]
    [InlineData("POST /import", "multipart/form-data; boundary=b", 2 * GiB, 1, "temporary_files")]
    [Trait("Category", "Slow")]
    public async Task Imports_beyond_a_share_are_refused_unread_while_another_subscriber_imports(string line, string type, long? length, int fit, string limit)
    {
        var ann = await _host.NewPhoneAsync("ann");
        using var slow = line == Api ? SlowClient.Of(_host, ann) : await SlowClient.SignInAsync(_host, ann);

        var (admitted, refused) = await slow.FloodAsync(line, type, length);

        Assert.Equal((fit, (429, limit, "10")), (admitted, refused.Refusal));
        Assert.Equal(200, (await ImportAsync(await _host.NewPhoneAsync("bob"), Owner.Card("a", "FN:A"))).Code);
    }

    [Fact]
    public async Task Archive_that_declares_more_than_the_longest_is_refused_unread()
    {
        using var slow = SlowClient.Of(_host, await _host.NewPhoneAsync("ann"));

        Assert.Equal(413, (await slow.BeginAsync(Api, Zip, (5 * GiB) + 1)).Status);
    }

    [Fact]
    public async Task Chunked_archive_is_refused_when_it_outgrows_the_total()
    {
        using var others = Limits.TemporaryFiles.Reserve(LimitHolder.Of(SubscriberId.Parse("others")), Limits.TemporaryFiles.Total - 1_000);
        using var slow = SlowClient.Of(_host, await _host.NewPhoneAsync("ann"));
        var request = await slow.BeginAsync(Api, Zip, length: null);

        await request.SendAsync($"{1_001:x}\r\n{new string('x', 1_001)}\r\n0\r\n\r\n");

        Assert.Equal(((503, "temporary_files", "10"), 0), (request.Refusal, Limits.Imports.Used));
    }

    [Fact]
    public async Task Finished_failed_and_previewed_imports_release_their_files()
    {
        using var owner = await Owner.NewAsync(_host);
        var card = Owner.Card("a", "FN:A");

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("a.vcf", Encoding.UTF8.GetBytes(card)));
        await owner.Browser.PressAsync(preview, "Import 1");
        Assert.Single(await owner.ReadAllAsync(owner.Phone.Contacts));
        Assert.Equal((200, 400), ((await ImportAsync(owner.Phone, card)).Code, (await ImportAsync(owner.Phone, "\0\u0001")).Code));

        Assert.Equal((0, 0), (Limits.Imports.Used, Limits.TemporaryFiles.Used));
    }

    private static Task<Answer> ImportAsync(Phone phone, string file) =>
        phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/import", file, ("Content-Type", "text/vcard"));
}
