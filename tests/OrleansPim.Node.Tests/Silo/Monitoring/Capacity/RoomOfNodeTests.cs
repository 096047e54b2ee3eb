using System.Security.Cryptography;
using OrleansPim.Tests.Cli;
using TestOrder;

namespace OrleansPim.Tests.Silo.Monitoring.Capacity;

/// <summary>Goal: room is seen wherever people look. Method: a real node with a small quota and a small capacity, which one photo nearly uses up.</summary>
[Trait("Category", "Slow"), Collection(LoneMeasurementCollection.Name)]
public sealed class RoomOfNodeTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Subscribers_quotas_and_a_region_that_is_short_of_room_are_on_the_page_in_pim_status_and_in_the_metrics()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Gateway:SubscriberQuota=1048576", "--Pim:Regions:1:Capacity=1048576"] };
        await node.InitializeAsync();
        await CommandLine.AddPhoneAsync(node, "bob");
        var phone = await CommandLine.AddPhoneAsync(node, "annabel");
        Assert.Equal(201, (await phone.SendAsync("PUT", $"/dav/photos/{phone.Segment}/a.jpg", new ByteArrayContent(RandomNumberGenerator.GetBytes(1_000_000)))).Code);

        await node.AwaitAsync("/admin/regions", static (_, body) => body.Contains("\"nearQuota\":1", StringComparison.Ordinal) && body.Contains("\"alert\":\"PimRoomShort\"", StringComparison.Ordinal));
        await node.AwaitAsync("/metrics", static (_, body) => body.Contains("pim_room_short{place=\"region beta\"} 1", StringComparison.Ordinal) && body.Contains("pim_subscribers{} 2", StringComparison.Ordinal));
        var status = await CommandLine.RunAsync(node, "status");
        using var browser = node.NewAdministrationClient(withToken: false);
        var page = await browser.GetStringAsync(new Uri("/", UriKind.Relative), Stop);

        Assert.All([status.Output, page], text =>
        {
            Assert.Contains("2 subscribers. The largest uses 95 % of the quota of 1 MiB, and 1 is above 90 %.", text, StringComparison.Ordinal);
            Assert.Contains("Storage for region beta is nearly full", text, StringComparison.Ordinal);
        });
        Assert.DoesNotContain("Everything is healthy", status.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("All is well", page, StringComparison.Ordinal);
        Assert.Contains("Near their quota: annabel", status.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("annabel", page, StringComparison.Ordinal);
    }
}
