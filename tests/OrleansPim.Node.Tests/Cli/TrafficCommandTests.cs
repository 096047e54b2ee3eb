using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Traffic;
using OrleansPim.Silo.Subscribers.Traffic;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator finds a looping phone, stops it and lets it in again. Method: <c>pim</c> and phones at a real node.</summary>
[Trait("Category", "Slow")]
public sealed class TrafficCommandTests(RunningNode node) : IClassFixture<RunningNode>
{
    [Fact]
    public async Task Looping_phone_is_found_suspended_across_a_restart_and_resumed_with_its_sync_token()
    {
        var (phone, other) = (await CommandLine.AddPhoneAsync(node, "looping"), await CommandLine.AddPhoneAsync(node, "calm"));
        var added = await CommandLine.RunAsync(node, "device", "add", "looping", "tablet", "--json");
        var tablet = phone.With(JsonElement.Parse(added.Output).GetProperty("password").GetString());
        var token = (await phone.SyncAsync(phone.Contacts, string.Empty)).SyncToken;
        await PollAsync(other);
        for (var request = 0; request < 30; request++)
            await PollAsync(tablet);

        await Eventually.HoldsAsync("pim top lists the tablet first", async () =>
            JsonSerializer.Deserialize<TopReport>((await CommandLine.RunAsync(node, "top", "--json")).Output, JsonSerializerOptions.Web)
                is { Gateways: 1, Devices: [{ Subscriber: "looping", Device: "tablet", Requests: 30 }, { Subscriber: "looping" }, { Subscriber: "calm" }] });
        (await CommandLine.RunAsync(node, "suspension", "add", "looping", "tablet", "--reason", "it loops")).Succeeded();
        await node.StopAsync();
        await node.StartAsync();
        await Eventually.HoldsAsync("the tablet is refused", async () => await PollAsync(tablet) == 429);

        var refused = await tablet.At(node.Gateway).SyncAsync(tablet.Contacts, token);
        Assert.Equal((429, "suspension", "300"), (refused.Code, refused.Headers["Pim-Limit"], refused.Headers["Retry-After"]));
        Assert.Equal((207, 207), (await PollAsync(phone), await PollAsync(other)));
        Assert.Contains("tablet", (await CommandLine.RunAsync(node, "suspension", "list")).Output, StringComparison.Ordinal);
        Assert.Contains("Gateways that reported: 1", (await CommandLine.RunAsync(node, "top")).Output, StringComparison.Ordinal);

        // Another suspension of the same subscriber is not the one that is meant.
        Assert.Contains("device tablet", (await CommandLine.RunAsync(node, "suspension", "remove", "looping")).Output, StringComparison.Ordinal);
        Assert.Contains("no suspension", (await CommandLine.RunAsync(node, "suspension", "remove", "looping", "tablet")).Output, StringComparison.Ordinal);
        await Eventually.HoldsAsync("the tablet goes on", async () => (await tablet.At(node.Gateway).SyncAsync(tablet.Contacts, token)).Code == 207);
        var seen = (await phone.At(node.Gateway).GetAsync("/api/v1/subscribers/looping/orders")).Text;
        Assert.Contains("suspend the device tablet", seen, StringComparison.Ordinal);
        Assert.Contains("end the suspension of the device tablet", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "suspension add nobody"), InlineData(3, "suspension add demo no-such-device"), InlineData(2, "suspension add demo Not/Valid")]
    [InlineData(2, "top --limit 0"), InlineData(2, "top --limit 101")]
    public async Task Wrong_arguments_are_refused(int exitCode, string line) =>
        Assert.Equal(exitCode, (await CommandLine.RunAsync(node, line.Split(' '))).ExitCode);

    [Fact]
    public void Window_adds_up_gateways_and_forgets_old_and_excess_reports()
    {
        var clock = new TestClock();
        var window = new TrafficWindow(clock);
        RequestCount Count(string id, long requests) => new(SubscriberId.Parse(id), new DeviceId("phone"), requests, 1);
        window.Add(Guid.Empty, [Count("old", 1_000)]);
        clock.Advance(TrafficWindow.Length);
        window.Add(Guid.Empty, [Count("ann", 6), Count("bob", 10), Count("eve", 1)]);
        window.Add(Guid.AllBitsSet, [Count("ann", 6)]);

        Assert.Equal(2, window.Sum(2).Gateways);
        Assert.Equal([Count("ann", 12) with { Refused = 2 }, Count("bob", 10)], window.Sum(2).Devices);
        for (var report = 0; report < 2 * TrafficWindow.MaximumReports; report++)
            window.Add(Guid.Empty, [Count("eve", 1)]);
        Assert.Equal(TrafficWindow.MaximumReports, Assert.Single(window.Sum(2).Devices).Requests);
    }

    private async Task<int> PollAsync(Phone phone) => (await phone.At(node.Gateway).SyncAsync(phone.Contacts, string.Empty)).Code;
}
