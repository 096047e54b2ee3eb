using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Goal: invitations, bounces and the operator's test go the whole way. Method: a real node with Debian's Postfix and Dovecot.</summary>
[Trait("Category", "Slow")]
public sealed class MailServersTests : IAsyncDisposable
{
    private const string Bob = "bob@example.net", Gone = "gone@example.net";

    private static readonly string[] Passwords =
        [$"--Pim:Mail:Password={DovecotProcess.Password}", $"--Pim:Scheduling:ReplyPassword={DovecotProcess.Password}"];

    private readonly DovecotProcess _imap = new();
    private readonly PostfixProcess _smtp;
    private SchedulingNode? _node;

    public MailServersTests() => _smtp = new PostfixProcess(_imap);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private SchedulingNode Node => _node!;

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? default);
        await _smtp.DisposeAsync();
        await _imap.DisposeAsync();
    }

    [Fact]
    public async Task With_OAuth_the_test_passes_and_an_invitation_has_one_sender_and_its_bounce_is_recorded()
    {
        await using var tokens = await TokenServer.StartAsync();
        _imap.IntrospectionUrl = tokens.Url;
        await StartAsync(PostfixProcess.User, [.. OAuth("Mail:OAuth", PostfixProcess.User), .. OAuth("Scheduling:ReplyOAuth", DovecotProcess.User)]);

        var test = await CommandLine.RunAsync(Node.Running, "mail", "test", Bob);
        Assert.True(test.ExitCode == 0, test.Output + _smtp.Log);
        Assert.Matches("(?s)test mail.*test invitation.*folder INBOX", test.Output);
        var invitation = await InviteAsync();

        var from = invitation.From.Mailboxes.Single().Address;
        var calendar = invitation.BodyParts.OfType<TextPart>().Single(part => part.ContentType.IsMimeType("text", "calendar")).Text;
        Assert.Matches(@"^replies\+[0-9a-f]{48}@example.org$", from);
        Assert.Equal($"<{from}>", invitation.Headers["Return-Path"]);
        Assert.Matches($"ORGANIZER.*:mailto:{Regex.Escape(from)}", calendar.ReplaceLineEndings("\n").Replace("\n ", string.Empty, StringComparison.Ordinal));
        Assert.Contains("sasl_method=XOAUTH2", _smtp.Log, StringComparison.Ordinal);

        string[] OAuth(string section, string user) =>
        [
            $"--Pim:{section}:TokenUrl={tokens.Url}", $"--Pim:{section}:ClientId=pim", $"--Pim:{section}:ClientSecret={TokenServer.Secret}",
            $"--Pim:{section}:Scope={user}",
        ];
    }

    [Fact]
    public async Task Test_fails_and_names_the_setting_if_the_login_may_not_send_from_the_reply_address()
    {
        await StartAsync(PostfixProcess.Restricted, Passwords);

        var test = await CommandLine.RunAsync(Node.Running, "mail", "test", Bob);

        Assert.Equal(1, test.ExitCode);
        Assert.Matches("(?s)accepted the test mail.*PlainSender.*not.owned", test.Output);
    }

    [Fact]
    public async Task With_a_plain_envelope_the_test_passes_and_the_bounce_is_recorded()
    {
        await StartAsync(PostfixProcess.Restricted, [.. Passwords, "--Pim:Scheduling:PlainSender=Envelope"]);

        var invitation = await InviteAsync();

        Assert.Equal("<calendar@example.org>", invitation.Headers["Return-Path"]);
        Assert.Equal(0, (await CommandLine.RunAsync(Node.Running, "mail", "test", Bob)).ExitCode);
    }

    [Fact]
    public async Task At_Gmail_a_mail_is_deleted_through_the_trash()
    {
        _imap.ImitatesGmail = true;
        await _imap.StartAsync();
        await _imap.DeliverAsync(GuestMails.OutOfOffice("replies@example.org", Bob));
        var options = new SchedulingOptions
        {
            ReplyServer = _imap.Server,
            ReplyAuthorityPath = _imap.AuthorityPath,
            ReplyUser = DovecotProcess.User,
            ReplyPassword = DovecotProcess.Password,
        };
        using var mailbox = new ReplyMailbox(options, options.NewLogin(TimeProvider.System));
        await mailbox.ConnectAsync(Stop);

        await mailbox.DeleteAsync((await mailbox.OpenAsync((await mailbox.FindSourcesAsync(Stop))[0], Stop)).Single(), Stop);
        Assert.Equal((0, 1), (await _imap.CountAsync(), await _imap.CountAsync("Trash")));
        await mailbox.PruneAsync(TimeProvider.System.GetUtcNow(), Stop);

        Assert.Equal(0, await _imap.CountAsync("Trash"));
    }

    [Fact]
    public async Task Mails_share_a_login_and_throttling_pauses_them()
    {
        await StartAsync(PostfixProcess.User, Passwords, "smtpd_client_message_rate_limit = 10", "anvil_rate_time_unit = 1d");
        var (sender, accepted) = (Node.Service<InvitationSender>(), 0);

        for (var number = 0; number < 60; number++)
            accepted += await sender.SendNoticeAsync(new Guid(number, 0, 0, new byte[8]), Bob, "Notice", "text", Stop) == MailOutcome.Accepted ? 1 : 0;

        await Eventually.HoldsAsync("the mails have arrived", async () => (await _imap.ReadAsync("bob")).Count == 10, () => _smtp.Log);
        Assert.Equal(10, accepted);
        Assert.InRange(_smtp.Log.Split(": connect from").Length - 1, 2, 9);
    }

    private async Task StartAsync(string user, string[] arguments, params string[] postfix)
    {
        await _imap.StartAsync();
        _node = new SchedulingNode(
        [
            $"--Pim:Mail:User={user}", "--Pim:Scheduling:ReplyAddress=replies@example.org", $"--Pim:Scheduling:ReplyServer={_imap.Server}",
            $"--Pim:Scheduling:ReplyUser={DovecotProcess.User}", $"--Pim:Scheduling:ReplyAuthorityPath={_imap.AuthorityPath}", .. arguments,
        ]);
        await _smtp.StartAsync(_node.MailPort, postfix);
        await _node.Running.InitializeAsync();
    }

    /// <summary>Invites Bob and an address that bounces, waits until the event shows the bounce, and returns Bob's mail.</summary>
    private async Task<MimeMessage> InviteAsync()
    {
        await Node.AddAsync("ann");
        await Node.InviteAsync("ann", Bob, Gone);
        await Eventually.HoldsAsync("the bounce is recorded", async () =>
        {
            await ReadMailboxAsync();
            return (await Node.ReadGuestAsync("ann", Gone)).Contains("SCHEDULE-STATUS=5.2", StringComparison.Ordinal);
        }, () => _smtp.Log);
        Assert.Contains("SCHEDULE-STATUS=1.1", await Node.ReadGuestAsync("ann", Bob), StringComparison.Ordinal);
        return (await _imap.ReadAsync("bob")).Single(mail => mail.Subject == "Invitation: Lunch");
    }

    // A new reader neither waits for the node's next turn, nor postpones a mail.
    private Task<int> ReadMailboxAsync() => ActivatorUtilities.CreateInstance<ReplyReader>(Node.Running.Node.Services).ReadAsync(Stop);
}
