using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Lifetimes.Service;

namespace OrleansPim.Tests.Lifetimes;

/// <summary>Goal: an erasure leaves only the id, which is never used again. Method: search the decrypted regions of a real node, 40 days later.</summary>
[Trait("Category", "Slow")]
public sealed class ErasureTests : IAsyncLifetime
{
    private const string Number = "4917099887766";

    private static readonly (string, string) Json = ("Content-Type", "application/json");

    private static readonly string[] Texts =
        ["PrivateName", "private@example.org", "PrivateFolder", "PrivateFile", "PrivateDevice", "PrivateContact", "PrivatePlan", "PrivateTitle", Number];

    private readonly Deployment _service = new(isCluster: false);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _service.InstallAsync();

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact]
    public async Task Only_the_id_is_left_in_the_regions_and_in_a_full_restore()
    {
        var leaver = await AddAsync("leaver");
        var friend = await AddAsync("friend");
        await FillAsync(leaver);
        await ShareAsync(leaver, friend);
        await ShareAsync(friend, leaver);
        await AdministerAsync("PUT", "v1/accounts/friend/number", """{"number":"4917011"}""");
        await AdministerAsync("DELETE", "v1/accounts/leaver");
        await RunAsync("pim vault run");
        Assert.Equal(Texts, await FindTextsAsync());
        Assert.Contains("PrivateName", await DescribeAsync(friend), StringComparison.Ordinal);

        await _service.StopAsync();
        _service.Clock.Skip(TimeSpan.FromDays(40));
        Assert.Null(await _service.StartAsync());
        await RunAsync("pim gc --grace 0");
        await RunAsync("pim vault run");

        Assert.Empty(await FindTextsAsync());
        Assert.DoesNotContain("Private", await DescribeAsync(friend), StringComparison.Ordinal);
        await RunAsync("pim verify leaver");

        await _service.StopAsync();
        foreach (var region in Enumerable.Range(0, Disks.Regions.Count))
            Disks.Delete(_service.Disks.Region(region));
        await RunAsync("pim vault restore --all");
        Assert.Null(await _service.StartAsync());

        Assert.Empty(await FindTextsAsync());
        Assert.Equal(409, (await _service.AdministerAsync("PUT", "v1/accounts/leaver", "{}"))!.Code);
        Assert.Equal("friend", JsonElement.Parse(await AdministerAsync("GET", "v1/numbers/4917011")).GetProperty("id").GetString());
        await RunAsync("pim vault run");
        await RunAsync("pim gc --grace 0");
        await RunAsync("pim verify leaver");
    }

    // The friend's history and the audit log, as docs/concepts/security.md says.
    private static bool KeepsItsPast(BlobKey key) => key.Value.Split('/') is [_, "friend", ..] or ["trust", "orders" or "accounts", ..];

    // Blobs have compressed frames: the magic number, four bytes, the length, and then Brotli.
    private static string Inflate(byte[] blob)
    {
        var text = new StringBuilder(Encoding.Latin1.GetString(blob));
        var plain = new byte[1 << 20];
        for (var at = 0; at + 12 < blob.Length; at++)
        {
            if (!blob.AsSpan(at).StartsWith("OPIM"u8))
                continue;
            using var decoder = default(BrotliDecoder);
            decoder.Decompress(blob.AsSpan(at + 12), plain, out _, out var written);
            text.Append(Encoding.Latin1.GetString(plain, 0, written));
        }

        return text.ToString();
    }

    private async Task FillAsync(Phone phone)
    {
        await AdministerAsync("PATCH", "v1/accounts/leaver/profile", """{"name":"PrivateName","email":"private@example.org"}""");
        await AdministerAsync("PUT", "v1/accounts/leaver/plan", """{"name":"PrivatePlan"}""");
        await AdministerAsync("PUT", "v1/accounts/leaver/number", $$"""{"number":"{{Number}}"}""");
        (await phone.SendAsync("MKCOL", "/dav/photos/leaver/PrivateFolder/")).EnsureSuccess();
        (await phone.SendAsync("PUT", "/dav/photos/leaver/PrivateFile.jpg", "x")).EnsureSuccess();
        const string Card = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:1\r\nFN:Tom\r\nEND:VCARD\r\n";
        (await phone.SendAsync("PUT", "/dav/addressbooks/leaver/contacts/PrivateContact.vcf", Card, ("Content-Type", "text/vcard"))).EnsureSuccess();
        const string Title = """<propertyupdate xmlns="DAV:"><set><prop><displayname>PrivateTitle</displayname></prop></set></propertyupdate>""";
        (await phone.SendAsync("PROPPATCH", "/dav/calendars/leaver/calendar/", Title)).EnsureSuccess();
        var added = (await phone.SendAsync("POST", "/api/v1/subscribers/leaver/devices", """{"name":"PrivateDevice"}""", Json)).EnsureSuccess();
        (await phone.SendAsync("DELETE", $"/api/v1/subscribers/leaver/devices/{JsonElement.Parse(added.Text).GetProperty("label")}")).EnsureSuccess();
    }

    private static async Task ShareAsync(Phone owner, Phone recipient)
    {
        var grant = JsonSerializer.Serialize(new { kind = "calendar", collection = "calendar", with = recipient.Subscriber.Value, access = "read" });
        (await owner.SendAsync("PUT", $"/api/v1/subscribers/{owner.Subscriber}/shares/given", grant, Json)).EnsureSuccess();
        var shares = await recipient.GetAsync($"/api/v1/subscribers/{recipient.Subscriber}/shares");
        var share = JsonElement.Parse(shares.Text).GetProperty("received")[0].GetProperty("id");
        (await recipient.SendAsync("POST", $"/api/v1/subscribers/{recipient.Subscriber}/shares/received/{share}", """{"state":"accepted"}""", Json))
            .EnsureSuccess();
    }

    private async Task<string> DescribeAsync(Phone phone)
    {
        var account = _service.Services.GetRequiredService<PimClient>().Operator.Subscriber(phone.Subscriber);
        var info = await account.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        return JsonSerializer.Serialize(new { info.Shares, Notices = await account.Scheduling.GetNoticesAsync(Stop) });
    }

    private async Task<string[]> FindTextsAsync()
    {
        var content = new StringBuilder();
        foreach (var store in _service.Services.GetRequiredService<RegionSet>().Regions.Select(region => region.Store))
        {
            var page = await store.ListAsync(string.Empty, after: null, IRegionStore.MaximumPageSize, Stop);
            Assert.Null(page.After);
            foreach (var key in page.Blobs.Select(blob => blob.Key).Where(key => !KeepsItsPast(key)))
            {
                if (await store.ReadAsync(key, Stop) is { } blob)
                    content.Append(key.Value).Append(Inflate(blob.Content.ToArray()));
            }
        }

        var all = content.ToString();
        return Array.FindAll(Texts, text => all.Contains(text, StringComparison.OrdinalIgnoreCase));
    }

    private async Task<Phone> AddAsync(string id)
    {
        var added = JsonElement.Parse(await AdministerAsync("POST", $"subscribers/{id}"));
        return new Phone(_service.Gateway!, SubscriberId.Parse(id), added.GetProperty("password").GetString());
    }

    private async Task<string> AdministerAsync(string method, string path, string? json = null) =>
        (await _service.AdministerAsync(method, path, json))!.EnsureSuccess().Text;

    private async Task RunAsync(string line) => (await _service.RunAsync(line)).Succeeded();
}
