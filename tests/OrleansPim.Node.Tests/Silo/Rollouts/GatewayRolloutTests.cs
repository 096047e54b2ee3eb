using System.Collections.Concurrent;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Rollouts.Gateways;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a new gateway serves only the cohort, and only as the old one would. Method: real nodes; the new gateway misreads chosen headers.</summary>
[Trait("Category", "Slow")]
public sealed class GatewayRolloutTests : IAsyncLifetime
{
    private const string Types = """<propfind xmlns="DAV:"><prop><resourcetype/></prop></propfind>""";

    private static readonly (string, string) Json = ("Content-Type", "application/json");

    private readonly RolloutNodes _nodes = new();
    private readonly NewGatewayFilter _filter = new();
    private readonly Dictionary<string, string> _passwords = [];
    private AdministrationClient _admin = null!;
    private PimNode _old = null!, _new = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeRegionsAsync();
        _admin = _nodes.AdministrationOf(await _nodes.StartAsync("silo"));
        _old = await _nodes.StartAsync("gateway");
        foreach (var id in (string[])["ann", "bob"])
            _passwords[id] = (await _admin.AddSubscriberAsync(id, "phone", Stop)).Password;
        await _admin.StartRolloutAsync(new RolloutRequest(RolloutNodes.Release) { Steps = [0, 100], Subscribers = ["ann"] }, Stop);
        _new = await _nodes.StartAsync("gateway", RolloutNodes.NewVersion, services => services.AddSingleton<IStartupFilter>(_filter));
        await AwaitRoutesAsync();

        // The first request of a password is served by an old gateway, which only then knows the caller.
        await ListHomeAsync(PhoneOf("ann", _old));
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task Good_version_serves_only_the_cohort_behind_either_gateway_and_commits_each_change_once()
    {
        foreach (var (name, gateway) in new[] { ("old", _old), ("new", _new) })
        {
            await UseEveryApiAsync(PhoneOf("ann", gateway), name);
            await UseEveryApiAsync(PhoneOf("bob", gateway), name);
        }

        Assert.Equal((await _admin.GetSubscriberAsync("bob", Stop)).Sequence, (await _admin.GetSubscriberAsync("ann", Stop)).Sequence);
        Assert.DoesNotContain(_filter.Served, request => request.Contains("bob", StringComparison.Ordinal));
        Assert.Equal(2, _filter.Served.Count(request => request.StartsWith("MOVE /dav/photos/ann/", StringComparison.Ordinal)));
        Assert.Equal(2, _filter.Served.Count(request => request.StartsWith("POST /api/v1/subscribers/ann/devices", StringComparison.Ordinal)));
        Assert.Equal(RolloutState.Running, (await _admin.GetRolloutAsync(Stop)).State);

        await _nodes.StopAsync(_new);
        await UseEveryApiAsync(PhoneOf("ann", _old), "alone");
    }

    [Fact]
    public async Task Differing_change_and_read_get_the_old_response_and_stop_the_rollout_unless_they_are_accepted()
    {
        var phone = PhoneOf("ann", _new);
        var path = "/dav/addressbooks/ann/contacts/private-name.vcf";
        (await phone.SendAsync("PUT", path, Card("a", "First"))).EnsureSuccess();

        _filter.Misread = headers => headers.Remove("If-Match");
        Assert.Equal(412, (await phone.SendAsync("PUT", path, Card("a", "Stale"), ("If-Match", "\"0123456789abcdef0123456789abcdef\""))).Code);
        await AwaitStopAsync("PUT /dav/addressbooks");
        Assert.Contains("First", (await phone.GetAsync(path)).Text, StringComparison.Ordinal);

        await RestartAsync();
        _filter.Misread = headers => headers["Depth"] = "0";
        Assert.Contains("/calendar/", await ListHomeAsync(phone), StringComparison.Ordinal);
        await AwaitStopAsync("PROPFIND /dav/calendars");

        await RestartAsync("PROPFIND /dav/calendars");
        Assert.DoesNotContain("/calendar/", await ListHomeAsync(phone), StringComparison.Ordinal);
        Assert.True(await _admin.GetRolloutAsync(Stop) is { State: RolloutState.Running, AcceptedRoutes: ["PROPFIND /dav/calendars"] });
    }

    [Fact]
    public async Task Request_is_not_sent_again_if_the_new_gateway_dies_before_its_response()
    {
        var phone = PhoneOf("ann", _old);
        (await phone.SendAsync("PUT", "/dav/photos/ann/a.jpg", "x")).EnsureSuccess();

        _filter.DropsDeletions = true;

        Assert.Equal(503, (await phone.SendAsync("DELETE", "/dav/photos/ann/a.jpg")).Code);
        Assert.Single(_filter.Served, request => request.StartsWith("DELETE", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Client_cannot_pose_as_a_gateway()
    {
        var response = await PhoneOf("bob", _new).SendAsync("PUT", "/dav/photos/bob/a.jpg", "x", (OwnPeer.Header, "guess Serve 192.0.2.1 https"));

        Assert.Equal(503, response.Code);
        Assert.Equal(404, (await PhoneOf("bob", _new).GetAsync("/dav/photos/bob/a.jpg")).Code);
    }

    private static string Card(string uid, string name) => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nEND:VCARD\r\n";

    private static async Task<string> ListHomeAsync(Phone phone) =>
        (await phone.SendAsync("PROPFIND", $"/dav/calendars/{phone.Subscriber}/", Types, ("Depth", "1"))).EnsureSuccess().Text;

    private static async Task UseEveryApiAsync(Phone phone, string name)
    {
        var (id, photo) = (phone.Subscriber, new string('x', 1_500_000));
        var card = $"/dav/addressbooks/{id}/contacts/Zo%C3%AB%20{name}%2520.vcf";
        (await phone.SendAsync("PUT", card, Card(name, "Zoë"))).EnsureSuccess();
        Assert.Equal(Card(name, "Zoë"), (await phone.GetAsync(card)).Text);
        (await phone.SendAsync("HEAD", card)).EnsureSuccess();
        Assert.Equal(207, (await phone.SyncAsync(phone.Contacts, string.Empty)).Code);
        (await phone.SendAsync("PUT", $"/remote.php/dav/files/{id}/{name}.jpg", photo)).EnsureSuccess();
        (await phone.SendAsync("MKCOL", $"/dav/photos/{id}/{name}/")).EnsureSuccess();
        (await phone.SendAsync("MOVE", $"/dav/photos/{id}/{name}.jpg", string.Empty, ("Destination", $"/dav/photos/{id}/{name}/a.jpg"))).EnsureSuccess();
        Assert.Equal(photo, (await phone.GetAsync($"/dav/photos/{id}/{name}/a.jpg")).Text);
        (await phone.SendAsync("POST", $"/api/v1/subscribers/{id}/devices", $$"""{"name":"{{name}}"}""", Json)).EnsureSuccess();
        (await phone.SendAsync("DELETE", card)).EnsureSuccess();
        await ListHomeAsync(phone);
    }

    private Phone PhoneOf(string id, PimNode gateway) => new(gateway.GatewayAddress, SubscriberId.Parse(id), _passwords[id]);

    private async Task RestartAsync(params string[] accepted)
    {
        await _admin.AbortRolloutAsync(forgets: false, Stop);
        await _admin.StartRolloutAsync(new RolloutRequest(RolloutNodes.Release) { Steps = [0, 100], Subscribers = ["ann"], AcceptedRoutes = accepted }, Stop);
        await AwaitRoutesAsync();
    }

    private async Task AwaitStopAsync(string route)
    {
        await Eventually.HoldsAsync("the rollout stops", async () => (await _admin.GetRolloutAsync(Stop)).State == RolloutState.Stopped);
        var report = await _admin.GetRolloutAsync(Stop);
        Assert.Contains($"--accept '{route}'", report.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("private-name", report.Describe(), StringComparison.Ordinal);
        Assert.Equal("ann", Assert.Single(report.Affected));
        await Eventually.HoldsAsync("the old gateway knows of the stop", () => CountPeers(_old) == 0);
    }

    private Task AwaitRoutesAsync() => Eventually.HoldsAsync("the gateways know each other", () => CountPeers(_old) == 1 && CountPeers(_new) == 1);

    private static int? CountPeers(PimNode gateway) => gateway.Services.GetRequiredService<CallObserver>().Cohort?.Routes?.Peers.Length;

    // Runs in the new gateway, before all its middleware.
    private sealed class NewGatewayFilter : IStartupFilter
    {
        public ConcurrentQueue<string> Served { get; } = new();

        public Action<IHeaderDictionary>? Misread { get; set; }

        public bool DropsDeletions { get; set; }

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
        {
            application.Use((http, inner) =>
            {
                var passed = http.Request.Headers[OwnPeer.Header].ToString();
                var isServed = passed.Contains($" {PeerPurpose.Serve} ", StringComparison.Ordinal);
                if (isServed)
                    Served.Enqueue($"{http.Request.Method} {http.Request.Path}");
                if (isServed && DropsDeletions && HttpMethods.IsDelete(http.Request.Method))
                    http.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.Shutdown(SocketShutdown.Send);
                if (passed.Length > 0)
                    Misread?.Invoke(http.Request.Headers);
                return inner(http);
            });
            next(application);
        };
    }
}
