using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Outbound.Network;
using OrleansPim.Portal;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>What the tests of links and feeds do again and again.</summary>
internal static partial class FeedSteps
{
    public static string Home(this Phone phone) => $"/dav/calendars/{phone.Segment}/";

    public static async Task<WebPage> PressAsync(this FormClient browser, string button, params (string Name, string? Value)[] typed) =>
        await browser.PressAsync(await browser.GetAsync("/feeds"), button, typed);

    public static async Task<string> MakeLinkAsync(this FormClient browser, string show = "all", string comment = "Kitchen", string calendar = "calendar") =>
        LinkIn((await browser.PressAsync("Create link", ("for", comment), ("show", show), ("calendar", calendar))).Text);

    public static string LinkIn(string text) => Assert.Single(Link().Matches(text)).Value;

    public static async Task<FeedsInfo> FeedsOfAsync(this GatewayHost host, Phone phone) =>
        (await host.Client.Operator.Subscriber(phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).Feeds!;

    /// <summary>The bodies of all events of a calendar, as a phone gets them.</summary>
    public static async Task<string> ReadAllAsync(this Phone phone, string calendar)
    {
        var sync = await phone.SyncAsync(calendar, string.Empty);
        Assert.Equal(207, sync.Code);
        return string.Concat((await Task.WhenAll(sync.Hrefs.Select(href => phone.GetAsync(href)))).Select(answer => answer.Text));
    }

    /// <summary>A further gateway before the same silo, which remembers nothing.</summary>
    public static async Task<WebApplication> StartGatewayAsync(this GatewayHost host, ILoggerProvider? log = null, Action<IServiceCollection>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        if (log is not null)
            builder.Logging.AddProvider(log).AddFilter("Microsoft", LogLevel.Trace).AddFilter("System", LogLevel.Trace).AddFilter("OrleansPim", LogLevel.Trace);
        var own = builder.Services.Count;
        builder.Services.AddPimGateway(gateway => gateway.SyncTokenKey = Convert.ToBase64String(new byte[32])).AddPimPortal().AddSingleton(host.Client);

        // What a gateway does in the background needs a cluster of its own.
        foreach (var service in builder.Services.Skip(own).Where(service => service.ServiceType == typeof(IHostedService)).ToList())
            builder.Services.Remove(service);
        builder.Services.Configure<OutboundOptions>(outbound => outbound.AllowedHosts = "127.0.0.1");
        configure?.Invoke(builder.Services);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var gateway = builder.Build();
        gateway.MapPimGateway();
        gateway.MapPimPortal();
        await gateway.StartAsync();
        return gateway;
    }

    public static Phone At(this Phone phone, WebApplication gateway) => phone.At(new Uri(gateway.Urls.First()));

    [GeneratedRegex(@"/feed/[\w-]+/calendar\.ics")]
    private static partial Regex Link();
}
