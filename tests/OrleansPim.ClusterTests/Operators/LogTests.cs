using System.Text.Json;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Replicas;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Goal: a log tells an operator what happens and nobody who it happens to. Method: a session with faults, and every line it left.</summary>
[Trait("Category", "Slow")]
public sealed class LogTests
{
    // Names that occur nowhere else. The numbers are long, so that no timestamp, port or hash contains one by chance.
    private const string Subscriber = "zaphod.491730826554";
    private const string Item = "trillian-552369047118";
    private const string Text = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:trillian-552369047118\r\nFN:Marvin 884175203966\r\nN:Marvin;;;;\r\nEND:VCARD\r\n";

    [Fact]
    public async Task Log_names_neither_subscribers_nor_items_nor_contents_and_leads_to_the_trace()
    {
        await using var node = new NodeProcess(
            ("Logging__Console__FormatterName", "pim-json"), ("Pim__Traces__Endpoint", "http://127.0.0.1:9"), ("Pim__Traces__Share", "1"))
        {
            IsPatient = false,
        };
        await node.StartAsync();
        await RunSessionAsync(node);

        // The session left lines about this very subscriber.
        Assert.True(node.Log.Contains("was provisioned"), node.Log.ToString());
        Assert.True(node.Log.Contains("Denied a device"), node.Log.ToString());
        Assert.True(node.Log.Contains("Answered PUT with 503"), node.Log.ToString());
        using (var line = JsonDocument.Parse(node.Log.First("Answered PUT with 503")))
        {
            Assert.Matches("^[0-9a-f]{32}$", line.RootElement.GetProperty("trace_id").GetString());
            Assert.Matches("^[0-9a-f]{16}$", line.RootElement.GetProperty("span_id").GetString());
        }

        foreach (var secret in new[] { "zaphod", "491730826554", "trillian", "552369047118", "Marvin", "884175203966" })
            Assert.False(node.Log.Contains(secret), $"{secret}:\n{node.Log}");
    }

    [Fact]
    public async Task Debug_log_tells_who_is_meant()
    {
        await using var node = await NodeProcess.StartNewAsync(("Logging__LogLevel__OrleansPim", "Debug"));

        await node.Administration.AddSubscriberAsync(Subscriber, "phone", TestContext.Current.CancellationToken);

        await Eventually.HoldsAsync("the alias is explained", () => Task.FromResult(node.Log.Contains($"Subscriber {Subscriber} has the alias")));
    }

    private static async Task RunSessionAsync(NodeProcess node)
    {
        var account = await node.Administration.AddSubscriberAsync(Subscriber, "phone", TestContext.Current.CancellationToken);
        var phone = PhoneSteps.NewPhone(node.Gateway, account);
        var stored = await phone.TryPutContactAsync($"{Item}.vcf", Text);
        Assert.True(stored is { IsSuccess: true }, $"{stored?.Status}");
        var thief = PhoneSteps.NewPhone(node.Gateway, account with { Password = "wrong" });
        var denied = await thief.TryListAsync("contacts");

        using (RegionLock.Take(node.RegionFolder("beta")))
        using (RegionLock.Take(node.RegionFolder("gamma")))
        {
            var refused = await phone.TryPutContactAsync($"{Item}.vcf", Text.Replace("884175203966", "884175203966-b", StringComparison.Ordinal));
            Assert.Equal(503, (int?)refused?.Status);
        }

        // A rebuild and a second start of the node have something to tell as well.
        Directory.Delete(node.RegionFolder("alpha"), recursive: true);
        await node.AllRegionsVoteAsync();
        var listed = await phone.TryListAsync("contacts");
        await node.KillAsync();
        await node.StartAsync();
        var again = await phone.TryListAsync("contacts");
    }
}
