using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Both people in one silo, and what becomes of a share when the regions fail its owner.</summary>
[Collection(nameof(GatewayTests))]
public sealed class OneSiloTests : NeverLosingTests
{
    private readonly GatewayHost _host;

    public OneSiloTests(GatewayHost host)
        : base(host, host) => _host = host;

    [Fact]
    public async Task Link_whose_owner_cannot_be_read_stays_in_the_listing_and_answers_503()
    {
        var family = await Family.NewAsync(_host);
        var token = (await family.Other.SyncAsync(family.Link, "")).SyncToken;

        await _host.RollBackAsync([.. _host.Cluster.Stores.Select(store => store.TakeSnapshot()!.Where(blob => blob.Key.Value != $"heads/{family.Owner.Subscriber}").ToDictionary())]);

        await AssertPostponedAsync(family, token);
        Assert.Equal(201, (await family.Other.PutCardAsync("a.vcf", Samples.Card("a"))).Code);
        Assert.Equal((204, false), ((await family.Other.SendAsync("DELETE", family.Link)).Code, await family.IsListedAsync()));
    }

    [Fact]
    public async Task A_hold_counts_against_the_error_budget_and_a_paused_share_does_not()
    {
        var family = await Family.NewAsync(_host);
        var before = _host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await family.PutAsync("lost");
        var token = (await family.Other.SyncAsync(family.Link, "")).SyncToken;
        await _host.RollBackAsync(before);
        var (failedReads, failedWrites) = (Count("read", "failed"), Count("write", "failed"));
        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, token)).Code);
        await Eventually.HoldsAsync("the poll during the hold is counted", () => Count("read", "failed") > failedReads);
        await family.Ledger.AcceptLossAsync(CancellationToken.None);
        var (reads, writes) = (Count("read", "excluded"), Count("write", "excluded"));

        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, token)).Code);
        Assert.Equal(503, (await family.Other.PutEventAsync($"{family.Link}a.ics", Samples.Event("a"))).Code);

        await Eventually.HoldsAsync("both are excluded", () => Count("read", "excluded") > reads && Count("write", "excluded") > writes);
        Assert.Equal((failedReads + 1, failedWrites), (Count("read", "failed"), Count("write", "failed")));

        double Count(string kind, string outcome) => _host.Meters.Read("pim.slo.requests", $"kind={kind}", $"outcome={outcome}") ?? 0;
    }

    [Fact]
    public async Task Share_whose_end_may_be_lost_is_paused_until_it_is_given_again_and_no_phone_removes_anything()
    {
        var family = await Family.NewAsync(_host);
        var before = _host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await family.PutAsync("lost");
        var token = (await family.Other.SyncAsync(family.Link, "")).SyncToken;
        await family.EndAsync();
        await _host.UnloadAsync(family.Owner.Subscriber);
        await _host.RollBackAsync(before);
        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, token)).Code);

        await family.Ledger.AcceptLossAsync(CancellationToken.None);

        await AssertPostponedAsync(family, token);
        Assert.Equal("paused", (await Family.SharesAsync(family.Owner, "given"))[0].GetProperty("standing").GetString());
        await family.GiveAsync("read-write");
        await family.PutAsync("new");
        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, token)).Code);
        await ConfirmAsync(family.Other);

        // The message about the rollback may reach the calendar at any moment.
        var hrefs = (await family.Other.SyncAsync(family.Link, token)).Hrefs;
        Assert.Equal([family.Link + "new.ics"], hrefs.Where(href => !href.StartsWith($"{family.Link}restored-", StringComparison.Ordinal)));
    }

    /// <summary>Only the owner has lost changes. The invitation that follows the resumption of the share may fail.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task Owners_confirmation_lists_nothing_to_the_recipients_devices(bool isOffered)
    {
        var family = await Family.NewAsync(_host);
        await LoseEventOfRecipientAsync(family);

        if (isOffered)
        {
            (await family.GiveAsync("read-write")).EnsureSuccess();
        }
        else
        {
            var grant = new GiveShare(family.Collection, family.Other.Subscriber, ShareAccess.ReadWrite);
            await family.Ledger.ShareAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, grant, CancellationToken.None);
        }

        await ConfirmAsync(family.Owner);

        Assert.Equal(503, (await ListAsync(family)).Code);
        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, "")).Code);
        Assert.Equal(201, (await family.Other.PutEventAsync($"{family.Link}lost.ics", Samples.Event("lost"))).Code);
        await ConfirmAsync(family.Other);
        Assert.Contains($"{family.Link}lost.ics", (await ListAsync(family)).Hrefs);
    }

    [Theory, InlineData(false, 503), InlineData(true, 207)]
    public async Task Confirmation_while_the_share_is_paused_counts_only_if_an_operator_gives_it(bool isByOperator, int expected)
    {
        var family = await Family.NewAsync(_host);
        await LoseEventOfRecipientAsync(family);
        var before = _host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await family.Other.PutCardAsync("a.vcf", Samples.Card("a"));
        await LoseAsync(family.Other, family.Other.Contacts, before);
        await ConfirmAsync(family.Owner);
        await AwaitNextSecondAsync();

        await ConfirmAsync(family.Other, isByOperator);
        (await family.GiveAsync("read-write")).EnsureSuccess();

        Assert.Equal(expected, (await ListAsync(family)).Code);
    }

    [Fact]
    public async Task Share_whose_grant_is_lost_is_reported_as_lost_and_keeps_its_copies()
    {
        var family = await Family.NewAsync(_host);
        await family.EndAsync();
        var head = new BlobKey($"heads/{family.Owner.Subscriber}");
        var old = _host.Cluster.Stores.Select(store => store.TakeSnapshot()![head]).ToList();
        family = await family.ShareAsync("read-write");
        var before = _host.Cluster.Stores.Select((store, index) => new Dictionary<BlobKey, Blob>(store.TakeSnapshot()!) { [head] = old[index] });
        await family.PutAsync("lost");

        await LoseAsync(family.Owner, family.Own, [.. before]);

        var share = Assert.Single(await _host.Client.Operator.Shares(family.Other.Subscriber).ListAsync(CancellationToken.None), one => one.IsPaused);
        Assert.True(share.IsLost);
        Assert.Equal(503, (await ListAsync(family)).Code);
    }

    [Fact]
    public async Task Grant_that_is_lost_is_not_taken_for_one_that_has_ended()
    {
        var family = await Family.NewAsync(_host);
        await family.EndAsync();
        var head = new BlobKey($"heads/{family.Owner.Subscriber}");
        var before = _host.Cluster.Stores.Select(store => store.TakeSnapshot()![head]).ToList();
        family = await family.ShareAsync("read-write");
        var token = (await family.Other.SyncAsync(family.Link, "")).SyncToken;

        await _host.RollBackAsync([.. _host.Cluster.Stores.Select((store, index) => store.TakeSnapshot()!.ToDictionary(blob => blob.Key, blob => blob.Key == head ? before[index] : blob.Value))]);

        await AssertPostponedAsync(family, token);
    }

    private static Task<Answer> ListAsync(Family family) => family.Other.PropfindAsync(family.Link, 1, "<getetag/>");

    private async Task LoseEventOfRecipientAsync(Family family)
    {
        var before = _host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        Assert.Equal(201, (await family.Other.PutEventAsync($"{family.Link}lost.ics", Samples.Event("lost"))).Code);
        await LoseAsync(family.Owner, family.Own, before);
    }

    private async Task LoseAsync(Phone phone, string collection, IReadOnlyList<IReadOnlyDictionary<BlobKey, Blob>?> before)
    {
        var token = (await phone.SyncAsync(collection, "")).SyncToken;
        await _host.UnloadAsync(phone.Subscriber);
        await _host.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(collection, token)).Code);
        await _host.Client.Operator.Subscriber(phone.Subscriber).AcceptLossAsync(CancellationToken.None);
    }

    // An epoch's stamp has whole seconds.
    private static Task AwaitNextSecondAsync()
    {
        var time = TimeProvider.System;
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        return Eventually.HoldsAsync("a second has passed", () => time.GetUtcNow().ToUnixTimeSeconds() > now);
    }

    private async Task ConfirmAsync(Phone phone, bool isByOperator = false)
    {
        var account = _host.Client.Operator.Subscriber(phone.Subscriber);
        var info = await account.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None);
        var by = isByOperator ? DeviceId.Administration : info.Devices[0].Id;
        Assert.True(await account.Access.ResumeListingsAsync(info.ListingPause!.Since, by, CancellationToken.None));
    }

    private static async Task AssertPostponedAsync(Family family, string token)
    {
        Assert.True(await family.IsListedAsync());
        Assert.Equal(503, (await family.Other.SyncAsync(family.Link, token)).Code);
        Assert.Equal(503, (await family.Other.PropfindAsync(family.Link, 1, "<getetag/>")).Code);
        Assert.Equal(503, (await family.Other.GetAsync(family.Link + "a.ics")).Code);
        Assert.Equal(503, (await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"))).Code);
    }
}
