using System.Threading.Channels;
using Microsoft.Extensions.Options;
using MimeKit;
using OrleansPim.Contracts.Mail;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Notices;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Makes one attempt to send a mail of a subscriber's outbox, if the mail server's shared limits allow it. The outbox retries it.</summary>
/// <remarks>Thread-safe. It uses one connection at a time, so that the other stays free for account mail such as sign-in links.</remarks>
internal sealed partial class InvitationSender(
    MailSender sender, IOptions<MailOptions> mail, IOptions<SchedulingOptions> scheduling, TimeProvider time, ILogger<InvitationSender> logger)
{
    /// <summary>How long a mail waits for its turn on the one connection that all outboxes share.</summary>
    internal static readonly TimeSpan TurnWait = TimeSpan.FromSeconds(12);

    /// <summary>The time after its start by which an attempt must have its permit.</summary>
    private static readonly TimeSpan PermitDeadline = TurnWait + TimeSpan.FromSeconds(5);

    /// <summary>The deadline for the server's response, without the wait for a connection. It keeps an attempt within the outbox's timeout.</summary>
    private static readonly TimeSpan ResponseDeadline =
        InvitationMail.Timeout - MailSender.ConnectionWait - SharedRelay.ReportTimeout - TimeSpan.FromSeconds(1);

    private readonly InvitationWriter _writer = new(mail.Value, scheduling.Value, sender.Brand);
    private readonly Channel<bool> _turn = Channel.CreateBounded<bool>(1);

    /// <inheritdoc cref="ISchedulingOutlet.SendAsync"/>
    public async Task<MailOutcome> SendAsync(InvitationMail invitation, CancellationToken cancellationToken)
    {
        using var message = _writer.TryWrite(invitation);
        return message is null
            ? MailOutcome.Refused
            : await SendAsync(MailClass.Invitation, invitation.Id, message, _writer.FindEnvelopeSender(invitation), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes one attempt to send a notice in plain text. Every attempt must have the same id, which becomes the <c>Message-ID</c>.</summary>
    public async Task<MailOutcome> SendNoticeAsync(Guid id, string to, string subject, string text, CancellationToken cancellationToken)
    {
        if (!sender.IsConfigured || !MailSender.IsAddress(to))
            return MailOutcome.Refused;
        using var message = sender.Write(to, subject, text);
        return await SendNoticeAsync(id, message, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for a message of <see cref="MailSender.Write"/>.</summary>
    public Task<MailOutcome> SendNoticeAsync(Guid id, MimeMessage message, CancellationToken cancellationToken)
    {
        var from = message.From.Mailboxes.First();
        message.MessageId = $"{id:N}@{from.GetAddress(idnEncode: true).Split('@')[^1]}";
        message.Headers.Add(NoticeSender.Header, "yes");
        return SendAsync(MailClass.Notice, id, message, from, cancellationToken);
    }

    private static string Explain(RelayHold hold) => hold switch
    {
        RelayHold.Pause => "The mail server has throttled or refused other mails, and gets a pause.",
        RelayHold.Pace => $"The mails have reached {MailOptions.Section}:MailsPerMinute.",
        RelayHold.Budget => $"The rest of {MailOptions.Section}:DailyLimit is reserved for more urgent mail.",
        _ => "The count of the day's mails is unavailable.",
    };

    private async Task<MailOutcome> SendAsync(MailClass kind, Guid id, MimeMessage message, MailboxAddress envelopeSender, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        if (!await TryTakeTurnAsync(cancellationToken).ConfigureAwait(false))
            return MailOutcome.Unavailable;
        try
        {
            var permit = await sender.Relay.AdmitAsync(kind, Left(PermitDeadline)).ConfigureAwait(false);
            if (permit.Hold is { } hold)
            {
                LogNotSent(hold is RelayHold.Pause or RelayHold.Pace ? LogLevel.Information : LogLevel.Warning, MailOutcome.Unavailable, Explain(hold));
                return MailOutcome.Unavailable;
            }

            await Task.Delay(permit.Delay, time, cancellationToken).ConfigureAwait(false);
            await sender.SendAsync(message, envelopeSender, Left(ResponseDeadline), cancellationToken).ConfigureAwait(false);
            await sender.Relay.ReportAsync(kind, id, RelayResponse.Accepted).ConfigureAwait(false);
            return MailOutcome.Accepted;
        }
        catch (MailException exception)
        {
            var response = RelayResponses.Of(exception);
            var outcome = await sender.Relay.ReportAsync(kind, id, response).ConfigureAwait(false) ? MailOutcome.Refused : response switch
            {
                RelayResponse.RecipientRefused => MailOutcome.Refused,
                RelayResponse.RecipientDeferred or RelayResponse.Deferred or RelayResponse.Rejected => MailOutcome.Deferred,
                RelayResponse.InDoubt => MailOutcome.InDoubt,
                _ => MailOutcome.Unavailable,
            };
            LogNotSent(outcome == MailOutcome.Refused ? LogLevel.Information : LogLevel.Warning, outcome, exception.Message);
            return outcome;
        }
        finally
        {
            _turn.Reader.TryRead(out _);
        }

        TimeSpan Left(TimeSpan deadline) => deadline - time.GetElapsedTime(began) is { Ticks: > 0 } left ? left : TimeSpan.Zero;
    }

    private async Task<bool> TryTakeTurnAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(TurnWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await _turn.Writer.WriteAsync(true, either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            LogNotSent(LogLevel.Warning, MailOutcome.Unavailable, "The connection for invitations stayed busy.");
            return false;
        }
    }

    [LoggerMessage(EventId = 4321, Message = "An invitation or a notice was not mailed ({Outcome}): {Reason}")]
    private partial void LogNotSent(LogLevel level, MailOutcome outcome, string reason);
}
