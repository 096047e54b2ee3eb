using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Messages;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: the owner hears once that a device has deleted much, and nothing else changes. Method: a whole gateway with a mail server, and phones that wipe.</summary>
[Collection(nameof(AccountPages))]
public sealed class DeletionMessageTests(AccountHost host)
{
    private const int Many = 25;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Mail_comes_once_in_the_persons_language_names_nobody_and_leaves_the_calendar_alone()
    {
        var first = await NewPhoneAsync(new SubscriberProfile { Email = "ann@example.org", Language = "de-AT", TimeZone = "Europe/Vienna" }, CollectionId.Contacts, Many + 1);
        var old = await host.AddAsync(first, "Altes Telefon");

        await WipeAsync(old, CollectionId.Contacts);
        var mail = await host.ReadNoticeAsync();
        Assert.Equal(("ann@example.org", "Ein Gerät hat 25 Kontakte gelöscht"), (mail.To.Mailboxes.Single().Address, mail.Subject));
        Assert.DoesNotContain("Altes Telefon", mail.TextBody, StringComparison.Ordinal);
        Assert.Contains("https://pim.example.org/", mail.TextBody, StringComparison.Ordinal);
        Assert.DoesNotContain("Ann Example", mail.TextBody, StringComparison.Ordinal);

        Assert.Equal(204, (await old.SendAsync("DELETE", $"{old.Contacts}{Many}")).Code);
        await PassTurnsAsync();
        Assert.Equal(0, (await host.Of(first).GetCollectionsAsync(Stop)).Sum(collection => collection.ItemCount));
    }

    [Fact]
    public async Task Mail_counts_only_what_is_missing_now()
    {
        var phone = await NewPhoneAsync(new SubscriberProfile { Email = "again@example.org" }, CollectionId.Contacts, Many);
        var subscriber = host.Of(phone);
        Change[] all = [.. Enumerable.Range(0, Many).Select(number => new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName($"{number}") })];
        await subscriber.ChangeAsync(new DeviceId("phone"), all, Stop);
        var deletions = (await subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop)).MassDeletions;
        await subscriber.History.UndoMassDeletionAsync(deletions, new RequestIdSource().Next(), DeviceId.Administration, Stop);

        await WipeAsync(phone, CollectionId.Contacts);

        Assert.Equal("A device deleted 25 contacts", (await host.ReadNoticeAsync()).Subject);
    }

    [Fact]
    public async Task Mail_comes_later_if_too_many_history_reads_wait()
    {
        var phone = await NewPhoneAsync(new SubscriberProfile { Email = "patient@example.org" }, CollectionId.Contacts, Many);
        var previews = 0;
        host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.PreviewUndoAsync) && Interlocked.Increment(ref previews) == 1
            ? throw new InvalidException(InvalidReason.HistoryReadLimit, "Injected.")
            : Task.CompletedTask;
        try
        {
            await WipeAsync(phone, CollectionId.Contacts);
            await Eventually.HoldsAsync("the messenger tries again", () =>
            {
                host.Pass(TimeSpan.FromSeconds(10));
                return Volatile.Read(ref previews) > 1;
            });
        }
        finally
        {
            host.BeforeCall = null;
        }

        Assert.Equal("A device deleted 25 contacts", (await host.ReadMailToAsync("patient@example.org")).Subject);
    }

    [Fact]
    public async Task Owner_hears_of_somebody_who_wipes_what_is_shared()
    {
        var owner = await NewPhoneAsync(new SubscriberProfile { Email = "owner@example.org" }, CollectionId.Contacts, Many);
        var family = await new Family(host.Gateway, owner, await host.Gateway.NewPhoneAsync(), CollectionId.Contacts).ShareAsync("read-write");
        var changes = Enumerable.Range(0, Many).Select(number => new { op = "delete", kind = "addressBook", collection = $"shared-{family.Id}", name = $"{number}" });

        await family.Other.SendAsync("POST", Family.Api(family.Other) + "/changes", JsonSerializer.Serialize(new { requestId = new RequestIdSource().Next().Value, changes }), Family.Json);

        var mail = await host.ReadNoticeAsync();
        Assert.Equal(("owner@example.org", "A device deleted 25 contacts"), (mail.To.Mailboxes.Single().Address, mail.Subject));
    }

    [Theory, InlineData(null), InlineData(MailServer.Unknown), InlineData(MailServer.Busy)]
    public async Task Without_mail_an_event_reaches_the_other_phones_and_the_contacts_still_come_back(string? address)
    {
        var phone = await NewPhoneAsync(new SubscriberProfile { Email = address, Language = "es" }, CollectionId.Contacts, Many);

        await WipeAsync(await host.Gateway.NewDeviceAsync(phone, "laptop"), CollectionId.Contacts);

        var (entry, fields) = await WaitForAsync(phone, CollectionId.Calendar);
        Assert.Equal(("«laptop» ha eliminado 25 contactos", false, true), (fields.Title, fields.IsTask, fields.Reminders.Count > 0));
        Assert.Contains(entry.Info.Name.Value, (await phone.SyncAsync(phone.Calendar, string.Empty)).Text, StringComparison.Ordinal);
        Assert.Equal(204, (await phone.PutEventAsync(phone.Calendar + entry.Info.Name, Encoding.UTF8.GetString(entry.Body!))).Code);
        var deletion = Assert.Single((await host.Of(phone).GetInfoAsync(ReadConsistency.Bounded, Stop)).MassDeletions);
        var restore = new RestoreRequest { Sequence = deletion.Before, Collection = deletion.Collection, OnlyMissing = true };
        Assert.Equal(Many, (await host.Of(phone).RestoreAsync(restore, Stop)).Restored);
    }

    [Fact]
    public async Task Address_that_the_subscriber_entered_and_never_confirmed_gets_no_mail()
    {
        var phone = await NewPhoneAsync(SubscriberProfile.Empty, CollectionId.Contacts, Many);
        await host.Of(phone).SetProfileAsync(new RequestIdSource().Next(), new DeviceId("phone"), new() { Email = "stranger@example.org" }, Stop);

        await WipeAsync(phone, CollectionId.Contacts);

        Assert.Equal("A device deleted 25 contacts", (await WaitForAsync(phone, CollectionId.Calendar)).Fields.Title);
        await PassTurnsAsync();
    }

    [Fact]
    public async Task Entry_is_hidden_from_readers_of_the_calendar_and_names_no_collection()
    {
        var phone = await NewPhoneAsync(SubscriberProfile.Empty, CollectionId.Contacts, Many);
        var family = await new Family(host.Gateway, phone, await host.Gateway.NewPhoneAsync(), CollectionId.Calendar).ShareAsync("read");

        await WipeAsync(phone, CollectionId.Contacts);

        var (entry, _) = await WaitForAsync(phone, CollectionId.Calendar);
        Assert.DoesNotContain("deleted 25", (await family.Other.GetAsync(family.Link + entry.Info.Name)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Contacts", Encoding.UTF8.GetString(entry.Body!).Replace("\r\n ", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calendar_that_was_wiped_stays_empty_and_the_message_is_a_task()
    {
        var phone = await NewPhoneAsync(SubscriberProfile.Empty, CollectionId.Calendar, Many);

        await WipeAsync(phone, CollectionId.Calendar);

        var (entry, fields) = await WaitForAsync(phone, CollectionId.Tasks);
        Assert.Equal(("A device deleted 25 events or tasks", true), (fields.Title, fields.IsTask));
        Assert.Equal(204, (await phone.PutEventAsync(phone.Tasks + entry.Info.Name, Encoding.UTF8.GetString(entry.Body!))).Code);
        Assert.Empty((await host.Of(phone).ListAsync(new ListRequest { Collection = CollectionId.Calendar }, Stop))!.Items);
    }

    [Theory, InlineData("Restore 24"), InlineData("Keep deleted"), InlineData("operator")]
    public async Task Entry_ends_with_the_repair(string repair)
    {
        var phone = await NewPhoneAsync(SubscriberProfile.Empty, CollectionId.Contacts, Many);
        await WipeAsync(phone, CollectionId.Contacts);
        await WaitForAsync(phone, CollectionId.Calendar);
        var (subscriber, entries) = (host.Of(phone), new ListRequest { Collection = CollectionId.Calendar });
        var deletion = Assert.Single((await subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop)).MassDeletions);
        var restore = new RestoreRequest { Sequence = deletion.Before, Collection = deletion.Collection, OnlyMissing = true };
        using var browser = await host.Gateway.SignInAsync(phone);

        await subscriber.RestoreAsync(restore with { Item = new ItemName("0") }, Stop);
        Assert.Single((await subscriber.ListAsync(entries, Stop))!.Items);
        if (repair == "operator")
            await subscriber.RestoreAsync(restore, Stop);
        else
            await browser.PressAsync(await browser.GetAsync("/"), repair);

        Assert.Empty((await subscriber.ListAsync(entries, Stop))!.Items);
    }

    [Fact]
    public async Task Few_deletions_cause_no_message_and_no_entry_in_the_ledger()
    {
        var phone = await NewPhoneAsync(new SubscriberProfile { Email = "ann@example.org" }, CollectionId.Contacts, MassDeletion.MinimumItems);
        for (var number = 0; number < MassDeletion.MinimumItems; number++)
            await phone.SendAsync("DELETE", $"{phone.Contacts}{number}");
        var sequence = (await host.Of(phone).GetInfoAsync(ReadConsistency.Bounded, Stop)).Sequence;

        await PassTurnsAsync();

        Assert.Equal(sequence, (await host.Of(phone).GetInfoAsync(ReadConsistency.Bounded, Stop)).Sequence);
    }

    [Fact]
    public async Task Gateway_that_stops_right_after_a_wipe_sends_the_mail_or_logs_why_it_could_not()
    {
        var phone = await NewPhoneAsync(new SubscriberProfile { Email = "stop@example.org" }, CollectionId.Contacts, Many);
        var device = new DeviceId("phone");
        Change[] all = [.. Enumerable.Range(0, Many).Select(number => new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName($"{number}") })];
        await host.Of(phone).ChangeAsync(device, all, Stop);
        using var shutdown = new CancellationTokenSource();

        var refused = await StopAsync(() => throw new InvalidException(InvalidReason.HistoryReadLimit, "Injected."), Stop);
        var interrupted = await StopAsync(shutdown.CancelAsync, shutdown.Token);
        var sent = await StopAsync(() => Task.CompletedTask, Stop);

        Assert.Contains("stopped while the account was unavailable", Assert.Single(refused), StringComparison.Ordinal);
        Assert.Contains("stopped while it was sending", Assert.Single(interrupted), StringComparison.Ordinal);
        Assert.Empty(sent);
        var mail = await host.ReadNoticeAsync();
        Assert.Equal(("stop@example.org", "A device deleted 25 contacts"), (mail.To.Mailboxes.Single().Address, mail.Subject));

        async Task<IReadOnlyList<string>> StopAsync(Func<Task> beforeRead, CancellationToken cancellationToken)
        {
            using var log = new GatewayLog();
            using var loggers = new LoggerFactory([log]);
            var recent = new RecentDeletions(Options.Create(new GatewayOptions()), new TestClock());
            using var messenger = ActivatorUtilities.CreateInstance<DeletionMessenger>(
                host.Services, recent, new PendingMessages(), loggers.CreateLogger<DeletionMessenger>());
            await messenger.StartAsync(Stop);
            recent.Note(phone.Subscriber, device);
            host.BeforeCall = call => call.MethodName == nameof(ISubscriberGrain.GetInfoAsync) ? beforeRead() : Task.CompletedTask;
            try
            {
                await messenger.StopAsync(cancellationToken);
            }
            finally
            {
                host.BeforeCall = null;
            }

            return log.Lines;
        }
    }

    [Fact]
    public async Task Of_two_gateways_one_gets_to_tell_and_gets_the_same_when_it_asks_again()
    {
        var phone = await NewPhoneAsync(SubscriberProfile.Empty, CollectionId.Contacts, Many);
        await host.Of(phone).ChangeAsync(new DeviceId("phone"), [.. Enumerable.Range(0, Many).Select(number => new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName($"{number}") })], Stop);
        long[] deletions = [(await host.Of(phone).GetInfoAsync(ReadConsistency.Bounded, Stop)).MassDeletions[0].Before];
        RequestId[] gateways = [new RequestIdSource().Next(), new RequestIdSource().Next()];

        var claims = await Task.WhenAll(gateways.Select(id => host.Of(phone).Access.ClaimDeletionsAsync(id, [.. deletions, 9999], Stop)));

        Assert.Equal(deletions, claims.SelectMany(claim => claim));
        Assert.Equal(claims, await Task.WhenAll(gateways.Select(id => host.Of(phone).Access.ClaimDeletionsAsync(id, deletions, Stop))));
    }

    [Theory, InlineData(true, 1), InlineData(false, 0)]
    public void Device_is_looked_at_once_it_pauses_or_after_a_quarter_of_an_hour(bool isOn, int looks)
    {
        var clock = new TestClock();
        var recent = new RecentDeletions(Options.Create(new GatewayOptions { TellsOfMassDeletions = isOn }), clock);
        var (busy, brief) = (SubscriberId.Parse("busy"), SubscriberId.Parse("brief"));
        recent.Note(brief, new DeviceId("phone"));
        var due = new List<(string, int)>();

        for (var second = 30; second <= 900; second += 30)
        {
            recent.Note(busy, new DeviceId("phone"));
            clock.Advance(TimeSpan.FromSeconds(30));
            due.AddRange(recent.TakeDue().Select(one => (one.Subscriber.Value, second)));
        }

        Assert.Equal(new[] { ("brief", 60), ("busy", 900) }.Take(2 * looks), due);
    }

    private async Task<Phone> NewPhoneAsync(SubscriberProfile profile, CollectionId collection, int items)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        await host.Of(phone).SetProfileAsync(new RequestIdSource().Next(), DeviceId.Administration, profile, Stop);
        for (var number = 0; number < items; number++)
        {
            var uid = $"{number}";
            var stored = collection == CollectionId.Contacts ? await phone.PutCardAsync(uid, Samples.Card(uid)) : await phone.PutEventAsync(phone.Calendar + uid, Samples.Event(uid));
            Assert.Equal(201, stored.Code);
        }

        return phone;
    }

    // All but the last at the grain, so that the count is whole whenever the gateway looks.
    private async Task WipeAsync(Phone phone, CollectionId collection)
    {
        var device = (await host.Of(phone).AuthenticateAsync(phone.Password!, Stop)).Device!.Value;
        await host.Of(phone).ChangeAsync(device, [.. Enumerable.Range(1, Many - 1).Select(number => new DeleteItem { Collection = collection, Name = new ItemName($"{number}") })], Stop);
        Assert.Equal(204, (await phone.SendAsync("DELETE", (collection == CollectionId.Contacts ? phone.Contacts : phone.Calendar) + "0")).Code);
    }

    // Mails of two later turns come next: so the turn before them is over, and sent nothing.
    private async Task PassTurnsAsync()
    {
        for (var turn = 0; turn < 2; turn++)
        {
            await WipeAsync(await NewPhoneAsync(new SubscriberProfile { Email = "later@example.org" }, CollectionId.Contacts, Many), CollectionId.Contacts);
            Assert.Equal("later@example.org", (await host.ReadNoticeAsync()).To.Mailboxes.Single().Address);
        }
    }

    private async Task<(Item Entry, EventFields Fields)> WaitForAsync(Phone phone, CollectionId collection)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await host.Of(phone).WatchAsync(new() { Collection = collection, Since = 0 }, deadline.Token).FirstAsync(page => page.Changes.Count > 0, deadline.Token);
        var entry = Assert.Single((await host.Of(phone).ListAsync(new ListRequest { Collection = collection, WithBodies = true }, Stop))!.Items);
        return (entry, EventFields.Read(entry.Body));
    }
}
