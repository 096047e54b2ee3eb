using System.Net;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: forms without a session hold little memory, and take none from subscribers. Method: slow clients at a whole gateway.</summary>
public sealed class FormLimitTests : IAsyncLifetime
{
    private const string Form = "application/x-www-form-urlencoded";

    private GatewayHost _host = null!;

    private GatewayLimits Limits => _host.Services.GetRequiredService<GatewayLimits>();

    public async ValueTask InitializeAsync() => _host = await SlowClient.StartHostAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory, InlineData("/sign-in"), InlineData("/recover"), InlineData("/sign-in/mail"), InlineData("/add/x")]
    public async Task Long_form_that_needs_no_session_is_refused_unread(string address)
    {
        using var stranger = new SlowClient(_host);

        Assert.Equal(413, (await stranger.BeginAsync($"POST {address}", Form, 1_000_000)).Status);
    }

    [Fact]
    public async Task Chunked_sign_in_form_ends_at_the_same_limit()
    {
        using var stranger = new SlowClient(_host);
        var request = await stranger.BeginAsync("POST /sign-in", Form, length: null);

        await request.SendAsync($"{9_005:x}\r\nuser={new string('x', 9_000)}\r\n0\r\n\r\n");

        Assert.Equal(413, request.Status);
    }

    [Fact]
    public async Task Page_does_not_read_a_form()
    {
        using var stranger = new SlowClient(_host);

        Assert.Equal(200, (await stranger.BeginAsync("GET /sign-in", Form, 1_000_000)).Status);
    }

    [Theory]
    [InlineData("/sign-in", 8_192, 128, "anonymous_small_bodies")]
    [InlineData("/sign-in", null, 128, "anonymous_small_bodies")]
    [InlineData("/settings", 1_000_000, 1, "anonymous_large_bodies")]
    public async Task Unfinished_forms_use_up_only_the_anonymous_share_of_their_address(string address, int? length, int fit, string limit)
    {
        using var owner = await Owner.NewAsync(_host);
        using var stranger = new SlowClient(_host);
        using var elsewhere = new SlowClient(_host) { Address = IPAddress.Parse("127.0.0.2") };
        using var signedIn = await SlowClient.SignInAsync(_host, owner.Phone);

        var (admitted, refused) = await stranger.FloodAsync($"POST {address}", Form, length);

        Assert.Equal((fit, (429, limit, "10")), (admitted, refused.Refusal));
        Assert.Equal(100, (await elsewhere.BeginAsync($"POST {address}", Form, length)).Status);
        Assert.Equal(100, (await signedIn.BeginAsync("POST /settings", Form, length)).Status);
        await owner.PutCardAsync("a", "FN:Ann");
    }

    [Fact]
    public async Task Unfinished_forms_of_many_addresses_do_not_block_the_sign_in_of_another()
    {
        var phone = await _host.NewPhoneAsync();
        using var others = Limits.AnonymousSmallBodies.Reserve(LimitHolder.Of(new ClientAddress(IPAddress.Any)), Limits.AnonymousSmallBodies.Total);
        var strangers = Enumerable.Range(2, 200).Select(number => new SlowClient(_host) { Address = IPAddress.Parse($"127.0.0.{number}") }).ToList();
        try
        {
            foreach (var stranger in strangers)
                Assert.Equal(100, (await stranger.BeginAsync("POST /sign-in", Form, 8_000)).Status);
            Assert.Equal(200 - 128, _host.Meters.Read("pim.limit.refusals", "limit=anonymous_forms", "exceeded=total"));

            using var browser = new FormClient(_host.Address);
            Assert.Equal(200, (await browser.SignInAsync(phone.Subscriber.Value, phone.Password!)).Status);
        }
        finally
        {
            strangers.ForEach(stranger => stranger.Dispose());
        }
    }

    [Fact]
    public async Task Long_headers_of_a_short_form_count()
    {
        using var stranger = new SlowClient(_host, $"X-Padding: {new string('x', 30_000)}");

        var (admitted, refused) = await stranger.FloodAsync("POST /sign-in", Form, 10);

        Assert.Equal((34, (429, "anonymous_small_bodies", "10")), (admitted, refused.Refusal));
    }

    [Fact]
    public async Task Session_of_a_revoked_device_cannot_use_the_share_of_its_subscriber()
    {
        var phone = await _host.NewPhoneAsync();
        using var thief = await SlowClient.SignInAsync(_host, await _host.NewDeviceAsync(phone, "stolen"));
        await _host.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(new("stolen"), TestContext.Current.CancellationToken);

        var (_, refused) = await thief.FloodAsync("POST /settings", Form, 1_000_000);

        Assert.Equal(((429, "anonymous_large_bodies", "10"), 0), (refused.Refusal, Limits.LargeBodies.Used));
    }

    [Fact]
    public async Task Refusal_is_a_page_that_names_the_limit()
    {
        using var browser = new FormClient(_host.Address);
        using var flood = Limits.AnonymousSmallBodies.Reserve(LimitHolder.Of(new ClientAddress(IPAddress.Loopback)), Limits.AnonymousSmallBodies.Share);

        var page = await browser.SignInAsync("ann", "secret");

        Assert.Equal(429, page.Status);
        Assert.StartsWith("The service is busy", page.Text, StringComparison.Ordinal);
        Assert.Contains("anonymous_small_bodies", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stored_item_counts_before_a_page_reads_it()
    {
        using var owner = await Owner.NewAsync(_host);
        await owner.PutCardAsync("a", "FN:Ann", $"NOTE:{new string('x', 100_000)}");

        using (Limits.LargeBodies.Reserve(LimitHolder.Of(owner.Phone.Subscriber), Limits.LargeBodies.Share))
            Assert.Equal(429, (await owner.Browser.GetAsync("/contacts/contacts/a.vcf/portrait")).Status);

        Assert.Equal(404, (await owner.Browser.GetAsync("/contacts/contacts/a.vcf/portrait")).Status);
    }

    [Fact]
    public async Task Photo_uploads_count_for_their_subscriber()
    {
        using var slow = await SlowClient.SignInAsync(_host, await _host.NewPhoneAsync());

        var (admitted, refused) = await slow.FloodAsync("POST /photos", "multipart/form-data; boundary=b", 5_000_000);

        Assert.Equal((7, (429, "large_bodies", "10")), (admitted, refused.Refusal));
    }
}
