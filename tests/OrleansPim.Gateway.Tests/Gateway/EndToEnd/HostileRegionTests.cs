using Google.Protobuf;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>
/// Goal: a credential that leaks costs one region (runbook PimRegionSick). Method: whoever may write one of three stores writes one well-formed record there,
/// and phones go on as always. Stores r1 and r2 are never touched by anything but the product.
/// </summary>
public sealed class HostileRegionTests
{
    [Fact]
    public async Task Phones_keep_their_contacts_whatever_a_stranger_writes_into_one_region()
    {
        await using var host = new GatewayHost { Cluster = new SimulatedCluster(regions: 3, seed: 17) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync("ann");
        foreach (var name in (string[])["a", "b", "c"])
            Assert.Equal(201, (await phone.PutCardAsync($"{name}.vcf", Samples.Card(name))).Code);
        var token = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;

        // One more entry that deletes the three contacts.
        await ForgeAsync(host, head => head.With(Continue(head, ["a.vcf", "b.vcf", "c.vcf"], more: 20), "0.1.0"));
        foreach (var name in (string[])["d", "e", "f"])
            await phone.PutCardAsync($"{name}.vcf", Samples.Card(name));
        var sync = await phone.SyncAsync(phone.Contacts, token);

        var deleted = sync.Code != 207 ? [] : sync.Hrefs.Where(href => sync.Response(href).Elements().Any(part => part.Name.LocalName == "status" && part.Value.Contains("404", StringComparison.Ordinal)));
        Assert.True(!deleted.Any(), $"The phone is told that these are gone: {string.Join(", ", deleted)}");
    }

    [Fact]
    public async Task History_stays_in_the_other_regions_whatever_a_stranger_writes_into_one()
    {
        await using var host = new GatewayHost { Cluster = new SimulatedCluster(regions: 3, seed: 18) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync("ann");
        foreach (var name in (string[])["a", "b", "c"])
            Assert.Equal(201, (await phone.PutCardAsync($"{name}.vcf", Samples.Card(name))).Code);

        // The first entry, which anybody can read there, and then nothing but empty ones: another history with the same epoch.
        await ForgeAsync(host, head =>
        {
            var entries = new List<Entry> { Entry.Read(head.Tail[0]) };
            while (entries.Count < 60)
                entries.Add(NewEntry(new EntryContent(), entries[^1].Sequence + 1, entries[^1].Hash));
            return LedgerHead.Empty(new LedgerId("ann")).With(entries, "0.1.0");
        });
        foreach (var name in (string[])["d", "e", "f"])
            await phone.PutCardAsync($"{name}.vcf", Samples.Card(name));
        var list = await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>");

        var copies = host.Cluster.Stores.Select(store => store.TakeSnapshot()!.Values.Count(blob => StoredText.Contains(blob.Content, "UID:a\r"))).ToList();
        Assert.True(copies.Skip(1).All(count => count > 0), $"Blobs that hold contact a: {string.Join(", ", copies)}. The phone is answered {list.Code} with {(list.Code == 207 ? string.Join(", ", list.Hrefs) : "")}");
    }

    private static List<Entry> Continue(LedgerHead head, string[] deleted, int more)
    {
        var content = new EntryContent();
        foreach (var name in deleted)
            content.Mutations.Add(new Mutation { ItemDeleted = new ItemDeleted { Key = CollectionId.Contacts.ToKey(), Name = name } });
        var entries = new List<Entry> { NewEntry(content, head.Sequence + 1, head.Chain.Hash) };
        while (entries.Count <= more)
            entries.Add(NewEntry(new EntryContent(), entries[^1].Sequence + 1, entries[^1].Hash));
        return entries;
    }

    private static Entry NewEntry(EntryContent content, long sequence, BlobHash previous) => Entry.Create(
        new EntryDraft(DateTimeOffset.UtcNow, "phone", Guid.NewGuid(), content.ToByteArray()), sequence, previous, "0.1.0");

    /// <summary>All that the credential of region r0 is needed for: one read and one conditional write there.</summary>
    private static async Task ForgeAsync(GatewayHost host, Func<LedgerHead, LedgerHead> forge)
    {
        var id = new LedgerId("ann");
        var name = new LedgerKeys(id).Head;
        var store = host.Cluster.Stores[0];
        var blob = (await store.ReadAsync(name.Key, CancellationToken.None))!.Value;
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(blob.Content, name, out var record));
        var ballot = new Ballot(record!.Promised.Round + 1_000, record.Promised.Proposer);
        var forged = record with
        {
            Promised = ballot,
            Accepted = new AcceptedAt(ballot, record.Accepted.Version + 1_000),
            WriteId = Guid.NewGuid(),
            Payload = forge(LedgerHead.Read(id, record.Payload)).Write(),
        };
        Assert.NotNull(await store.TryWriteAsync(name.Key, RegisterRecordCodec.ToBytes(forged), blob.Version, CancellationToken.None));
    }
}
