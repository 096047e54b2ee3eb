using System.Text;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: after a new epoch, owner and sharee learn what it did. Method: a whole gateway with a mail server, whose regions go back in time.</summary>
public sealed class RollbackNoticeTests(AccountHost host) : IClassFixture<AccountHost>
{
    private const string Title = "Your account was restored to an earlier state";
    private const string Warning = "Devices that you signed out and recovery codes that you used since then work again";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Owner_is_warned_by_mail_and_on_the_pages_and_the_sharee_reads_who_has_to_confirm()
    {
        var family = await Family.NewAsync(host.Gateway);
        var profile = new SubscriberProfile { Name = "Ann", Email = "ann@example.org" };
        await host.Of(family.Owner).SetProfileAsync(new RequestIdSource().Next(), DeviceId.Administration, profile, Stop);

        await LoseAsync(family.Owner, () => family.PutAsync("lost"));

        using var owner = await host.Gateway.SignInAsync(family.Owner);
        using var sharee = await host.Gateway.SignInAsync(family.Other);
        var mail = await host.Mail.ReadAsync();
        Assert.Equal(("ann@example.org", Title), (mail.To.Mailboxes.Single().Address, mail.Subject));
        foreach (var text in new[] { mail.TextBody, (await owner.GetAsync("/")).Text, (await owner.GetAsync("/devices")).Text })
        {
            Assert.Contains(Warning, text, StringComparison.Ordinal);
            Assert.Contains("One share is paused until you confirm it.", text, StringComparison.Ordinal);
        }

        Assert.Contains("sharing is paused until", (await sharee.GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.Contains("Paused until", (await sharee.GetAsync("/shares")).Text, StringComparison.Ordinal);
        Assert.False((await host.Of(family.Owner).AuthenticateAsync(family.Owner.Password!, Stop)).IsRollbackMessageDue);
        Assert.False(await host.Of(family.Owner).Access.ClaimRollbackAsync(new RequestIdSource().Next(), Stop));

        await owner.PressAsync(await owner.GetAsync("/devices"), "I have checked my devices");
        var today = (await owner.GetAsync("/")).Text;
        Assert.Equal((false, true), (today.Contains(Title, StringComparison.Ordinal), today.Contains("Sharing is paused", StringComparison.Ordinal)));
        await family.GiveAsync("read-write");
        Assert.DoesNotContain("Sharing is paused", (await owner.GetAsync("/")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Phone_whose_sign_out_is_lost_causes_the_message_and_cannot_dismiss_the_notice_and_an_empty_calendar_stays_empty()
    {
        var first = await host.Gateway.NewPhoneAsync();
        var (lost, ledger) = (await host.AddAsync(first, "Lost"), host.Of(first));
        var task = Samples.Event("milk").Replace("VEVENT", "VTODO", StringComparison.Ordinal).Replace("DTEND", "DUE", StringComparison.Ordinal);
        Assert.Equal(201, (await first.PutEventAsync(first.Tasks + "milk.ics", task)).Code);

        await LoseAsync(first, () => ledger.RevokeDeviceAsync(new DeviceId("lost"), Stop));

        Assert.True(await AccountPages.WorksAsync(lost));
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await ledger.WatchAsync(new() { Collection = CollectionId.Tasks, Since = 0 }, deadline.Token)
            .FirstAsync(page => page.Changes.Any(change => change.Name.Value != "milk.ics"), deadline.Token);
        var entry = (await ledger.ListAsync(new ListRequest { Collection = CollectionId.Tasks, WithBodies = true }, Stop))!.Items[1];
        Assert.Contains($"SUMMARY:{Title}", Encoding.UTF8.GetString(entry.Body!), StringComparison.Ordinal);
        Assert.Empty((await ledger.ListAsync(new ListRequest { Collection = CollectionId.Calendar }, Stop))!.Items);

        var epoch = (await ledger.GetInfoAsync(ReadConsistency.Bounded, Stop)).Epoch;
        Assert.False(await ledger.Access.DismissRollbackAsync(epoch, new DeviceId("lost"), Stop));
        await ledger.Access.DismissRollbackAsync(Guid.Empty, new DeviceId("phone"), Stop);
        Assert.NotNull((await ledger.GetInfoAsync(ReadConsistency.Bounded, Stop)).Rollback);
    }

    [Fact]
    public async Task Listings_pause_until_the_owner_confirms_and_uploads_and_the_export_go_on()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        await LoseAsync(phone, () => phone.PutCardAsync("lost.vcf", Samples.Card("lost")));
        string[] listings = [phone.Contacts, phone.Contacts + "../", phone.Contacts + "../lost-book/", phone.Photos];

        Assert.Equal([503, 503, 503, 503], await ListAsync(phone, listings));
        Assert.Equal(201, (await phone.PutCardAsync("lost.vcf", Samples.Card("lost"))).Code);
        Assert.Equal(200, (await phone.SendAsync("GET", $"/api/v1/subscribers/{phone.Subscriber}/export")).Code);
        using var owner = await host.Gateway.SignInAsync(phone);
        var today = await owner.GetAsync("/");
        Assert.Contains("Syncing is paused for some apps", today.Text, StringComparison.Ordinal);

        await owner.PressAsync(today, "My data is saved: resume syncing");

        Assert.Equal([207, 207, 404, 207], await ListAsync(phone, listings));
        Assert.DoesNotContain("Syncing is paused", (await owner.GetAsync("/")).Text, StringComparison.Ordinal);
    }

    private static async Task<List<int>> ListAsync(Phone phone, string[] paths)
    {
        var codes = new List<int>();
        foreach (var path in paths)
            codes.Add((await phone.SendAsync("PROPFIND", path, (string?)null, ("Depth", "1"))).Code);
        return codes;
    }

    private async Task LoseAsync(Phone phone, Func<Task> change)
    {
        var before = host.Gateway.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await change();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var token = (await phone.SyncAsync(phone.Contacts, string.Empty)).SyncToken;
        await host.Gateway.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(phone.Contacts, token)).Code);
        await host.Of(phone).AcceptLossAsync(Stop);
    }
}
