using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using System.Text;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: no route acts with an operator's rights. Method: a signed-in request to every endpoint, and the context of each grain call.</summary>
/// <remarks>The style rule <c>FrontEndsSignIn</c> covers the branches that these requests do not reach.</remarks>
public sealed class RouteCredentialTests
{
    private const string NoData = "reads no account", SignIn = "is part of a sign-in", Secret = "has a secret in its address";

    private static readonly Dictionary<string, string> Anonymous = new()
    {
        ["* /.well-known/caldav"] = NoData,
        ["* /.well-known/carddav"] = NoData,
        ["* /api/{**path}"] = NoData,
        ["GET /api/v1/openapi.json"] = NoData,
        ["GET /agenda.css"] = NoData,
        ["GET /pages.css"] = NoData,
        ["GET /news.js"] = NoData,
        ["GET /scripts/{name}"] = NoData,
        ["GET /brand/{name}"] = NoData,
        ["GET /sign-out/provider"] = NoData,
        ["GET /status.php"] = NoData,
        ["GET /index.php/204"] = NoData,
        ["GET /ocs/{version}/cloud/capabilities"] = NoData,
        ["POST /index.php/login/v2"] = SignIn,
        ["POST /index.php/login/v2/poll"] = SignIn,
        ["POST /api/v1/token-exchange"] = SignIn,
        ["GET /sign-in/provider"] = SignIn,
        ["GET /sign-in/provider/callback"] = SignIn,
        ["GET /account"] = SignIn,
        ["GET /sign-in"] = SignIn,
        ["POST /sign-in"] = SignIn,
        ["GET /signed-in"] = SignIn,
        ["GET /sign-in/mail"] = SignIn,
        ["POST /sign-in/mail"] = SignIn,
        ["GET /recover"] = SignIn,
        ["POST /recover"] = SignIn,
        ["POST /sign-out"] = "must end a browser even if its credential is refused",
        ["* /feed/{**path}"] = Secret,
        ["GET /add/{token}"] = Secret,
        ["POST /add/{token}"] = Secret,
        ["GET /pim.mobileconfig"] = Secret,
        ["GET /invitation/{token}"] = Secret,
        ["POST /invitation/{token}"] = Secret,
        ["GET /settings/confirm/{token}"] = Secret,
        ["GET /sign-in/link/{token}"] = Secret,
        ["POST /sign-in/link/{token}"] = Secret,
    };

    private static readonly string[] DavMethods = ["OPTIONS", "PROPFIND", "PROPPATCH", "REPORT", "GET", "PUT", "COPY", "MOVE", "LOCK", "DELETE"];

    private readonly ConcurrentQueue<(string Subscriber, string Method, CallContext Context)> _calls = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_route_calls_the_grain_only_with_its_credential_or_is_listed_as_anonymous()
    {
        await using var host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(new Recorder(_calls)) };
        await host.InitializeAsync();
        var routes = host.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>()
            .SelectMany(route => MethodsOf(route).Select(method => (Name: $"{method} {route.RoutePattern.RawText}", Method: method, Endpoint: route)))
            .DistinctBy(route => route.Name).ToList();
        var faults = new List<string>();
        using var browser = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = host.Address };
        var phone = await SignInAsync(host, browser);

        foreach (var route in routes.Where(route => !Anonymous.ContainsKey(route.Name)))
        {
            foreach (var method in route.Method != "*" ? [route.Method] : route.Name == "* /dav/{**path}" ? DavMethods : ["PROPFIND"])
            {
                var found = await FindFaultsAsync(phone, browser, method, route.Endpoint);
                faults.AddRange(found.Select(fault => $"{method} {route.Endpoint.RoutePattern.RawText} {fault}"));

                // It may have deleted the contact or the account.
                phone = method is "DELETE" or "MOVE" ? await SignInAsync(host, browser) : phone;
            }
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
        Assert.Empty(Anonymous.Keys.Except(routes.Select(route => route.Name)));
    }

    [Fact]
    public async Task Password_for_photos_succeeds_only_on_the_listed_routes()
    {
        string[] open =
        [
            "* /", "* /principals/{**path}", "* /remote.php/{**path}", "GET /", "GET /api/v1/subscribers/{id}/collections", "GET /ocs/{version}/cloud/user",
            "GET /api/v1/subscribers/{id}/uploads", "DELETE /api/v1/subscribers/{id}/uploads/{key}",
        ];
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var app = await host.NewPhotoAppAsync(phone, DeviceScope.EditPhotos);
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = host.Address };
        var succeeded = new List<string>();

        foreach (var route in host.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>())
        {
            // Its own sign-out would end the test.
            foreach (var method in MethodsOf(route).Where(_ => !route.RoutePattern.RawText!.EndsWith("/apppassword", StringComparison.Ordinal)))
            {
                using var request = new HttpRequestMessage(new(method == "*" ? "PROPFIND" : method), PathOf(route.RoutePattern, app) + QueryOf(route));
                request.Headers.Authorization = Phone.Credential(app.Subscriber.Value, app.Password);
                request.Headers.Add("Depth", "0");
                using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Stop);
                if (response.IsSuccessStatusCode && $"{method} {route.RoutePattern.RawText}" is var name && !Anonymous.ContainsKey(name))
                    succeeded.Add(name);
            }
        }

        Assert.Empty(succeeded.Except(open));
        Assert.Contains("* /remote.php/{**path}", succeeded);
        Assert.DoesNotContain("contacts", (await app.GetAsync($"/api/v1/subscribers/{app.Segment}/collections")).Text, StringComparison.Ordinal);
    }

    private static IEnumerable<string> MethodsOf(RouteEndpoint route) =>
        route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Where(method => method != "HEAD") ?? ["*"];

    private static string PathOf(RoutePattern pattern, Phone phone) => pattern.RawText switch
    {
        "/dav/{**path}" => $"{phone.Contacts}a.vcf",
        "/dav/push/{id}" => $"/dav/push/{Guid.AllBitsSet:N}",
        "/principals/{**path}" => "/principals/",
        "/remote.php/{**path}" => phone.Files(),
        _ => "/" + string.Join('/', pattern.PathSegments.Select(segment => segment.Parts[0] switch
        {
            RoutePatternLiteralPart literal => literal.Content,
            RoutePatternParameterPart { Name: "id" } => phone.Subscriber.Value,
            RoutePatternParameterPart { Name: "kind" } => "addressBook",
            RoutePatternParameterPart { Name: "collection" or "name" } => "contacts",
            RoutePatternParameterPart { Name: "span" or "entry" } => "2",
            _ => "a.vcf",
        })),
    };

    // A route of the JSON API refuses a parameter that it does not declare before it does its work.
    private static string QueryOf(RouteEndpoint route) => route.Metadata.GetMetadata<MethodInfo>() is not { } handler ? string.Empty : string.Concat(
        ParameterAttribute.AllOf(handler)
            .Where(one => (one.Attribute.IsRequired || one.Attribute is CollectionParameterAttribute) && route.RoutePattern.GetParameter(one.Name) is null)
            .Select((one, index) => $"{(index == 0 ? '?' : '&')}{one.Name}=" + one.Name switch
            {
                "kind" => "addressBook",
                "collection" => one.Attribute is CollectionParameterAttribute ? "contacts" : "calendar",
                "start" => "2026-03-01T00:00:00Z",
                "end" => "2026-03-02T00:00:00Z",
                "first" or "last" or "offset" => "2",
                "address" or "sender" or "with" => "bob@example.org",
                "requestId" => $"{Guid.NewGuid()}",
                _ => "a.vcf",
            }));

    private static async Task<Phone> SignInAsync(GatewayHost host, HttpClient browser)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        using var form = new FormUrlEncodedContent([new("user", phone.Subscriber.Value), new("password", phone.Password!)]);
        Assert.Equal(HttpStatusCode.SeeOther, (await browser.PostAsync("/sign-in", form, Stop)).StatusCode);
        return phone;
    }

    private async Task<IEnumerable<string>> FindFaultsAsync(Phone phone, HttpClient browser, string method, RouteEndpoint route)
    {
        var (pattern, accepted) = (route.RoutePattern, route.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes);
        using var request = new HttpRequestMessage(new HttpMethod(method), PathOf(pattern, phone) + QueryOf(route));
        request.Headers.Authorization = Phone.Credential(phone.Subscriber.Value, phone.Password);
        request.Headers.Add("Cache-Control", "no-cache");
        request.Headers.Add("Destination", $"{phone.Contacts}b.vcf");
        if (method is "POST" or "PUT" or "PATCH")
        {
            var type = accepted?.FirstOrDefault(one => !one.Contains('*', StringComparison.Ordinal)) ?? "application/json";
            request.Content = pattern.RawText!.StartsWith("/api/", StringComparison.Ordinal) ? new StringContent("{}", Encoding.UTF8, type)
                : method == "PUT" ? new StringContent(Samples.Card("a"), Encoding.UTF8, "text/vcard")
                : new FormUrlEncodedContent([new("name", "a")]);
        }

        _calls.Clear();
        using var response = await browser.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Stop);

        if (response.StatusCode == HttpStatusCode.BadRequest
            && await response.Content.ReadAsStringAsync(Stop) is var problem && problem.Contains("parameter", StringComparison.Ordinal))
        {
            return [$"refused its parameters: {problem}"];
        }

        var calls = _calls.Where(call => call.Subscriber == phone.Subscriber.Value).ToList();
        return calls.Count == 0
            ? [$"answered {(int)response.StatusCode} without a call. List it as anonymous, or send a request that it accepts."]
            : calls.Where(call => call.Method != nameof(ISubscriberGrain.AuthenticateAsync))
                .Where(call => call.Context is not { IsBound: true, Credential: { Stamp: not 0 } sent } || sent.Subscriber != phone.Subscriber)
                .Select(call => $"called {call.Method} without the signed-in client.");
    }

    private sealed class Recorder(ConcurrentQueue<(string, string, CallContext)> calls) : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.Grain is ISubscriberGrain)
                calls.Enqueue((context.TargetId.Key.ToString()!, context.MethodName, CallContext.Current));
            return context.Invoke();
        }
    }
}
