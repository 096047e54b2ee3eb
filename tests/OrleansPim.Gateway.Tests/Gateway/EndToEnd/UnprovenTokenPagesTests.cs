using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a phone gets only the removals after its position: lost entries may have reversed earlier ones. Method: tokens of another key.</summary>
public sealed class UnprovenTokenPagesTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_page_removes_an_item_that_was_deleted_before_the_claimed_position()
    {
        // The claim would change the answers of a shared host.
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        foreach (var numbers in Enumerable.Range(0, SyncRequest.MaximumLimit + 100).Chunk(50))
            Assert.True((await subscriber.ChangeAsync(new DeviceId("other"), [.. numbers.Select(NewPhoto)], Stop)).IsCommitted);
        await DeleteAsync(0);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        var token = Unproven(phone, CollectionId.Photos, info, ahead: 1);

        var ahead = await phone.SyncAsync(phone.Photos, token);
        await DeleteAsync(1);
        await DeleteAsync(2);
        var passed = await phone.SyncAsync(phone.Photos, token);

        Assert.Equal(SyncRequest.MaximumLimit + 99, ahead.Hrefs.Count);
        Assert.DoesNotContain($"{phone.Photos}0.jpg", ahead.Hrefs.Concat(passed.Hrefs));
        Assert.Equal(404, passed.StatusOf($"{phone.Photos}2.jpg"));

        async Task DeleteAsync(int number) => Assert.Equal(204, (await phone.SendAsync("DELETE", $"{phone.Photos}{number}.jpg")).Code);
    }

    [Fact]
    public async Task Recipient_of_a_filtered_calendar_gets_the_removals_since_the_claimed_position()
    {
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var family = await Family.NewAsync(host, "read-write-except-private");
        await family.PutAsync("deleted");
        await family.PutAsync("hidden");
        await family.PutAsync("never-shown", "CLASS:PRIVATE\r\n");
        var info = await family.Ledger.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        await family.Owner.SyncAsync(family.Own, Unproven(family.Owner, family.Collection, info, ahead: 9));
        await family.Owner.SendAsync("DELETE", family.Own + "deleted.ics");
        await family.PutAsync("hidden", "CLASS:PRIVATE\r\n");

        var mount = new CollectionId(CollectionKind.Calendar, $"shared-{family.Id}");
        var answer = await family.Other.SyncAsync(family.Link, Unproven(family.Other, mount, info, ahead: 0));

        Assert.Equal(["a.ics", "deleted.ics", "hidden.ics"], answer.Hrefs.Select(Path.GetFileName));
        Assert.All(answer.Hrefs.Skip(1), href => Assert.Equal(404, answer.StatusOf(href)));
    }

    private static string Unproven(Phone phone, CollectionId collection, SubscriberInfo info, int ahead) =>
        new SyncTokenCodec(Options.Create(new GatewayOptions { SyncTokenKey = Convert.ToBase64String([.. Enumerable.Repeat((byte)7, 32)]) }))
            .Write(phone.Subscriber, collection, new SyncToken(info.Epoch, info.Sequence + ahead));

    private static PutItem NewPhoto(int number) =>
        new() { Collection = CollectionId.Photos, Name = new ItemName($"{number}.jpg"), ContentType = "image/jpeg", Body = [1] };
}
