using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: what is lost in every region costs no more than that. Method: a node, a phone, and <c>pim</c> after one segment is gone everywhere.</summary>
[Trait("Category", "Slow")]
public sealed class LostSegmentTests
{
    private const int Contacts = 420;

    [Fact]
    public async Task Subscriber_of_whom_one_segment_is_lost_is_served_again_from_what_is_left()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        for (var number = 0; number < Contacts; number++)
            Assert.Equal(201, (await phone.PutCardAsync($"{number}.vcf", Samples.Card($"{number}", $"N\r\nNOTE:{new string('x', 1_000)}"))).Code);
        var token = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        await node.AwaitHealthyAsync();

        // The first restart finishes the ledger's upkeep, which would otherwise write a snapshot that covers the loss.
        await RestartAsync(node);
        var firstLost = await LoseNewestSegmentAsync(node);
        await RestartAsync(node);
        phone = phone.At(node.Gateway);

        var held = await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>");
        var preview = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "ann", "--dry-run");
        var accepted = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "ann");
        Assert.Equal(503, (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Code);
        (await CommandLine.RunAsync(node, "subscriber", "resume-listings", "ann")).Succeeded();
        var (list, sync) = (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>"), await phone.SyncAsync(phone.Contacts, token));
        var gap = await CommandLine.RunAsync(node, "subscriber", "restore", "ann", "--to", $"{firstLost + 1}");
        var past = await CommandLine.RunAsync(node, "subscriber", "restore", "ann", "--to", "100", "--dry-run");

        Assert.Equal((503, 0, 0, 207, 207), (held.Code, preview.ExitCode, accepted.ExitCode, list.Code, sync.Code));
        Assert.Contains("Lost in every region: entries", accepted.Output, StringComparison.Ordinal);
        Assert.InRange(list.Hrefs.Count, Contacts - 40, Contacts);
        Assert.DoesNotContain(" 404 ", sync.Text, StringComparison.Ordinal);
        Assert.Equal((1, 0), (gap.ExitCode, past.ExitCode));
        Assert.Contains("state at that time is unknown. You can restore to an entry up to", gap.Error, StringComparison.Ordinal);
        Assert.Equal(201, (await phone.PutCardAsync("new.vcf", Samples.Card("new"))).Code);
    }

    private static async Task RestartAsync(RunningNode node)
    {
        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
    }

    // Together with the snapshots that cover it.
    private static async Task<long> LoseNewestSegmentAsync(RunningNode node)
    {
        var keys = new LedgerKeys(new LedgerId("ann"));
        await using var register = node.Node.Services.GetRequiredService<LedgerSettings>().NewRegister(keys.Head);
        var head = LedgerHead.Read(keys.Id, (await register.ReadAsync(CancellationToken.None))!.Payload);
        var segment = head.Segments[^1];
        await LostBlobs.DeleteEverywhereAsync(node, keys.Segment(BlobHash.Of(segment.Sha256)).Value);
        foreach (var snapshot in head.Snapshots.Where(snapshot => snapshot.Sequence >= segment.FirstSequence))
            await LostBlobs.DeleteEverywhereAsync(node, keys.Snapshot(BlobHash.Of(snapshot.Sha256)).Value);
        return segment.FirstSequence;
    }
}
