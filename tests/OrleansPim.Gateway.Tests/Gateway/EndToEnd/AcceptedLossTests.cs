using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>
/// Goal: a subscriber whose newest changes are lost for good can be served again, and no phone removes what we lost. Method: roll back what all three
/// stores hold, accept it, and listen as a phone that had seen more.
/// </summary>
[Collection(nameof(GatewayTests))]
public sealed class AcceptedLossTests(GatewayHost host)
{
    [Fact]
    public async Task A_phone_that_had_seen_more_keeps_it_and_hears_of_what_is_new()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var before = host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        var old = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        foreach (var name in (string[])["b", "c", "d"])
            await phone.PutCardAsync($"{name}.vcf", Samples.Card(name));
        var token = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        await host.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(phone.Contacts, token)).Code);

        var loss = await host.Client.Operator.Subscriber(phone.Subscriber).AcceptLossAsync(CancellationToken.None);
        await phone.PutCardAsync("e.vcf", Samples.Card("e"));
        var sync = await phone.SyncAsync(phone.Contacts, token);
        var next = await phone.SyncAsync(phone.Contacts, sync.SyncToken);

        Assert.Equal((HeldReason.TokenAhead, 2L, 5L, 3L), (loss.Reason, loss.Sequence, loss.Witnessed, loss.MayBeMissing));
        Assert.Equal([phone.Contacts + "e.vcf"], sync.Hrefs);
        Assert.DoesNotContain(" 404 ", sync.Text, StringComparison.Ordinal);
        Assert.Equal((207, 0), (next.Code, next.Hrefs.Count));
        Assert.Equal([phone.Contacts + "e.vcf"], (await phone.SyncAsync(phone.Contacts, old)).Hrefs);
    }

    /// <summary>A long body is checked before it is read, which must not refuse the lost tag either.</summary>
    [Theory, InlineData(10), InlineData(100_000)]
    public async Task What_was_lost_comes_back_by_an_edit_or_as_a_copy(int nameLength)
    {
        var phone = await host.NewPhoneAsync();
        var before = host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        var lost = await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var token = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        await host.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(phone.Contacts, token)).Code);
        await host.Client.Operator.Subscriber(phone.Subscriber).AcceptLossAsync(CancellationToken.None);

        var edited = Samples.Card("a", new string('x', nameLength));
        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", edited, ("If-Match", lost.ETag!))).Code);
        Assert.Equal(412, (await phone.PutCardAsync("a.vcf", Samples.Card("a", "Changed"), ("If-Match", lost.ETag!))).Code);
        Assert.Equal(201, (await phone.PutCardAsync("copy.vcf", Samples.Card("copy"), ("If-None-Match", "*"))).Code);
    }

    [Fact]
    public async Task A_phone_of_another_epoch_waits_for_the_confirmation_and_then_removes_nothing()
    {
        var phone = await host.NewPhoneAsync();
        var without = host.Cluster.Stores.Select(store =>
            store.TakeSnapshot()!.Where(blob => !blob.Key.Value.Contains($"/{phone.Subscriber}", StringComparison.Ordinal)).ToDictionary()).ToList();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var token = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        await host.RollBackAsync([.. without]);
        var again = await host.NewPhoneAsync(phone.Subscriber.Value);
        await again.PutCardAsync("b.vcf", Samples.Card("b"));
        Assert.Equal(503, (await again.SyncAsync(phone.Contacts, token)).Code);

        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        Assert.Null((await subscriber.AcceptLossAsync(CancellationToken.None)).MayBeMissing);
        Assert.Equal(503, (await again.SyncAsync(phone.Contacts, token)).Code);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None);
        await subscriber.Access.ResumeListingsAsync(info.ListingPause!.Since, DeviceId.Administration, CancellationToken.None);
        var sync = await again.SyncAsync(phone.Contacts, token);

        Assert.Equal((207, phone.Contacts + "b.vcf"), (sync.Code, Assert.Single(sync.Hrefs)));
    }

    [Fact]
    public async Task Who_is_served_or_has_nothing_left_has_nothing_to_accept()
    {
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        Assert.Equal(InvalidReason.NotHeld, (await Assert.ThrowsAsync<InvalidException>(() => subscriber.AcceptLossAsync(CancellationToken.None))).Reason);

        await host.RollBackAsync([.. host.Cluster.Stores.Select(store =>
            store.TakeSnapshot()!.Where(blob => blob.Key.Value != $"heads/{phone.Subscriber}").ToDictionary())]);

        Assert.Equal(InvalidReason.NotHeld, (await Assert.ThrowsAsync<InvalidException>(() => subscriber.AcceptLossAsync(CancellationToken.None))).Reason);
        Assert.Equal(503, (await phone.GetAsync(phone.Contacts)).Code);
        var nobody = host.Client.Operator.Subscriber(SubscriberId.Parse("nobody-at-all"));
        Assert.Equal(InvalidReason.UnknownSubscriber, (await Assert.ThrowsAsync<InvalidException>(() => nobody.AcceptLossAsync(CancellationToken.None))).Reason);
    }
}
