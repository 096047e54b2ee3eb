using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.ClusterTests.Faults;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from the latest release, which the gate runs.</summary>
[Trait("Category", "Slow")]
public sealed class PreviousReleaseTests() : ReleaseUpgradeTests(Version)
{
    internal const string Version = "0.6.0";

    private const string Outsider = "bob@example.net";

    private const string Lunch = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:test\r\nBEGIN:VEVENT\r\nUID:lunch\r\nDTSTAMP:20260101T000000Z\r\n"
        + "DTSTART:20990105T090000Z\r\nDTEND:20990105T100000Z\r\nSUMMARY:Lunch\r\nORGANIZER:mailto:ann@example.org\r\n"
        + $"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:ben@example.org\r\nATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{Outsider}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    private protected override IReadOnlyList<(string Name, string Value)> ClusterSettings => [("Pim__Replication__RecordKeys__0", new string('7', 64))];

    /// <summary>One invitation waits in the outbox for the mail server, and one in a subscriber's inbox, because its sender is a stranger.</summary>
    [Fact]
    public async Task Encrypted_node_keeps_its_tokens_and_waiting_invitations_through_an_upgrade_and_a_rollback()
    {
        var mailPort = FreePort.Take();
        await using var node = new NodeProcess(
            ("Pim__Mail__Server", $"smtp://127.0.0.1:{mailPort}"), ("Pim__Mail__PlainText", "true"), ("Pim__Mail__From", "calendar@example.org"),
            ("Pim__Mail__PagesUrl", "https://pim.example.org"), ("Pim__Scheduling__SendMail", "true"))
        { Command = Release };
        await node.StartAsync();
        var (ann, ben) = (await AddWithConfirmedAddressAsync(node, "ann"), await AddWithConfirmedAddressAsync(node, "ben"));
        await AssertEncryptedAsync(node);
        (await ann.PutCardAsync("a.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:A\r\nEND:VCARD\r\n")).EnsureSuccess();
        (await ann.PutEventAsync(ann.Calendar + "lunch.ics", Lunch)).EnsureSuccess();
        await AwaitStatusAsync(node, ann, "ben@example.org", "1.2");
        await AwaitStatusAsync(node, ann, Outsider, "1.0");
        var before = await ReadAllAsync();
        Assert.Equal(0, await node.StopAsync());

        await using var server = await MailServer.StartAsync(mailPort);
        node.Command = null;
        await node.StartAsync();

        using var mail = await server.ReadAsync();
        Assert.Equal(Outsider, mail.To.Mailboxes.Single().Address);
        await AwaitStatusAsync(node, ann, Outsider, "1.1");
        Assert.Equal(before, await ReadAllAsync());
        var calendar = await ReadSyncStateAsync(ann, ann.Calendar);
        Assert.Equal(0, await node.StopAsync());

        node.Command = Release;
        await node.StartAsync();
        Assert.Equal((before, calendar), (await ReadAllAsync(), await ReadSyncStateAsync(ann, ann.Calendar)));
        Assert.Equal(0, server.Unread);

        async Task<((string, string) Contacts, string Invitation)> ReadAllAsync()
        {
            var invitation = await ben.ReadAsync("scheduling-inbox", Assert.Single(await ben.NamesAsync("scheduling-inbox")));
            Assert.Contains("SUMMARY:Lunch", invitation, StringComparison.Ordinal);
            return (await ReadSyncStateAsync(ann, ann.Contacts), invitation!);
        }
    }

    private protected override Task CheckRollbackAsync(NodeProcess oldSilo, HttpClient http) => AssertEncryptedAsync(oldSilo);

    private static async Task AssertEncryptedAsync(NodeProcess silo) =>
        Assert.Equal(EncryptionReport.Encrypted, (await silo.Administration.GetRegionsAsync(Stop)).Encryption?.Stage);

    private static async Task<Phone> AddWithConfirmedAddressAsync(NodeProcess node, string name)
    {
        var (address, device) = ($"{name}@example.org", new DeviceId("phone"));
        var list = new NewSubscribers(new string(name[0], NewSubscribers.MinimumKeyLength), Run: 1, [new(name, new() { Email = address })]);
        var added = Assert.Single(await node.Administration.AddSubscribersAsync(name, list, Stop));
        await using var client = await SingleSiloClient.ConnectAsync(node, "default");
        var made = await client.Subscriber(name).Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, device) { Email = address }, Stop);
        Assert.True(await client.Subscriber(name).Access.ConfirmEmailAsync(made.Link!.Secret, device, Stop));
        return new Phone(node.Gateway, SubscriberId.Parse(name), added.Report!.Password!);
    }

    private static Task AwaitStatusAsync(NodeProcess node, Phone organizer, string guest, string status) =>
        Eventually.HoldsAsync($"{guest} has the status {status}", async () =>
        {
            var answer = await organizer.GetAsync(organizer.Calendar + "lunch.ics");
            return answer.Status == HttpStatusCode.OK && answer.Text.Replace("\r\n ", string.Empty, StringComparison.Ordinal).Split("\r\n")
                .Single(line => line.EndsWith($":{guest}", StringComparison.Ordinal)).Contains($"SCHEDULE-STATUS={status}", StringComparison.Ordinal);
        }, node.Log.ToString);
}
