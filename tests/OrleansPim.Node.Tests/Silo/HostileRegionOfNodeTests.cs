using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo;

/// <summary>Goal: what the credential of one region can do costs that region. Method: use it on a running node, and then the operator's usual commands.</summary>
[Trait("Category", "Slow")]
public sealed class HostileRegionOfNodeTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Garbage_collection_deletes_nothing_because_of_what_a_stranger_wrote_into_one_region()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var added = await CommandLine.RunAsync(node, "subscriber", "add", "ann", "--json");
        using var account = JsonDocument.Parse(added.Output);
        var phone = new Phone(node.Gateway, SubscriberId.Parse("ann"), account.RootElement.GetProperty("password").GetString());
        for (var number = 0; number < 60; number++)
            Assert.Equal(201, (await phone.PutCardAsync($"{number}.vcf", Samples.Card($"{number}", $"N\r\nNOTE:{new string('x', 1_000)}"))).Code);
        Assert.Equal(201, (await phone.SendAsync("PUT", phone.Photos + "a.jpg", new ByteArrayContent(new byte[300_000]))).Code);
        await node.AwaitHealthyAsync();
        var regions = node.Node.Services.GetRequiredService<RegionSet>().Regions;
        var before = await CountAsync(regions);

        for (var attempt = 1; !await TryForgeAsync(node, regions[0].Store); attempt++)
            Assert.True(attempt < 10, "The node keeps writing the head.");
        for (var number = 0; number < 3; number++)
            await phone.PutCardAsync($"new{number}.vcf", Samples.Card($"new{number}"));
        await node.AwaitHealthyAsync();
        var impact = await CommandLine.RunAsync(node, "impact");
        var (first, second) = (await CommandLine.RunAsync(node, "gc", "--grace", "0"), await CommandLine.RunAsync(node, "gc", "--grace", "0"));
        var after = await CountAsync(regions);

        Assert.True(after[1] > 0 && after[2] > 0, $"Blobs of history and photos in alpha, beta, gamma: {string.Join(", ", before)} before, {string.Join(", ", after)} after. impact: {impact.ExitCode}, gc: {first.ExitCode}, {second.ExitCode}: {first.Output}{second.Output}");
    }

    private static async Task<List<int>> CountAsync(IReadOnlyList<Region> regions)
    {
        var counts = new List<int>();
        foreach (var region in regions)
        {
            var count = 0;
            foreach (var prefix in (string[])["segments/ann/", "snapshots/ann/", "content/ann/"])
                count += (await region.Store.ListAsync(prefix, null, 1_000, Stop)).Blobs.Count;
            counts.Add(count);
        }

        return counts;
    }

    // One read and one write in region alpha, and a read of a segment there. It fails if the node's own upkeep writes the head meanwhile.
    private static async Task<bool> TryForgeAsync(RunningNode node, IRegionStore alpha)
    {
        var id = new LedgerId("ann");
        var keys = new LedgerKeys(id);
        var blob = (await alpha.ReadAsync(keys.Head.Key, Stop))!.Value;
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(blob.Content, keys.Head, out var record));
        var head = LedgerHead.Read(id, record!.Payload);
        var settings = node.Node.Services.GetRequiredService<LedgerSettings>();
        var oldest = await settings.NewBlobs(id).ReadSegmentAsync(head.Segments[0], Stop);
        var entries = new List<Entry> { Entry.Read(oldest[0]) };
        while (entries.Count < head.Sequence + 20)
        {
            entries.Add(Entry.Create(
                new EntryDraft(DateTimeOffset.UtcNow, "phone", Guid.NewGuid(), new EntryContent().ToByteArray()), entries[^1].Sequence + 1, entries[^1].Hash, "0.1.0"));
        }

        var ballot = new Ballot(record.Promised.Round + 1_000, record.Promised.Proposer);
        var forged = record with
        {
            Promised = ballot,
            Accepted = new AcceptedAt(ballot, record.Accepted.Version + 1_000),
            WriteId = Guid.NewGuid(),
            Payload = LedgerHead.Empty(id).With(entries, "0.1.0").Write(),
        };
        return await alpha.TryWriteAsync(keys.Head.Key, RegisterRecordCodec.ToBytes(forged), blob.Version, Stop) is not null;
    }
}
