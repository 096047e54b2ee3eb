using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using MailKit;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Tests the delivery of an invitation and of its reply for <c>pim mail test</c>, with the senders and addresses of real ones. Thread-safe.</summary>
/// <remarks>As a handler, it keeps the <see cref="ReplyReader"/> from taking a test's mail, on whichever silo the test runs, and discards it later.</remarks>
internal sealed class InvitationTest(MailSender sender, IOptions<MailOptions> options, IOptions<SchedulingOptions> scheduling, TimeProvider time)
    : IMailboxHandler
{
    /// <summary>How long a mail may take from the mail server to the mailbox.</summary>
    public static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(45);

    private const int NonceLength = 20;

    /// <summary>How many of each folder's newest mails one poll reads.</summary>
    private const int NewestMails = 50;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly string TokenPrefix = new('0', GuestToken.Length - NonceLength);

    private readonly SchedulingOptions _scheduling = scheduling.Value;

    /// <summary>Sends a test invitation, if guests get mail.</summary>
    /// <returns>What has worked; <see langword="null"/> if there was nothing to test.</returns>
    /// <exception cref="MailException">The mail server did not accept it.</exception>
    public async Task<string?> TryInviteAsync(string to, CancellationToken cancellationToken)
    {
        if (!_scheduling.SendMail)
            return null;
        var (writer, invitation) = (new InvitationWriter(options.Value, _scheduling, sender.Brand), NewInvitation(MimeKit.MailboxAddress.Parse(to).Address));
        using var message = writer.TryWrite(invitation) ?? throw new MailException("The address cannot be the guest of an invitation.");
        try
        {
            await sender.SendAccountMailAsync(message, writer.FindEnvelopeSender(invitation), cancellationToken);
            return "It accepted a test invitation.";
        }
        catch (MailException exception)
        {
            var advice = _scheduling.HasMailbox && _scheduling.PlainSender != PlainSender.EnvelopeAndFrom
                ? $" Let the account send from {SchedulingOptions.Section}:ReplyAddress with a + suffix, or set {SchedulingOptions.Section}:PlainSender."
                : null;
            throw new MailException($"An invitation cannot be sent. {exception.Message}{advice}", exception) { ServerResponse = exception.ServerResponse };
        }
    }

    /// <summary>Sends a mail to a reply address, finds it in the mailbox, and deletes it, if there is a mailbox.</summary>
    /// <returns>What has worked; <see langword="null"/> if there was nothing to test.</returns>
    /// <exception cref="MailException">The mail did not arrive, or the mailbox cannot be used.</exception>
    public async Task<string?> TryReachMailboxAsync(CancellationToken cancellationToken)
    {
        var token = NewToken();
        if (_scheduling.GetReplyAddress(token) is not { } address)
            return null;
        using var deadline = new CancellationTokenSource(2 * ArrivalTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        using var mailbox = new ReplyMailbox(_scheduling, _scheduling.NewLogin(time));
        try
        {
            await mailbox.ConnectAsync(either.Token);
            await SendToMailboxAsync(address, cancellationToken);
            var folder = await AwaitArrivalAsync(mailbox, token, either.Token) ?? throw new MailException(
                $"A mail to {address} did not reach the reply mailbox within {ArrivalTimeout.TotalSeconds} s. "
                + "Check that the mailbox receives addresses with a + suffix.");
            await mailbox.CloseAsync(either.Token);
            return $"A mail to a reply address arrived in the folder {folder} of the reply mailbox.";
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && mailbox.Explain(exception) is { } reason)
        {
            throw new MailException(reason, exception);
        }
    }

    /// <inheritdoc/>
    public Task<ReplyResult?> TryHandleAsync(MailboxMail mail, CancellationToken cancellationToken) => Task.FromResult<ReplyResult?>(
        !IsFor(mail, TokenPrefix) ? null : mail.Age < 2 * ArrivalTimeout ? ReplyResult.Postponed : ReplyResult.Automatic);

    // Only the first recipient that has a suffix counts, so a guest's mail that also names a test's address is still a guest's.
    private static bool IsFor(MailboxMail mail, string token) =>
        mail.ReadRecipients().SelectMany(header => header.Split(',')).FirstOrDefault(address => address.Contains('+', StringComparison.Ordinal))
            ?.Contains($"+{token}", StringComparison.OrdinalIgnoreCase) == true;

    private static GuestToken NewToken() =>
        GuestToken.TryParse(TokenPrefix + RandomNumberGenerator.GetHexString(NonceLength), out var token) ? token : throw new InvalidOperationException();

    private InvitationMail NewInvitation(string to)
    {
        var (token, now, from) = (NewToken(), time.GetUtcNow(), MimeKit.MailboxAddress.Parse(options.Value.From!).Address);
        var body = string.Create(CultureInfo.InvariantCulture, $"""
            BEGIN:VCALENDAR
            VERSION:2.0
            PRODID:-//OrleansPim//Mail test//EN
            METHOD:REQUEST
            BEGIN:VEVENT
            UID:test-{token.Value[^NonceLength..]}
            DTSTAMP:{now:yyyyMMdd'T'HHmmss'Z'}
            DTSTART:{now.AddDays(1):yyyyMMdd'T'HH}0000Z
            DURATION:PT15M
            SUMMARY:Test
            DESCRIPTION:This tests the service. The link and your answer do nothing.
            ORGANIZER:mailto:{_scheduling.GetReplyAddress(token) ?? from}
            ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:{to}
            END:VEVENT
            END:VCALENDAR

            """);
        return new InvitationMail
        {
            Id = new Guid(RandomNumberGenerator.GetBytes(16)),
            Time = now,
            Recipient = to,
            Sender = from,
            Profile = new SubscriberProfile { Name = "Mail test" },
            Body = Encoding.UTF8.GetBytes(body.ReplaceLineEndings("\r\n")),
            Token = token,
        };
    }

    private async Task SendToMailboxAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            await sender.SendAsync(address, "Test of the reply mailbox", "An operator sent this mail with 'pim mail test'.", cancellationToken);
        }
        catch (MailException exception)
        {
            throw new MailException($"A mail to {address} cannot be sent. {exception.Message}", exception) { ServerResponse = exception.ServerResponse };
        }
    }

    private async Task<string?> AwaitArrivalAsync(ReplyMailbox mailbox, GuestToken token, CancellationToken cancellationToken)
    {
        HashSet<MailId> seen = [];
        for (var sentAt = time.GetTimestamp(); time.GetElapsedTime(sentAt) < ArrivalTimeout; await Task.Delay(PollInterval, time, cancellationToken))
        {
            foreach (var folder in await mailbox.FindSourcesAsync(cancellationToken))
            {
                foreach (var id in (await mailbox.OpenAsync(folder, cancellationToken)).TakeLast(NewestMails).Reverse().Where(seen.Add))
                {
                    if (await TryReadAsync(mailbox, id, cancellationToken) is not { } mail || !IsFor(mail, token.Value))
                        continue;
                    await mailbox.DeleteAsync(id, cancellationToken);
                    return folder.Name;
                }
            }
        }

        return null;
    }

    private static async Task<MailboxMail?> TryReadAsync(ReplyMailbox mailbox, MailId id, CancellationToken cancellationToken)
    {
        try
        {
            return await mailbox.ReadAsync(id, MailboxMail.CutLength, cancellationToken);
        }
        catch (Exception exception) when (exception is MessageNotFoundException or CommandException)
        {
            // The reader has removed it meanwhile.
            return null;
        }
    }
}
