using System.Text.RegularExpressions;
using k8s.Models;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: the proxy cuts no request short, and event streams cannot starve phones. Method: read the routes, and match paths against them.</summary>
public sealed class RouteTests
{
    private const string Events = "orleanspim-events";

    [Theory, InlineData("orleanspim"), InlineData(Events)]
    public void Route_leads_to_the_gateways_and_has_no_timeout(string route)
    {
        var rule = RuleOf(route);
        var service = Manifests.Named<V1Service>("orleanspim-gateway");
        var backend = Manifests.Map(Assert.Single((List<object>)rule["backendRefs"]));

        Assert.Equal((service.Metadata.Name, $"{Assert.Single(service.Spec.Ports).Port}"), ($"{backend["name"]}", $"{backend["port"]}"));
        Assert.Equal("0s", Manifests.Map(rule["timeouts"])["request"]);
    }

    [Theory]
    [InlineData("/events", true), InlineData("/Events/", true), InlineData("/api/v1/subscribers/ann/events", true)]
    [InlineData("/", false), InlineData("/dav/calendars/ann/events/", false), InlineData("/api/v1/subscribers/ann/calendars/events", false)]
    public void Event_streams_and_nothing_else_take_their_own_route(string path, bool isStream)
    {
        var patterns = ((List<object>)RuleOf(Events)["matches"]).Select(match => Manifests.Map(Manifests.Map(match)["path"]))
            .Select(match => match["type"] is "Exact" ? Regex.Escape($"{match["value"]}") : $"{match["value"]}");

        Assert.Equal(isStream, patterns.Any(pattern => Regex.IsMatch(path, $"^(?:{pattern})$")));
        Assert.False(RuleOf("orleanspim").ContainsKey("matches"));
    }

    [Fact]
    public void Proxy_allows_as_many_streams_as_the_gateways_accept()
    {
        var policy = Manifests.SpecOf("BackendTrafficPolicy", Events);
        var limits = Manifests.Map(policy["circuitBreaker"]);
        var streams = $"{Manifests.Named<V1Deployment>("orleanspim-gateway").Spec.Replicas * 10_000}";

        Assert.Contains("| `Pim:Gateway:MaximumEventStreams` | `10000` |", Repository.Read("docs/reference/settings.md"), StringComparison.Ordinal);
        Assert.Equal(Events, Manifests.Map(Assert.Single((List<object>)policy["targetRefs"]))["name"]);
        Assert.Equal((streams, streams), ($"{limits["maxConnections"]}", $"{limits["maxParallelRequests"]}"));
    }

    private static Dictionary<object, object> RuleOf(string route) => Manifests.Map(Assert.Single((List<object>)Manifests.SpecOf("HTTPRoute", route)["rules"]));
}
