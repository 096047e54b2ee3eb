using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Feeds;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: shares and secret URLs of deleted calendars give way to new ones, and no others do. Method: more trips than the limits allow.</summary>
[Collection(nameof(PortalTests))]
public sealed class DeadShareTests(GatewayHost host)
{
    private static readonly DeviceId Phone = new("phone");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Owner_can_share_after_any_number_of_trips()
    {
        var family = await Family.NewAsync(host);

        for (var trip = 0; trip < 17; trip++)
        {
            var calendar = family with { Collection = new CollectionId(CollectionKind.Calendar, $"trip{trip}") };
            await family.Owner.SendAsync("MKCALENDAR", calendar.Own);
            for (var friend = 0; friend < 4; friend++)
                Assert.Equal(200, (await calendar.GiveAsync("read", $"friend{friend}")).Code);
            await family.Owner.SendAsync("DELETE", calendar.Own);
        }

        var kept = (await Family.SharesAsync(family.Owner, "given")).Select(share => share.GetProperty("collection").GetString()).Distinct();
        Assert.Equal(["family", "trip1"], kept.Take(2));
        Assert.True(await family.IsListedAsync());
    }

    [Fact]
    public async Task Recipient_can_be_invited_after_any_number_of_trips()
    {
        var family = await Family.NewAsync(host);
        var recipient = host.Client.SharesOf(host.Client.Operator.Subscriber(family.Other.Subscriber));

        for (var trip = 0; trip < SharingInfo.MaximumLinks; trip++)
        {
            var owner = host.Client.Operator.Subscriber((await host.NewPhoneAsync()).Subscriber);
            var calendar = new CollectionId(CollectionKind.Calendar, "trip");
            await owner.ChangeAsync(Phone, [new CreateCollection { Collection = calendar }], Stop);
            await host.Client.SharesOf(owner).GiveAsync(NewId(), Phone, new GiveShare(calendar, family.Other.Subscriber, ShareAccess.Read), Stop);
            var links = (await host.Client.Operator.Subscriber(family.Other.Subscriber).GetInfoAsync(ReadConsistency.Bounded, Stop)).Shares!.Links;
            Assert.True(await recipient.AnswerAsync(NewId(), Phone, Assert.Single(links, link => link.Owner == owner.Id).Id, ShareState.Accepted, Stop));
            await owner.ChangeAsync(Phone, [new DeleteCollection { Collection = calendar }], Stop);
        }

        Assert.True(await family.IsListedAsync());

        static RequestId NewId() => new RequestIdSource().Next();
    }

    [Fact]
    public async Task Calendar_can_be_published_after_any_number_of_deleted_ones()
    {
        var phone = await host.NewPhoneAsync();
        using var browser = await host.SignInAsync(phone);
        await browser.MakeLinkAsync();

        for (var trip = 0; trip <= CalendarLink.MaximumCount; trip++)
        {
            await phone.SendAsync("MKCALENDAR", $"{phone.Home()}trip{trip}/");
            await browser.MakeLinkAsync(calendar: $"trip{trip}");
            await phone.SendAsync("DELETE", $"{phone.Home()}trip{trip}/");
        }

        Assert.Equal(["calendar", "trip2"], (await host.FeedsOfAsync(phone)).Links.Take(2).Select(link => link.Calendar.Name));
    }
}
