using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: one phone with a fault fills no region, and nobody else notices it. Method: a whole node, a low quota, and a phone that stores one contact again and again.</summary>
[Trait("Category", "Slow")]
public sealed class FaultyPhoneTests
{
    private const int Quota = 1_048_576;

    [Fact]
    public async Task What_one_phone_makes_the_regions_keep_has_a_limit_and_can_be_deleted()
    {
        await using var node = new RunningNode { MoreArguments = [$"--Pim:Gateway:SubscriberQuota={Quota}"] };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        var codes = new List<int>();

        // Each note is random, or compression would keep the history small.
        var (random, characters) = (new Random(1), Enumerable.Range('!', 94).Select(code => (char)code).ToArray());
        for (var number = 0; number < 400; number++)
            codes.Add((await phone.PutCardAsync("a.vcf", Samples.Card("a", $"N{number}\r\nNOTE:{random.GetString(characters, 7_500)}"))).Code);
        var before = await BytesAsync(node, "ann");

        await CommandLine.RunAsync(node, "gc", "--grace", "0");

        Assert.Equal([201, 204, 507], codes.Distinct().Order());
        Assert.InRange(before, 2 * Quota, 16 * Quota);
        Assert.InRange(await BytesAsync(node, "ann"), 1, 3 * Quota / 2);
        Assert.Equal(200, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);
    }

    private static async Task<long> BytesAsync(RunningNode node, string id)
    {
        var store = node.Node.Services.GetRequiredService<RegionSet>().Regions[0].Store;
        var bytes = 0L;
        foreach (var prefix in (string[])["heads/", "segments/", "indexes/", "snapshots/", "content/"])
        {
            BlobKey? after = null;
            do
            {
                var page = await store.ListAsync(prefix + id, after, 1_000, TestContext.Current.CancellationToken);
                bytes += page.Blobs.Sum(blob => blob.Length);
                after = page.After;
            }
            while (after is not null);
        }

        return bytes;
    }
}
