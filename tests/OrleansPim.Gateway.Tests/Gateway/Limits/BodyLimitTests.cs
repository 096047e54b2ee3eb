using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: unfinished requests hold a bounded amount of memory, and only their sender is refused. Method: slow clients at a whole gateway.</summary>
public sealed class BodyLimitTests : IAsyncLifetime
{
    private const int MiB = 1024 * 1024;

    private GatewayHost _host = null!;

    private GatewayLimits Limits => _host.Services.GetRequiredService<GatewayLimits>();

    public async ValueTask InitializeAsync() => _host = await SlowClient.StartHostAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("PUT /dav/addressbooks/ann/contacts/a.vcf", "text/vcard", 2 * MiB, 3)]
    [InlineData("PUT /dav/addressbooks/ann/contacts/a.vcf", "text/vcard", 9_000, 15)]
    [InlineData("PUT /dav/photos/ann/a.jpg", "image/jpeg", 5 * MiB, 7)]
    [InlineData("PUT /dav/photos/ann/a.jpg", "image/jpeg", null, 7)]
    [InlineData("REPORT /dav/addressbooks/ann/contacts/", "text/xml", MiB, 8)]
    [InlineData("POST /api/v1/subscribers/ann/changes", "application/json", 16 * MiB, 1)]
    public async Task Large_bodies_beyond_a_share_are_refused_unread_while_polls_and_other_subscribers_go_on(string line, string type, int? length, int fit)
    {
        var (ann, bob) = (await _host.NewPhoneAsync("ann"), await _host.NewPhoneAsync("bob"));
        using var slow = SlowClient.Of(_host, ann);

        var (admitted, refused) = await slow.FloodAsync(line, type, length);

        Assert.Equal((fit, (429, "large_bodies", "10")), (admitted, refused.Refusal));
        Assert.Equal(1, _host.Meters.Read("pim.limit.refusals", "limit=large_bodies", "exceeded=share"));
        Assert.Equal((207, 201), ((await ann.SyncAsync(ann.Contacts, string.Empty)).Code, (await PutAsync(ann, 100)).Code));
        Assert.Equal(201, (await PutAsync(bob, MiB)).Code);
    }

    [Fact]
    public async Task Tiny_bodies_are_limited_in_number()
    {
        var (ann, bob) = (await _host.NewPhoneAsync("ann"), await _host.NewPhoneAsync("bob"));
        using var slow = SlowClient.Of(_host, ann);

        var (admitted, refused) = await slow.FloodAsync($"PROPFIND {ann.Contacts}", "text/xml", 10);

        Assert.Equal((256, (429, "small_bodies", "10")), (admitted, refused.Refusal));
        Assert.Equal(207, (await bob.SyncAsync(bob.Contacts, string.Empty)).Code);
    }

    [Fact]
    public async Task Chunked_body_is_refused_when_it_outgrows_the_share()
    {
        var ann = await _host.NewPhoneAsync("ann");
        using var others = Limits.LargeBodies.Reserve(LimitHolder.Of(ann.Subscriber), Limits.LargeBodies.Share);
        using var slow = SlowClient.Of(_host, ann);
        var request = await slow.BeginAsync($"REPORT {ann.Contacts}", "text/xml", length: null);
        Assert.Equal(100, request.Status);

        await request.SendAsync($"{40_000:x}\r\n{new string(' ', 40_000)}\r\n0\r\n\r\n");

        Assert.Equal((429, "large_bodies", "10"), request.Refusal);
    }

    [Fact]
    public async Task Full_gateway_answers_503_and_stores_the_retry()
    {
        var ann = await _host.NewPhoneAsync("ann");
        using (Limits.LargeBodies.Reserve(LimitHolder.Of(SubscriberId.Parse("others")), Limits.LargeBodies.Total))
        {
            var refused = await PutAsync(ann, MiB);

            Assert.Equal(503, refused.Code);
            Assert.Contains("large_bodies", refused.Text, StringComparison.Ordinal);
            Assert.Equal(207, (await ann.SyncAsync(ann.Contacts, string.Empty)).Code);
        }

        Assert.Equal(201, (await PutAsync(ann, MiB)).Code);
        Assert.Equal(1, _host.Meters.Read("pim.limit.refusals", "limit=large_bodies", "exceeded=total"));
    }

    [Fact]
    public async Task Finished_and_failed_requests_release_their_memory()
    {
        var ann = await _host.NewPhoneAsync("ann");

        // Together these bodies are several times the share.
        for (var round = 0; round < 12; round++)
        {
            Assert.InRange((await PutAsync(ann, MiB)).Code, 201, 204);
            Assert.Equal(400, (await ann.ReportAsync(ann.Contacts, new string('x', MiB))).Code);
        }
    }

    private static Task<Answer> PutAsync(Phone phone, int length) =>
        phone.PutCardAsync("b.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:b\r\nFN:B\r\nNOTE:{new string('x', length)}\r\nEND:VCARD\r\n");
}
