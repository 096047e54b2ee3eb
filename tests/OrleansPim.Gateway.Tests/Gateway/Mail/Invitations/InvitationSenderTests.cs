using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Mail;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.Tests.Silo.Diagnoses;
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
    [InlineData("MAIL", "552 5.3.4 too large", MailOutcome.Refused)]
    [InlineData("RCPT", "530 5.7.0 log in first", MailOutcome.Unavailable)]
    [InlineData("RCPT", "550 5.1.8 unknown sender", MailOutcome.Unavailable)]
    [InlineData("RCPT", "421 closing", MailOutcome.Unavailable)]
    [InlineData("RCPT", "554 5.7.1 relay access denied", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 relay not permitted", MailOutcome.Deferred)]
    [InlineData("RCPT", "550 5.1.0 Sender address rejected", MailOutcome.Unavailable)]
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
    [InlineData("GREETING", "421 4.7.0 too many connections", RelayResponse.Throttled)]
    [InlineData("AUTH", "454 4.7.0 Too many login attempts", RelayResponse.Throttled)]
    [InlineData("MAIL", "450 4.7.1 Error: too much mail from 192.0.2.1", RelayResponse.Throttled)]
    [InlineData("RCPT", "450 4.7.1 Error: too many recipients from 192.0.2.1", RelayResponse.Throttled)]
    [InlineData(ScriptedRelay.End, "550 5.4.5 Daily user sending limit exceeded", RelayResponse.Throttled)]
    [InlineData(ScriptedRelay.End, "454 Throttling failure: Maximum sending rate exceeded", RelayResponse.Throttled)]
    [InlineData(ScriptedRelay.End, "432 4.3.2 Concurrent connections limit exceeded", RelayResponse.Throttled)]
    [InlineData(ScriptedRelay.End, "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", RelayResponse.Throttled)]
    [InlineData("RCPT", "450 4.1.2 <bob@example.net>: Domain not found", RelayResponse.RecipientDeferred)]
    [InlineData("RCPT", "454 4.7.1 <bob@example.net>: Relay access denied", RelayResponse.Deferred)]
    [InlineData("RCPT", "553 address unknown", RelayResponse.Rejected)]
    [InlineData("RCPT", "550 5.4.1 throttle@example.net: Access denied", RelayResponse.Rejected)]
    [InlineData("RCPT", "553 5.7.1 <replies@example.org>: Sender address rejected: not owned by user calendar", RelayResponse.Unusable)]
    public async Task Throttling_is_told_from_a_refusal_of_the_recipient_or_the_sender(string step, string response, RelayResponse expected)
    {
        await using var relay = new ScriptedRelay { Respond = now => now == step ? response : null };

        var failure = await Assert.ThrowsAsync<MailException>(() => NewSenders(relay).Account.SendAsync("bob@example.net", "Link", "text", Stop));

        Assert.Equal(expected, RelayResponses.Of(failure));
    }

    [Fact]
    public async Task Burst_needs_one_login_despite_a_wrong_address_and_its_connection_ends_afterwards()
    {
        await using var relay = new ScriptedRelay();
        var invitations = NewSenders(relay).Invitations;

        foreach (var refusal in (string?[])[null, "550 5.1.1 unknown user", null, null])
        {
            relay.Respond = step => step == "RCPT" ? refusal : null;
            Assert.Equal(refusal is null ? MailOutcome.Accepted : MailOutcome.Refused, await invitations.SendAsync(Invitation, Stop));
        }

        Assert.Equal((1, 3, 0), (relay.Count("GREETING"), relay.Count(ScriptedRelay.End), relay.Count("QUIT")));
        _clock.Advance(IdleConnections.Period);
        await Eventually.HoldsAsync("the connection ends", () => relay.Count("QUIT") == 1);
    }

    [Theory]
    [InlineData("MAIL", ScriptedRelay.HangUp, MailOutcome.Accepted, 2), InlineData("MAIL", "421 too many messages in one session", MailOutcome.Accepted, 2)]
    [InlineData(ScriptedRelay.End, ScriptedRelay.HangUp, MailOutcome.InDoubt, 1)]
    public async Task Used_up_connection_is_replaced_unless_it_may_have_taken_the_mail(string step, string response, MailOutcome expected, int connections)
    {
        await using var relay = new ScriptedRelay();
        var invitations = NewSenders(relay).Invitations;
        await invitations.SendAsync(Invitation, Stop);
        relay.Respond = now => now == step && relay.Count("GREETING") == 1 ? response : null;

        Assert.Equal(expected, await invitations.SendAsync(Invitation, Stop));
        Assert.Equal((connections, 2), (relay.Count("GREETING"), relay.Count(ScriptedRelay.End)));
    }

    [Fact]
    public async Task International_address_can_follow_another_mail()
    {
        await using var relay = new ScriptedRelay
        {
            Respond = step => step == "EHLO" ? "250-relay.example\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN" : null,
        };
        var invitations = NewSenders(relay).Invitations;

        foreach (var to in (string[])["bob@example.net", "jürgen@example.net", "bob@müller.example"])
            Assert.Equal(MailOutcome.Accepted, await invitations.SendAsync(Invitation with { Recipient = to }, Stop));

        Assert.Contains("RCPT TO:<bob@xn--mller-kva.example>", relay.Steps);
    }

    [Theory, InlineData("450 4.7.1 Error: too much mail from 127.0.0.1", "MailsPerMinute"), InlineData("450 4.1.8 Domain not found", "SenderNotAccepted")]
    public async Task Throttling_of_the_sender_is_not_reported_as_a_wrong_sender(string response, string expected)
    {
        await using var relay = new ScriptedRelay { Respond = step => step.StartsWith("MAIL", StringComparison.Ordinal) ? response : null };
        var (account, _) = NewSenders(relay);

        var failure = await Assert.ThrowsAsync<MailException>(() => account.SendAsync("ann@example.org", "Link", "text", Stop));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cause_of_unreachable_shared_limits_is_logged_once_until_it_changes_or_a_call_succeeds()
    {
        using var log = new RecordedLog();
        var failures = new Queue<Exception?>([new IOException("first"), new IOException("same"), null, new IOException("back"), new TimeoutException("other")]);
        var relay = new SharedRelay(() => failures.Dequeue() is { } failure ? throw failure : null, _clock, log);

        while (failures.Count > 1)
            await relay.AdmitAsync(MailClass.Invitation, SharedRelay.ReportTimeout);
        await relay.ReportAsync(MailClass.Account, Guid.Empty, RelayResponse.Accepted);

        Assert.Equal(["first", "back", "other"], log.Lines.Select(line => line.Split(' ')[^1]));
    }

    [Fact]
    public async Task Without_the_shared_limits_an_invitation_waits_and_a_sign_in_link_leaves()
    {
        await using var relay = new ScriptedRelay();
        var (account, invitations) = NewSenders(relay, () => throw new TimeoutException());

        Assert.Equal(MailOutcome.Unavailable, await invitations.SendAsync(Invitation, Stop));
        await account.SendAsync("ann@example.org", "Link", "text", Stop);

        Assert.Equal("RCPT TO:<ann@example.org>", relay.Steps.Single(line => line.StartsWith("RCPT", StringComparison.Ordinal)));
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

    private (MailSender Account, InvitationSender Invitations) NewSenders(ScriptedRelay relay, Func<IMailRelayGrain?>? limits = null)
    {
        var options = Options.Create(relay.NewOptions());
        (options.Value.User, options.Value.Password, options.Value.PagesUrl) = ("pim", "secret", new Uri("https://pim.example.org"));
        var sender = new MailSender(options, _clock) { Relay = new SharedRelay(limits ?? (() => null), _clock, NullLogger.Instance) };
        return (sender, new InvitationSender(sender, options, Options.Create(WithMailbox), _clock, NullLogger<InvitationSender>.Instance));
    }
}
