using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>
/// Goal: whose head nobody can decide any more is never empty, and comes back by <c>pim</c> alone; everybody else notices nothing. Method: one bit of a head in one
/// region of a node, and then another region is lost.
/// </summary>
[Trait("Category", "Slow")]
public sealed class UndecidedSubscriberTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Subscriber_whose_head_no_region_can_decide_is_named_and_served_again_from_what_is_left()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, bob) = (await CommandLine.AddPhoneAsync(node, "ann"), await CommandLine.AddPhoneAsync(node, "bob"));
        Assert.Equal((201, 201), ((await ann.PutCardAsync("a.vcf", Samples.Card("a"))).Code, (await bob.PutCardAsync("b.vcf", Samples.Card("b"))).Code));
        await node.AwaitHealthyAsync();
        await node.StopAsync();
        await FlipBitAsync(node.RegionPath("beta"), "heads/ann");
        Directory.Delete(node.RegionPath("alpha"), recursive: true);
        await node.StartAsync();
        await node.AwaitAsync("/admin/regions", static (_, body) => body.Contains("\"voting\":3", StringComparison.Ordinal));
        (ann, bob) = (ann.At(node.Gateway), bob.At(node.Gateway));

        var (held, others) = (await ann.PropfindAsync(ann.Contacts, 1, "<getetag/>"), await bob.PutCardAsync("c.vcf", Samples.Card("c")));
        var impact = await CommandLine.RunAsync(node, "impact");
        var preview = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "ann", "--dry-run");
        var accepted = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "ann");
        Assert.Equal(503, (await ann.PropfindAsync(ann.Contacts, 1, "<getetag/>")).Code);
        (await CommandLine.RunAsync(node, "subscriber", "resume-listings", "--all")).Succeeded();
        var list = await ann.PropfindAsync(ann.Contacts, 1, "<getetag/>");

        Assert.Equal((503, 201), (held.Code, others.Code));
        Assert.Contains("ann", impact.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("bob", impact.Output, StringComparison.Ordinal);
        Assert.Equal((0, 0), (preview.ExitCode, accepted.ExitCode));
        Assert.Contains("The regions cannot determine whether any entry followed", accepted.Output, StringComparison.Ordinal);
        Assert.Contains(list.Hrefs, static href => href.EndsWith("a.vcf", StringComparison.Ordinal));
        Assert.Equal(201, (await ann.PutCardAsync("new.vcf", Samples.Card("new"))).Code);
    }

    private static async Task FlipBitAsync(string region, string key)
    {
        await using var store = new SqliteRegionStore(new SqliteRegionStoreOptions { Folder = region }, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);
        var blob = (await store.ReadAsync(new BlobKey(key), Stop))!.Value;
        var content = blob.Content.ToArray();
        content[^1] ^= 1;
        Assert.NotNull(await store.TryWriteAsync(new BlobKey(key), content, blob.Version, Stop));
    }
}
