using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Regions;
using OrleansPim.Stores.Faults;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Goal: a guest's reply reaches the event, and no other mail changes it. Method: a real node, an SMTP sink, and Dovecot.</summary>
[Trait("Category", "Slow")]
public sealed class ReplyMailboxTests : IAsyncLifetime
{
    private const string Bob = "bob@example.net", Cem = "cem@example.net", Dan = "dan@example.net";

    private readonly DovecotProcess _imap = new();
    private readonly TestMeters _meters = new();
    private SchedulingNode? _node;
    private MailServer? _smtp;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private SchedulingNode Node => _node!;

    private SchedulingOptions Mailbox => new()
    {
        ReplyAddress = "replies@example.org",
        ReplyServer = _imap.Server,
        ReplyAuthorityPath = _imap.AuthorityPath,
        ReplyUser = DovecotProcess.User,
        ReplyPassword = DovecotProcess.Password,
    };

    public async ValueTask InitializeAsync() => await _imap.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? default);
        await (_smtp?.DisposeAsync() ?? default);
        await _imap.DisposeAsync();
        _meters.Dispose();
    }

    [Fact]
    public async Task Node_records_the_replies_of_three_programs_by_itself_and_sends_nothing_for_them()
    {
        await StartAsync(DovecotProcess.User);
        var to = await InviteAsync("ann", Bob, Cem, Dan);

        await _imap.DeliverAsync(GuestMails.Gmail(to[Bob], Bob, "lunch", "ACCEPTED"));
        await _imap.DeliverAsync(GuestMails.Outlook(to[Cem], Cem, "lunch", "TENTATIVE"));
        await _imap.DeliverAsync(GuestMails.Apple(to[Dan], Dan, "lunch", "DECLINED"));
        await Node.AwaitGaugeAsync("pim.scheduling.mailbox.mails", 0);
        await Eventually.HoldsAsync("the inbox is empty", async () => await _imap.CountAsync() == 0);

        foreach (var (guest, answer) in new[] { (Bob, "ACCEPTED"), (Cem, "TENTATIVE"), (Dan, "DECLINED") })
            Assert.Contains($"PARTSTAT={answer}", await Node.ReadGuestAsync("ann", guest), StringComparison.Ordinal);
        Assert.Equal((0, 0), (await _imap.CountAsync(ReplyMailbox.KeptFolder), _smtp!.Unread));
    }

    [Fact]
    public async Task Other_mail_is_told_discarded_or_kept_and_only_a_bounce_changes_the_event()
    {
        await StartAsync();
        var (to, gone) = (await InviteAsync("ann", Bob, Cem), await InviteAsync("ida", Dan));
        await Node.CancelAsync("ida");
        Assert.Equal("Cancelled: Lunch", (await _smtp!.ReadAsync()).Subject);
        byte[][] mails =
        [
            GuestMails.Gmail(Forge("ann"), Bob, "lunch", "ACCEPTED"), GuestMails.Gmail(Forge("nobody"), Bob, "lunch", "ACCEPTED"),
            GuestMails.Gmail(gone[Dan], Dan, "lunch", "ACCEPTED"), GuestMails.Report(to[Cem], Cem, "failed"),
            GuestMails.Report(to[Bob], Bob, "delayed"), GuestMails.OutOfOffice(to[Bob], Bob),
            GuestMails.Words(to[Bob], Bob), GuestMails.Gmail("replies@example.org", Bob, "lunch", "ACCEPTED"),
            GuestMails.Gmail(to[Bob], Bob, "another event", "ACCEPTED"),
            GuestMails.Words(to[Bob], Bob, string.Join('\n', Enumerable.Repeat(new string('x', 64), ReplyMailbox.MaximumLength / 64))),
        ];
        foreach (var mail in mails)
            await _imap.DeliverAsync(mail);
        var old = TimeProvider.System.GetUtcNow() - ReplyMailbox.KeptPeriod - TimeSpan.FromDays(2);
        await _imap.DeliverAsync(GuestMails.Words("replies@example.org", Bob), old);

        await EmptyAsync(new TestClock(TimeProvider.System.GetUtcNow()));

        string[] results = ["recorded", "forged", "outdated", "bounced", "automatic", "told", "kept", "expired"];
        Assert.Equal([0, 2, 0, 1, 1, 4, 3, 1], results.Select(Count));
        Assert.Equal(5, (await Node.Subscriber("ann").Scheduling.GetNoticesAsync(Stop)).Count);
        Assert.Equal((4, 0), (await _imap.CountAsync(ReplyMailbox.KeptFolder), _smtp.Unread));
        Assert.Matches("NEEDS-ACTION.*SCHEDULE-STATUS=1.1", await Node.ReadGuestAsync("ann", Bob));
        Assert.Matches("NEEDS-ACTION.*SCHEDULE-STATUS=5.2", await Node.ReadGuestAsync("ann", Cem));
    }

    [Fact]
    public async Task Reply_waits_while_it_cannot_be_committed_and_holds_up_no_other_mail()
    {
        await StartAsync();
        var to = await InviteAsync("ann", Bob);
        await _imap.DeliverAsync(GuestMails.Gmail(to[Bob], Bob, "lunch", "ACCEPTED"));
        await _imap.DeliverAsync(GuestMails.Report(to[Bob], Bob, "delayed"));
        var regions = Node.Service<RegionSet>().Regions.Take(2).Select(region => Node.Service<ConfiguredRegions>().Breakable[region.Name]).ToList();
        foreach (var region in regions)
            await region.InjectAsync(new Fault(FaultKind.Denied), Stop);

        Assert.Equal(1, await NewReader(Mailbox, TimeProvider.System).ReadAsync(Stop));
        Assert.Equal((1, 1, 1), (await _imap.CountAsync(), Count("postponed"), Count("automatic")));

        foreach (var region in regions)
            region.Heal();
        await EmptyAsync(new TestClock(TimeProvider.System.GetUtcNow()));
        Assert.Contains("PARTSTAT=ACCEPTED", await Node.ReadGuestAsync("ann", Bob), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Guests_words_for_a_deleted_account_are_kept()
    {
        await StartAsync();
        var to = await InviteAsync("ann", Bob);
        await Node.Subscriber("ann").DeleteAccountAsync(Stop);
        await _imap.DeliverAsync(GuestMails.Words(to[Bob], Bob));

        await EmptyAsync(new TestClock(TimeProvider.System.GetUtcNow()));

        Assert.Equal(1, await _imap.CountAsync("Unprocessed"));
    }

    [Fact]
    public async Task Mail_that_has_waited_for_a_day_is_fetched_once_an_hour()
    {
        await _imap.DeliverAsync(GuestMails.Words("replies@example.org", Bob));
        var clock = new TestClock(TimeProvider.System.GetUtcNow());
        var reader = new ReplyReader(Options.Create(Mailbox), client: null!, [new Postponing()], _meters, clock, NullLogger<ReplyReader>.Instance);

        foreach (var (minutes, attempts) in new[] { (0, 1), (2, 2), (24 * 60, 3), (59, 3), (1, 4) })
        {
            clock.Advance(TimeSpan.FromMinutes(minutes));
            Assert.Equal((1, attempts), (await reader.ReadAsync(Stop), Count("postponed")));
        }
    }

    [Fact]
    public async Task Guests_words_reach_the_organizer_although_a_forwarding_address_gets_them_too()
    {
        await StartAsync();
        var to = await InviteAsync("ann", Bob);
        await Node.AddAsync("ida");
        var (ann, ida) = (Node.Subscriber("ann").Scheduling, Node.Subscriber("ida").Scheduling);
        Assert.Null(await ida.ChangeAsync(new DeviceId("phone"), new ChangeForwarding(ForwardingAction.Create), Stop));
        await _imap.DeliverAsync(GuestMails.Words($"{to[Bob]}, {(await ida.GetInboxAsync(Stop)).ForwardingAddress}", Bob, "I am in hospital."));

        await EmptyAsync(new TestClock(TimeProvider.System.GetUtcNow()));

        foreach (var told in new[] { ida, ann })
            Assert.Equal("I am in hospital.", Assert.Single(await told.GetNoticesAsync(Stop)).Text);
    }

    [Fact]
    public async Task Reply_in_the_junk_folder_is_recorded_and_spam_is_not_kept_but_a_complaint_is()
    {
        await StartAsync();
        var to = await InviteAsync("ann", Bob);
        await _imap.DeliverAsync(GuestMails.Gmail(to[Bob], Bob, "lunch", "ACCEPTED"), folder: DovecotProcess.Junk);
        await _imap.DeliverAsync(GuestMails.Words("replies@example.org", Cem, "Buy now."), folder: DovecotProcess.Junk);
        await _imap.DeliverAsync(GuestReports.Complaint(to[Bob]));

        await EmptyAsync(new TestClock(TimeProvider.System.GetUtcNow()));

        Assert.Contains("PARTSTAT=ACCEPTED", await Node.ReadGuestAsync("ann", Bob), StringComparison.Ordinal);
        Assert.Equal((1, 1, 1), (Count("recorded"), Count("spam"), Count("complained")));
        Assert.Equal((0, 1), (await _imap.CountAsync(DovecotProcess.Junk), await _imap.CountAsync(ReplyMailbox.KeptFolder)));
    }

    [Fact]
    public async Task Unknown_CA_and_wrong_password_name_their_settings_and_delete_nothing()
    {
        await StartAsync();
        await _imap.DeliverAsync(GuestMails.OutOfOffice("replies@example.org", Bob));
        var (untrusted, denied) = (Mailbox, Mailbox);
        (untrusted.ReplyAuthorityPath, denied.ReplyPassword) = (null, "wrong");

        foreach (var (options, setting) in new[] { (untrusted, "ReplyAuthorityPath"), (denied, "ReplyPassword") })
        {
            var failure = await Assert.ThrowsAsync<MailException>(() => NewReader(options, TimeProvider.System).ReadAsync(Stop));
            Assert.Contains(setting, failure.Message, StringComparison.Ordinal);
        }

        Assert.Equal(1, await _imap.CountAsync());
    }

    private static string Forge(string organizer) => $"replies+{GuestToken.Create(SubscriberId.Parse(organizer), [1], "lunch", Bob)}@example.org";

    // By default the node's own job gets an empty mailbox, so that only the test's reader takes the mails.
    private async Task StartAsync(string user = "idle")
    {
        _node = new SchedulingNode(
            "--Pim:Scheduling:ReplyAddress=replies@example.org", $"--Pim:Scheduling:ReplyServer={_imap.Server}", $"--Pim:Scheduling:ReplyUser={user}",
            $"--Pim:Scheduling:ReplyPassword={DovecotProcess.Password}", $"--Pim:Scheduling:ReplyAuthorityPath={_imap.AuthorityPath}");
        _smtp = await MailServer.StartAsync(_node.MailPort);
        await _node.Running.InitializeAsync();
    }

    /// <returns>The reply address of each guest.</returns>
    private async Task<Dictionary<string, string>> InviteAsync(string organizer, params string[] guests)
    {
        await Node.AddAsync(organizer);
        await Node.InviteAsync(organizer, guests);
        var addresses = new Dictionary<string, string>();
        while (addresses.Count < guests.Length)
        {
            using var mail = await _smtp!.ReadAsync();
            var replyTo = mail.ReplyTo.Mailboxes.Single().Address;
            Assert.Equal(("Invitation: Lunch", $"<{replyTo}>"), (mail.Subject, mail.Headers["Return-Path"]));
            addresses.Add(mail.To.Mailboxes.Single().Address, replyTo);
        }

        await Node.AwaitStatusAsync(organizer, guests[^1], "1.1");
        return addresses;
    }

    private ReplyReader NewReader(SchedulingOptions options, TimeProvider time) =>
        ActivatorUtilities.CreateInstance<ReplyReader>(Node.Running.Node.Services, Options.Create(options), _meters, time);

    // On a busy machine, a mail may be postponed because the directory is slow.
    private Task EmptyAsync(TestClock clock)
    {
        var reader = NewReader(Mailbox, clock);
        return Eventually.HoldsAsync("the inbox is empty", async () =>
        {
            clock.Advance(TimeSpan.FromHours(1));
            return await reader.ReadAsync(Stop) == 0;
        });
    }

    private int Count(string result) => (int)_meters.Read("pim.scheduling.replies", $"result={result}")!;

    private sealed class Postponing : IMailboxHandler
    {
        public Task<ReplyResult?> TryHandleAsync(MailboxMail mail, CancellationToken cancellationToken) => Task.FromResult<ReplyResult?>(ReplyResult.Postponed);
    }
}
