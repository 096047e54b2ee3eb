using System.Globalization;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Identity;

/// <summary>Goal: real providers' tokens work, and no others. Method: the documented claims of four providers, signed by a stand-in, at a gateway.</summary>
public sealed class ProviderRecipeTests : IAsyncLifetime
{
    private readonly AccountHost.LateClock _clock = new();
    private TokenIssuer _issuer = null!;
    private GatewayHost? _host;
    private Phone _phone = null!;

    public static TheoryData<string> Providers => [.. ProviderRecipe.All.Keys];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _issuer = await TokenIssuer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
            await _host.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Theory, MemberData(nameof(Providers))]
    public async Task Only_the_persons_token_with_the_scope_and_a_new_authentication_gets_a_password(string provider)
    {
        var recipe = await StartAsync(provider);
        var otherScope = recipe.AccessToken.Replace(ProviderRecipe.Scope, "shop.read", StringComparison.Ordinal);
        var refreshed = ClaimsOf(recipe.AccessToken, authenticated: -3_600);
        var undated = ClaimsOf(recipe.AccessToken.Replace("auth_time", "other", StringComparison.Ordinal));

        Assert.Equal(403, await ExchangeAsync(ClaimsOf(recipe.ProgramToken)));
        Assert.Equal(401, await ExchangeAsync(ClaimsOf(recipe.IdToken)));
        Assert.Equal(403, await ExchangeAsync(ClaimsOf(otherScope)));
        Assert.Equal((200, 200), (await ExchangeAsync(refreshed), await ExchangeAsync(undated)));
        await _host!.Client.Operator.Subscriber(_phone.Subscriber).RevokeDeviceAsync(new DeviceId("pixel-9"), Stop);
        Assert.Equal((401, 401), (await ExchangeAsync(refreshed), await ExchangeAsync(undated)));
        Assert.Equal(200, await ExchangeAsync(ClaimsOf(recipe.AccessToken)));
    }

    [Theory, MemberData(nameof(Providers))]
    public void App_and_portal_have_one_identity(string provider)
    {
        var recipe = ProviderRecipe.All[provider];
        var options = new SubscriberOpenIdOptions { Issuer = _issuer.Address };
        recipe.Configure(options);

        var ofApp = ProviderClaims.ReadIdentity(PersonOf(recipe.AccessToken), options, isIdToken: false);
        var ofPortal = ProviderClaims.ReadIdentity(PersonOf(recipe.IdToken), options, isIdToken: true);

        Assert.Equal(ofApp.GetIdentity(), ofPortal.GetIdentity());
        Assert.Equal("4711", ProviderClaims.ReadName(PersonOf(recipe.IdToken), options.SubscriberClaim));
    }

    [Fact]
    public async Task Successor_refuses_the_authentication_of_a_former_owner_with_the_same_subject()
    {
        var recipe = await StartAsync("Entra ID");
        var former = _host!.Client.Operator.Subscriber(_phone.Subscriber);
        await former.DeleteAccountAsync(Stop);
        await former.Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new SetRecycled(true), Stop);
        var request = new ProvisionRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone"), Generation = 2 };
        await _host.Client.Operator.Subscriber(SubscriberId.Parse("4711.2")).ProvisionAsync(request, Stop);
        var undated = ClaimsOf(recipe.AccessToken.Replace("auth_time", "other", StringComparison.Ordinal), issued: 0);

        Assert.Equal(200, await ExchangeAsync(ClaimsOf(recipe.AccessToken)));
        Assert.Equal(401, await ExchangeAsync(ClaimsOf(recipe.AccessToken, authenticated: -3_600, issued: 0)));
        Assert.Equal(401, await ExchangeAsync(undated));
    }

    [Fact]
    public async Task Withdrawn_key_stops_working_and_a_new_one_works_at_once()
    {
        var claims = ClaimsOf((await StartAsync("Keycloak")).AccessToken);
        var first = _issuer.Sign(claims);
        Assert.Equal(200, await ExchangeAsync(first));

        _issuer.Rotate();
        _clock.Ahead += ProviderMetadata.RefreshInterval;
        var second = _issuer.Sign(claims);
        Assert.Equal((200, 401), (await ExchangeAsync(second), await ExchangeAsync(first)));

        _issuer.Rotate();
        _clock.Ahead += ProviderMetadata.Lifetime;
        Assert.Equal(401, await ExchangeAsync(second));

        _issuer.IsDown = true;
        _clock.Ahead += ProviderMetadata.Lifetime;
        Assert.Equal(200, await ExchangeAsync(claims));
    }

    [Fact]
    public async Task Unknown_keys_cause_one_request_in_an_interval()
    {
        var time = new TestClock();
        var documents = new Microsoft.IdentityModel.Protocols.HttpDocumentRetriever { RequireHttps = false };
        var metadata = new ProviderMetadata($"{_issuer.Address}/.well-known/openid-configuration", documents, time);

        for (var second = 0; second < 2 * ProviderMetadata.RefreshInterval.TotalSeconds; second++)
        {
            metadata.RequestRefresh();
            await metadata.GetConfigurationAsync(Stop);
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(2, _issuer.KeyRequests);
    }

    [Fact]
    public async Task Failure_of_the_token_endpoint_is_an_outage()
    {
        await StartAsync("Keycloak");
        using var browser = new FormClient(_host!.Address);

        Assert.Equal(503, (await browser.GetAsync("/sign-in/provider")).Status);
    }

    // By default the token is dated five minutes back, as Entra ID does.
    private static JsonObject ClaimsOf(string json, int authenticated = 0, int issued = -300)
    {
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var time = (now + authenticated).ToString(CultureInfo.InvariantCulture);
        var claims = JsonNode.Parse(json.Replace("\"TIME\"", time, StringComparison.Ordinal))!.AsObject();
        claims["iat"] = now + issued;
        claims["exp"] = now + 3_600;
        return claims;
    }

    private ClaimsPrincipal PersonOf(string json) => new(new ClaimsIdentity(new JsonWebToken(_issuer.Sign(ClaimsOf(json))).Claims));

    private Task<int> ExchangeAsync(JsonObject claims) => ExchangeAsync(_issuer.Sign(claims));

    private async Task<int> ExchangeAsync(string token) => (await TokenExchangeTests.ExchangeAsync(_phone, token)).Code;

    private async Task<ProviderRecipe> StartAsync(string provider)
    {
        var recipe = ProviderRecipe.All[provider];
        _host = new GatewayHost { Configure = Configure };
        await _host.InitializeAsync();
        _phone = await _host.NewPhoneAsync("4711");
        return recipe;

        void Configure(IServiceCollection services) => services
            .AddSingleton(node => ActivatorUtilities.CreateInstance<SubscriberProvider>(node, (TimeProvider)_clock))
            .Configure<SubscriberOpenIdOptions>(options =>
            {
                (options.Issuer, options.ClientId) = (_issuer.Address, "portal");
                options.Audience = ProviderRecipe.Audience;
                recipe.Configure(options);
            });
    }
}
