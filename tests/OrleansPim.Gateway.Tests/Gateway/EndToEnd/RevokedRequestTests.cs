using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: no request outlives its password. Method: a gateway that caches passwords, so that it admits the requests of a revoked device.</summary>
public sealed class RevokedRequestTests(RevokedRequestTests.CachingHost caching, GatewayHost plain)
    : IClassFixture<RevokedRequestTests.CachingHost>, IClassFixture<GatewayHost>
{
    private const string Rename = """<propertyupdate xmlns="DAV:"><set><prop><displayname>x</displayname></prop></set></propertyupdate>""";

    private static readonly DeviceId Device = new("phone");

    private static readonly Dictionary<string, Func<Family, Task<Answer>>> OwnChanges = new()
    {
        ["PUT"] = family => family.Owner.PutEventAsync(family.Own + "b.ics", Samples.Event("b")),
        ["DELETE"] = family => family.Owner.SendAsync("DELETE", family.Own + "a.ics"),
        ["MKCALENDAR"] = family => family.Owner.SendAsync("MKCALENDAR", family.HomeOf(family.Owner) + "new/"),
        ["PROPPATCH"] = family => family.Owner.SendAsync("PROPPATCH", family.Own, Rename),
        ["MOVE"] = family => family.Owner.SendAsync("MOVE", family.Own + "a.ics", (string?)null, ("Destination", family.Owner.Calendar + "a.ics")),
        ["push"] = family => family.Owner.SendAsync("DELETE", $"/dav/push/{Guid.Empty:N}"),
        ["batch"] = family => PostAsync(
            family, "/changes", $$"""{"requestId":"{{Guid.NewGuid()}}","changes":[{"op":"deleteCollection","kind":"calendar","collection":"family"}]}"""),
        ["upload"] = family => family.Owner.SendAsync(
            "PUT",
            $"{Family.Api(family.Owner)}/content?kind=calendar&collection=family&name=b.ics&requestId={Guid.NewGuid()}",
            Samples.Event("b"),
            ("Content-Type", "text/calendar")),
        ["import"] = family => family.Owner.SendAsync("POST", Family.Api(family.Owner) + "/import", Samples.Card("b"), ("Content-Type", "text/vcard")),
        ["restore"] = family => PostAsync(family, "/restore", """{"to":"1"}"""),
        ["share"] = family => family.GiveAsync("read"),
    };

    private static readonly Dictionary<string, Func<Family, Task<Answer>>> RecipientChanges = new()
    {
        ["PUT"] = family => family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b")),
        ["DELETE"] = family => family.Other.SendAsync("DELETE", family.Link + "a.ics"),
        ["leave"] = family => family.AnswerAsync("""{"state":"left"}"""),
    };

    public static TheoryData<string> Own => [.. OwnChanges.Keys];

    public static TheoryData<string> OfRecipient => [.. RecipientChanges.Keys];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Own))]
    public async Task Change_of_a_revoked_device_gets_401_and_commits_nothing(string change)
    {
        var family = await Family.NewAsync(caching.Host);
        await family.Ledger.RevokeDeviceAsync(Device, Stop);

        await AssertRefusedAsync(family, OwnChanges[change]);
    }

    [Theory, MemberData(nameof(OfRecipient))]
    public async Task Change_of_a_recipients_revoked_device_gets_401_and_commits_nothing(string change)
    {
        var family = await Family.NewAsync(caching.Host);
        await caching.Host.Client.Operator.Subscriber(family.Other.Subscriber).RevokeDeviceAsync(Device, Stop);

        await AssertRefusedAsync(family, RecipientChanges[change]);
    }

    [Fact]
    public async Task Reinstated_device_is_not_locked_out_by_its_cached_credential()
    {
        var family = await Family.NewAsync(caching.Host);
        await family.Ledger.RevokeDeviceAsync(Device, Stop);
        await family.Ledger.ReturnDeviceAsync(Device, Stop);

        Assert.Equal((401, 201), ((await OwnChanges["PUT"](family)).Code, (await OwnChanges["PUT"](family)).Code));
    }

    [Theory, InlineData(true, 401), InlineData(false, 207)]
    public async Task Read_with_a_slow_body_is_answered_only_if_its_device_is_still_signed_in(bool isRevoked, int status)
    {
        var phone = await plain.NewPhoneAsync();
        var subscriber = plain.Client.Operator.Subscriber(phone.Subscriber);
        using var body = new SlowBody("""<propfind xmlns="DAV:"><allprop/></propfind>""", () => isRevoked
            ? subscriber.RevokeDeviceAsync(Device, Stop)
            : subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop));

        Assert.Equal(status, (await phone.SendAsync("PROPFIND", phone.Contacts, body, ("Depth", "1"), ("Expect", "100-continue"))).Code);
    }

    private static Task<Answer> PostAsync(Family family, string path, string json) =>
        family.Owner.SendAsync("POST", Family.Api(family.Owner) + path, json, Family.Json);

    private static async Task AssertRefusedAsync(Family family, Func<Family, Task<Answer>> change)
    {
        var before = await family.SequenceAsync();

        var answer = await change(family);

        Assert.Equal((401, before), (answer.Code, await family.SequenceAsync()));
        Assert.StartsWith("Basic", answer.Headers["WWW-Authenticate"], StringComparison.Ordinal);
    }

    /// <summary>A gateway that trusts a correct password for a minute.</summary>
    public sealed class CachingHost : IAsyncLifetime
    {
        public GatewayHost Host { get; } = new()
        {
            Configure = services => services.Configure<GatewayOptions>(gateway => gateway.AuthenticationCacheDuration = TimeSpan.FromMinutes(1)),
        };

        public ValueTask InitializeAsync() => Host.InitializeAsync();

        public ValueTask DisposeAsync() => Host.DisposeAsync();
    }

    // Starts when the gateway asks for the body, which is after the authentication. The gateway runs on the real clock, so the pause is real.
    private sealed class SlowBody(string text, Func<Task> meanwhile) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await meanwhile();
            await Task.Delay(TimeSpan.FromSeconds(1.2), TimeProvider.System, Stop);
            await stream.WriteAsync(Encoding.UTF8.GetBytes(text), Stop);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = text.Length;
            return true;
        }
    }
}
