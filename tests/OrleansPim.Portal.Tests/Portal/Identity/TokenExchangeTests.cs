using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.TestKit.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Portal.Identity;

/// <summary>Goal: a valid token, and no other, gets an app a password with data rights. Method: real providers and two whole gateways.</summary>
[Collection(nameof(ProviderPages)), Trait("Category", "Slow")]
public sealed class TokenExchangeTests
{
    private readonly ProviderHost _host;

    public TokenExchangeTests(ProviderHost host) => (_host, host.Ahead) = (host, TimeSpan.Zero);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    internal static Task<Answer> ExchangeAsync(Phone phone, string token, Guid? requestId = null, string name = "Pixel 9") =>
        SendAsync(phone, token, JsonSerializer.Serialize(new { requestId = requestId ?? Guid.NewGuid(), name }));

    [Fact]
    public async Task Token_gets_one_password_with_data_rights_however_often_the_request_is_repeated()
    {
        var (phone, token) = await NewTokenAsync();
        var id = Guid.NewGuid();

        var answers = await Task.WhenAll(ExchangeAsync(phone, token, id), ExchangeAsync(phone.At(_host.Strict.Address), token, id));

        Assert.Equal((200, answers[0].Text, "no-store"), (answers[1].Code, answers[1].Text, answers[1].Headers["Cache-Control"]));
        Assert.Equal((phone.Subscriber.Value, "pixel-9"), (Read(answers[0], "subscriber"), Read(answers[0], "device")));
        var app = phone.With(Read(answers[0], "password"));
        Assert.True(await AccountPages.WorksAsync(app));
        Assert.Equal(403, (await app.SendAsync("DELETE", $"/api/v1/subscribers/{app.Segment}/account")).Code);
        var device = Assert.Single((await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber)
            .Access.GetAsync(Stop)).Devices, one => one.Name is not null);
        Assert.Equal((DeviceKind.Phone, false), (device.Kind, device.IsByStaff));
        Assert.Empty(await _host.Gateway.Client.Operator.GetOrdersAsync(phone.Subscriber, Stop));
    }

    [Fact]
    public async Task Expired_foreign_and_unsigned_tokens_get_clear_errors()
    {
        var (login, phone) = await _host.NewPersonAsync();
        await using var otherProvider = await IdentityProvider.StartForSubscribersAsync(Stop);
        using ProviderUser user = new(_host.Gateway.Address, login), elsewhere = new(_host.Gateway.Address, login);
        var token = await user.GetTokenAsync(_host.Issuer);
        var parts = token.Split('.');
        using var otherKey = RSA.Create(2048);
        var signature = otherKey.SignData(Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);

        await AssertRefusedAsync(await user.GetTokenAsync(_host.Issuer, "urn:other"), "was issued for another service");
        await AssertRefusedAsync(await elsewhere.GetTokenAsync(otherProvider.Address), "was issued by an identity provider other than");
        await AssertRefusedAsync($"{parts[0]}.{parts[1]}.{Base64Url.EncodeToString(signature)}", "is not signed by");
        await AssertRefusedAsync($"{Base64Url.EncodeToString("""{"alg":"none"}"""u8)}.{parts[1]}.", "is not signed by");
        await AssertRefusedAsync("opaque", "cannot be read");
        _host.Ahead = TimeSpan.FromHours(1);
        await AssertRefusedAsync(token, "expired at");
        var withPassword = await phone.SendAsync("POST", TokenExchangeEndpoint.Path, "{}", ("Content-Type", "application/json"));
        Assert.Equal((401, "Bearer"), (withPassword.Code, withPassword.Headers["WWW-Authenticate"]));
        Assert.Single((await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access.GetAsync(Stop)).Devices);

        async Task AssertRefusedAsync(string wrong, string message)
        {
            var answer = await ExchangeAsync(phone, wrong);
            Assert.Equal((401, "Bearer error=\"invalid_token\""), (answer.Code, answer.Headers.GetValueOrDefault("WWW-Authenticate")));
            Assert.Contains(message, Read(answer, "detail"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Token_that_expired_half_a_minute_ago_gets_no_password()
    {
        var (phone, token) = await NewTokenAsync();
        _host.Ahead = TimeSpan.FromSeconds(600 + 30);

        Assert.Contains("expired at", Read(await ExchangeAsync(phone, token), "detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Malformed_request_gets_400()
    {
        var (phone, token) = await NewTokenAsync();

        Answer[] answers =
        [
            await SendAsync(phone, token, "{}"), await SendAsync(phone, token, $$"""{"requestId":"{{Guid.NewGuid()}}","name":null}"""),
            await ExchangeAsync(phone, token, Guid.Empty), await ExchangeAsync(phone, token, name: " "), await ExchangeAsync(phone, token, name: "a\nb"),
            await ExchangeAsync(phone, token, name: new string('n', LinkRequest.MaximumNameLength + 1)),
            await phone.SendAsync("POST", $"{TokenExchangeEndpoint.Path}?access_token=1", "{}", ("Content-Type", "application/json")),
        ];

        Assert.All(answers, answer => Assert.Equal((400, "InvalidRequest"), (answer.Code, Read(answer, "reason"))));
    }

    [Fact]
    public async Task Devices_and_exchanges_are_limited()
    {
        var (phone, token) = await NewTokenAsync();
        var answers = new List<Answer>();

        for (var count = 0; count <= SubscriberProvider.MaximumSignIns; count++)
            answers.Add(await ExchangeAsync(phone, token));

        Assert.Equal([(200, 31), (409, 29), (429, 1)], answers.CountBy(answer => answer.Code).Select(count => (count.Key, count.Value)));
        Assert.Equal(("LimitReached", true), (Read(answers[^2], "reason"), answers[^1].Headers.ContainsKey("Retry-After")));
    }

    [Fact]
    public async Task Signed_out_app_needs_a_new_authentication_and_gets_another_password()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = new ProviderUser(_host.Gateway.Address, login);
        var id = Guid.NewGuid();
        var first = await ExchangeAsync(phone, await user.GetTokenAsync(_host.Issuer), id);
        await ProviderHost.NextSecondAsync();
        await _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(new DeviceId(Read(first, "device")), Stop);

        var silent = await ExchangeAsync(phone, await user.GetTokenAsync(_host.Issuer), id);
        var fresh = await ExchangeAsync(phone, await user.GetTokenAsync(_host.Issuer, isFresh: true), id);

        Assert.Equal((401, "Bearer error=\"insufficient_user_authentication\""), (silent.Code, silent.Headers["WWW-Authenticate"]));
        Assert.True(await AccountPages.WorksAsync(phone.With(Read(fresh, "password"))));
        Assert.False(await AccountPages.WorksAsync(phone.With(Read(first, "password"))));
    }

    [Fact]
    public async Task Recycled_name_opens_the_new_account_for_its_new_owner_only()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using ProviderUser former = new(_host.Gateway.Address, login), next = new(_host.Gateway.Address, $"{login}~2");
        (await ExchangeAsync(phone, await former.GetTokenAsync(_host.Issuer))).EnsureSuccess();
        var (old, successor) = (_host.Gateway.Client.Operator.Subscriber(phone.Subscriber), SubscriberId.Parse($"{phone.Subscriber}.2"));
        await old.DeleteAccountAsync(Stop);
        await old.Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new SetRecycled(true), Stop);
        var request = new ProvisionRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone"), Generation = 2 };
        await _host.Gateway.Client.Operator.Subscriber(successor).ProvisionAsync(request, Stop);
        Assert.Equal(403, (await ExchangeAsync(phone, await former.GetTokenAsync(_host.Issuer, isFresh: true))).Code);
        await old.ReturnAccountAsync(Stop);

        Assert.Equal(403, (await ExchangeAsync(phone, await former.GetTokenAsync(_host.Issuer, isFresh: true))).Code);
        Assert.Equal(successor.Value, Read(await ExchangeAsync(phone, await next.GetTokenAsync(_host.Issuer)), "subscriber"));
        Assert.Contains(successor.Value, (await next.SignInAsync("/sign-in?next=/settings")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Suspension_in_the_ledger_refuses_apps_and_browsers()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = new ProviderUser(_host.Gateway.Address, login);
        var access = _host.Gateway.Client.Operator.Subscriber(phone.Subscriber).Access;
        var suspension = new AccountSuspension(TimeProvider.System.GetUtcNow(), "billing", true);
        await access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new SuspendAccount(suspension), Stop);

        Assert.Equal(429, (await ExchangeAsync(phone, await user.GetTokenAsync(_host.Issuer))).Code);
        Assert.StartsWith("Access suspended", (await user.SignInAsync()).Text, StringComparison.Ordinal);
        Assert.Single((await access.GetAsync(Stop)).Devices);
    }

    [Fact]
    public async Task Document_describes_the_route_with_bearer_security()
    {
        var document = JsonNode.Parse((await (await _host.NewPersonAsync()).Phone.GetAsync("/api/v1/openapi.json")).Text)!;

        var operation = document["paths"]![TokenExchangeEndpoint.Path]!["post"]!;
        var scheme = operation["security"]![0]!.AsObject().Single().Key;
        Assert.Equal("bearer", (string?)document["components"]!["securitySchemes"]![scheme]!["scheme"]);
        Assert.Empty(operation["parameters"]?.AsArray() ?? []);
        Assert.NotNull(document["components"]!["schemas"]![nameof(DeviceCredentialModel)]!["properties"]!["password"]);
    }

    private static Task<Answer> SendAsync(Phone phone, string token, string body) =>
        phone.With(null).SendAsync("POST", TokenExchangeEndpoint.Path, body, ("Content-Type", "application/json"), ("Authorization", $"Bearer {token}"));

    private static string Read(Answer answer, string member) => (string?)JsonNode.Parse(answer.Text)![member] ?? answer.Text;

    private async Task<(Phone Phone, string Token)> NewTokenAsync()
    {
        var (login, phone) = await _host.NewPersonAsync();
        using var user = new ProviderUser(_host.Gateway.Address, login);
        return (phone, await user.GetTokenAsync(_host.Issuer));
    }
}
