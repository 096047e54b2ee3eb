using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from 0.5.0, the latest release whose data needs finalizing.</summary>
[Trait("Category", "Slow")]
public sealed class FinalizationTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static string[] Release => ["dotnet", Checkout.RequireRelease("0.5.0")];

    /// <summary>A resync stands for what waits for the finalization: the old version refuses a stamped ETag.</summary>
    [Fact]
    public async Task Rollback_is_possible_until_the_upgrade_is_finalized_and_refused_afterwards()
    {
        const string Card = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:A\r\nEND:VCARD\r\n";
        await using var node = new NodeProcess { Command = Release };
        await node.StartAsync();
        var ann = await AddAsync("ann");
        await RestartAsync(command: null);
        var refused = await Assert.ThrowsAsync<AdministrationException>(() => node.Administration.ResyncAsync(["ann"], ResyncTags.Renew, Stop));
        Assert.Contains("pim upgrade finalize", refused.Message, StringComparison.Ordinal);
        await node.Administration.ResyncAsync(["ann"], ResyncTags.Plain, Stop);
        var before = await ReadAsync(ann);

        await RestartAsync(Release);
        Assert.Empty((await ann.SyncAsync(ann.Contacts, before.Token)).Hrefs);
        Assert.Equal(204, await EditAsync(ann, before.Tag));

        await RestartAsync(command: null);
        Assert.True((await node.Administration.FinalizeUpgradeAsync(Stop)).Finalized);
        await node.Administration.ResyncAsync(["ann"], ResyncTags.Renew, Stop);
        var finalized = await ReadAsync(ann);
        Assert.Equal(0, await node.StopAsync());
        node.Command = Release;
        node.Launch();
        await Eventually.HoldsAsync("the old version gives up", () => Task.FromResult(node.Log.Contains("requires reader version 6")), node.Log.ToString);
        await node.KillAsync();
        node.Command = null;
        await node.StartAsync();
        Assert.Equal(finalized, await ReadAsync(ann));

        async Task RestartAsync(string[]? command)
        {
            Assert.Equal(0, await node.StopAsync());
            node.Command = command;
            await node.StartAsync();
        }

        async Task<Phone> AddAsync(string id)
        {
            var phone = new Phone(node.Gateway, SubscriberId.Parse(id), (await node.Administration.AddSubscriberAsync(id, "phone", Stop)).Password);
            (await phone.PutCardAsync("a.vcf", Card)).EnsureSuccess();
            return phone;
        }

        static async Task<(string Token, string Tag)> ReadAsync(Phone phone) =>
            ((await ReleaseUpgradeTests.ReadSyncStateAsync(phone, phone.Contacts)).Token, (await phone.GetAsync(phone.Contacts + "a.vcf")).ETag!);

        static async Task<int> EditAsync(Phone phone, string tag) =>
            (await phone.PutCardAsync("a.vcf", Card.Replace("FN:A", "FN:B", StringComparison.Ordinal), ("If-Match", tag))).Code;
    }
}
