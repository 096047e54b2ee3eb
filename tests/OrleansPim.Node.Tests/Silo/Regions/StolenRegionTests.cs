using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Regions;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Regions;

/// <summary>Goal: one region reveals no subscriber data. Method: marked data of every kind on a real node, and a search in a region's folder.</summary>
[Trait("Category", "Slow")]
public sealed class StolenRegionTests
{
    private const string Compressed = "marked-history";

    private static readonly string[] Marks =
    [
        "marked-contact", "marked-event", "marked-body", "marked-photo", "marked-file-name", "marked-profile", "marked-push-secr", "marked-feed-password",
        "marked-operator", "marked-device", Compressed,
    ];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_region_of_a_new_node_reveals_no_mark_and_two_reveal_all()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        await PlantAsync(node);
        var status = (await CommandLine.RunAsync(node, "status")).Output;
        await node.StopAsync();

        var alone = await StolenRegion.ReadAsync(node.RegionPath("alpha"), accomplice: null, Stop);
        var helped = await StolenRegion.ReadAsync(node.RegionPath("alpha"), node.RegionPath("gamma"), Stop);

        Assert.Empty(StolenRegion.Find([.. alone.Files, .. alone.Blobs, .. alone.Inflated], Marks));
        Assert.Equal(Marks, StolenRegion.Find([.. helped.Blobs, .. helped.Inflated], Marks));
        Assert.Equal([Compressed], StolenRegion.Find(helped.Inflated, [Compressed]));
        Assert.Contains("The regions are encrypted", status, StringComparison.Ordinal);
        Assert.DoesNotContain("plaintext", status, StringComparison.Ordinal);
        Assert.Contains("The vault is less protected", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Finalizing_converts_every_blob_while_phones_keep_their_tokens_and_status_warns_until_a_compaction_removes_the_old_bytes()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Replication:FormsEncrypted=false"] };
        await node.InitializeAsync();
        var phone = await PlantAsync(node);
        var synced = (await phone.SyncAsync(phone.Contacts, string.Empty)).Text;
        await node.StopAsync();
        var before = await StolenRegion.ReadAsync(node.RegionPath("alpha"), accomplice: null, Stop);
        Assert.Equal(Marks, StolenRegion.Find([.. before.Blobs, .. before.Inflated], Marks));
        await node.StartAsync();
        phone = phone.At(node.Gateway);
        Assert.Contains("The regions are not encrypted", (await CommandLine.RunAsync(node, "status")).Output, StringComparison.Ordinal);

        (await CommandLine.RunAsync(node, "upgrade", "finalize", "--yes")).Succeeded();

        await Eventually.HoldsAsync("the regions are encrypted", async () =>
        {
            Assert.Equal(synced, (await phone.SyncAsync(phone.Contacts, string.Empty)).Text);
            return (await CommandLine.RunAsync(node, "status")).Output.Contains("The regions are encrypted", StringComparison.Ordinal);
        });
        await node.StopAsync();
        var converted = await StolenRegion.ReadAsync(node.RegionPath("alpha"), accomplice: null, Stop);
        Assert.Empty(StolenRegion.Find([.. converted.Blobs, .. converted.Inflated], Marks));
        Assert.NotEmpty(StolenRegion.Find(converted.Files, Marks));

        await node.InitializeAsync();
        var unread = ActivatorUtilities.CreateInstance<FolderCompaction>(node.Node.Services);
        Assert.Equal(["alpha", "beta", "gamma"], unread.PlaintextRegions);
        var warned = "";
        await Eventually.HoldsAsync("status warns", async () =>
            (warned = (await CommandLine.RunAsync(node, "status")).Output).Contains("WARNING (plaintext-remains)", StringComparison.Ordinal));
        Assert.Matches("FAIL +regions-encrypted", (await CommandLine.RunAsync(node, "check")).Output);
        var command = warned[warned.IndexOf("(plaintext-remains)", StringComparison.Ordinal)..].Split('\n', StringSplitOptions.TrimEntries)[2];
        (await CommandLine.RunAsync(node, command.Split(' ')[1..])).Succeeded();
        Assert.DoesNotContain("plaintext", (await CommandLine.RunAsync(node, "status")).Output, StringComparison.Ordinal);
        Assert.Equal(synced, (await phone.At(node.Gateway).SyncAsync(phone.Contacts, string.Empty)).Text);
        await node.StopAsync();
        foreach (var region in (string[])["alpha", "beta", "gamma"])
            Assert.Empty(StolenRegion.Find((await StolenRegion.ReadAsync(node.RegionPath(region), accomplice: null, Stop)).Files, Marks));
    }

    private static async Task<Phone> PlantAsync(RunningNode node)
    {
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        for (var number = 0; number < 60; number++)
            Assert.True((await phone.PutCardAsync("old.vcf", Samples.Card("old", $"{Compressed} {number} {new string('x', 600)}"))).IsSuccess);
        Assert.True((await phone.SendAsync("DELETE", phone.Contacts + "old.vcf")).IsSuccess);
        Assert.True((await phone.PutCardAsync("a.vcf", Samples.Card("a", "marked-contact"))).IsSuccess);
        Assert.True((await phone.PutCardAsync("long.vcf", Samples.Card("long", $"marked-body {new string('y', 9_000)}"))).IsSuccess);
        Assert.True((await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("marked-event"))).IsSuccess);
        using var photo = new ByteArrayContent(Encoding.ASCII.GetBytes($"marked-photo {new string('z', 9_000)}"));
        Assert.True((await phone.SendAsync("PUT", phone.Photos + "marked-file-name.jpg", photo)).IsSuccess);
        (await CommandLine.RunAsync(node, "operator", "add", "marked-operator", "--role", "viewer")).Succeeded();

        var (subscriber, device) = (node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(phone.Subscriber), new DeviceId("marked-device"));
        await subscriber.AddDeviceAsync(device, Stop);
        await subscriber.SetProfileAsync(new RequestId(Guid.NewGuid()), device, new SubscriberProfile { Name = "marked-profile" }, Stop);
        var feed = new PutFeed { Id = Feed.AddressOf(new RequestId(Guid.NewGuid())), Source = "https://127.0.0.1/marked-feed-password.ics", IsOn = false };
        Assert.Null(await subscriber.Feeds.ChangeAsync(device, feed, Stop));
        await subscriber.Push.RegisterAsync(
            new PushRegistration
            {
                Device = device,
                Collection = CollectionId.Tasks,
                Address = "https://127.0.0.1/push",
                PublicKey = new byte[PushRegistration.PublicKeyLength],
                AuthSecret = "marked-push-secr"u8.ToArray(),
                SenderSecret = new byte[PushRegistration.SenderSecretLength],
            },
            Stop);
        return phone;
    }
}
