using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Gateway.Mail;
using OrleansPim.Gateway.Scheduling;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Gateway.Mail.Invitations.InvitationSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: only a refusal of the recipient or the size discards an invitation. Method: an SMTP server with scripted responses.</summary>
public sealed class InvitationSenderTests
{
    private readonly TestClock _clock = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("QUIT", ScriptedRelay.HangUp, MailOutcome.Accepted)]
    [InlineData("GREETING", "554 no service", MailOutcome.Unavailable)]
    [InlineData("AUTH", "535 5.7.8 wrong password", MailOutcome.Unavailable)]
    [InlineData("MAIL", "553 sender refused", MailOutcome.Unavailable)]
    [InlineData("MAIL", "451 try later", MailOutcome.Unavailable)]
    [InlineData("RCPT", "530 5.7.0 log in first", MailOutcome.Unavailable)]
    [InlineData("RCPT", "550 5.1.8 unknown sender", MailOutcome.Unavailable)]
    [InlineData("RCPT", "421 closing", MailOutcome.Unavailable)]
    [InlineData("RCPT", "554 5.7.1 relay access denied", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 relay not permitted", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 5.1.0 Sender address rejected", MailOutcome.Deferred)]
    [InlineData("RCPT", "504 5.5.2 Helo command rejected", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 5.1.10 recipient not found", MailOutcome.Refused)]
    [InlineData("RCPT", "450 4.2.0 greylisted", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 5.1.1 unknown user", MailOutcome.Refused)]
    [InlineData(ScriptedRelay.End, "554 5.2.252 send as denied", MailOutcome.Unavailable)]
    [InlineData(ScriptedRelay.End, "451 try later", MailOutcome.Deferred)]
    [InlineData(ScriptedRelay.End, "552 5.3.4 too large", MailOutcome.Refused)]
    [InlineData(ScriptedRelay.End, "554 5.7.1 spam", MailOutcome.Deferred)]
    [InlineData(ScriptedRelay.End, ScriptedRelay.HangUp, MailOutcome.InDoubt)]
    [InlineData("RCPT", ScriptedRelay.HangUp, MailOutcome.Unavailable)]
    public async Task Response_of_the_server_decides_the_outcome(string step, string response, MailOutcome expected)
    {
        await using var relay = new ScriptedRelay { Respond = now => now == step ? response : null };

        Assert.Equal(expected, await NewSenders(relay).Invitations.SendAsync(Invitation, Stop));
    }

    [Theory]
    [InlineData("bob@müller.example", true, "RCPT TO:<bob@xn--mller-kva.example>")]
    [InlineData("jürgen@example.net", true, "RCPT TO:<jürgen@example.net>")]
    [InlineData("jürgen@example.net", false, null)]
    [InlineData("bob@example.net\r\nRCPT TO:<eve@example.net>", true, null)]
    public async Task Envelope_has_the_token_and_one_recipient_that_the_server_can_take(string to, bool offersUtf8, string? command)
    {
        await using var relay = new ScriptedRelay
        {
            Respond = step => step == "EHLO" && offersUtf8 ? "250-relay.example\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN" : null,
        };

        var outcome = await NewSenders(relay).Invitations.SendAsync(Invitation with { Recipient = to }, Stop);

        Assert.Equal(command is null ? MailOutcome.Refused : MailOutcome.Accepted, outcome);
        Assert.Equal(command, relay.Steps.SingleOrDefault(line => line.StartsWith("RCPT", StringComparison.Ordinal)));
        Assert.Equal(command is not null, relay.Steps.Any(line => line.StartsWith($"MAIL FROM:<replies+{Token}@example.org>", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Waiting_invitations_leave_a_connection_to_account_mail_and_end_in_time()
    {
        var gate = new TaskCompletionSource();
        await using var relay = new ScriptedRelay { Gate = gate.Task };
        var (account, invitations) = NewSenders(relay);
        var attempts = Enumerable.Range(0, 5).Select(_ => invitations.SendAsync(Invitation, Stop)).ToList();

        var link = account.SendAsync("ann@example.org", "Link", "text", Stop);
        await Eventually.HoldsAsync("both connections are open", () => relay.Count("GREETING") == 2);
        _clock.Advance(InvitationSender.TurnWait);
        Assert.All(await Task.WhenAll(attempts.Skip(1)), outcome => Assert.Equal(MailOutcome.Unavailable, outcome));
        gate.SetResult();

        await link;
        Assert.Equal(MailOutcome.Accepted, await attempts[0]);
    }

    [Theory]
    [InlineData(true, null, null, "SendMail needs")]
    [InlineData(false, "replies@example.org", null, "ReplyAddress, ReplyServer")]
    [InlineData(false, "replies@example.org", "smtp://mail.example.org", "ReplyServer must")]
    [InlineData(false, "a+b@example.org", "imaps://mail.example.org", "ReplyAddress must")]
    [InlineData(false, "calendar-replies@example.org", "imaps://mail.example.org", "ReplyAddress must")]
    public void Wrong_setting_is_named(bool sends, string? address, string? server, string expected)
    {
        var options = new SchedulingOptions { SendMail = sends, ReplyAddress = address, ReplyServer = server, ReplyUser = address, ReplyPassword = address };

        var result = new SchedulingOptionsValidator(Options.Create(new MailOptions { Server = "smtp://mail.example.org" })).Validate(null, options);

        Assert.StartsWith($"Pim:Scheduling:{expected}", result.FailureMessage, StringComparison.Ordinal);
    }

    private (MailSender Account, InvitationSender Invitations) NewSenders(ScriptedRelay relay)
    {
        var options = Options.Create(relay.NewOptions());
        (options.Value.User, options.Value.Password, options.Value.PagesUrl) = ("pim", "secret", new Uri("https://pim.example.org"));
        var sender = new MailSender(options, _clock);
        return (sender, new InvitationSender(sender, options, Options.Create(WithMailbox), _clock, NullLogger<InvitationSender>.Instance));
    }
}
