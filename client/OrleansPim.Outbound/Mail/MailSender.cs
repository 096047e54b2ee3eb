using System.Net.Sockets;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using Microsoft.Extensions.Options;
using MimeKit;
using MimeKit.Utils;

namespace OrleansPim.Gateway.Mail;

/// <summary>Sends plain-text mail to a single recipient through the configured mail server. This class is thread-safe.</summary>
/// <remarks>It never resumes on the caller's context, so it can be called from a grain or a Razor component.</remarks>
public sealed class MailSender(IOptions<MailOptions> options, TimeProvider time)
{
    /// <summary>The timeout for sending one message.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly MailOptions _options = options.Value;

    /// <summary>Gets whether a mail server is configured.</summary>
    public bool IsConfigured => !string.IsNullOrEmpty(_options.Server);

    /// <summary>Sends one message. The message is not queued or retried.</summary>
    /// <exception cref="MailException">The address is invalid, no server is configured, or the server did not accept the message.</exception>
    public async Task SendAsync(string to, string subject, string text, CancellationToken cancellationToken)
    {
        if (!IsConfigured)
            throw new MailException($"Cannot send mail: {MailOptions.Section}:Server is not set.");
        if (!MailboxAddress.TryParse(to, out var recipient) || recipient.Domain.Length == 0)
            throw new MailException("The e-mail address is not valid.");
        using var message = Write(recipient, subject, text);
        using var deadline = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await HandOverAsync(message, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MailException($"The mail server did not respond within {Patience.TotalSeconds} s.", exception);
        }
        catch (SmtpCommandException exception)
        {
            // Its own words may have the address in them.
            throw new MailException($"The mail server refused with {(int)exception.StatusCode}: {exception.ErrorCode}.", exception);
        }
        catch (Exception exception) when (exception is IOException or SocketException or ProtocolException or AuthenticationException or SslHandshakeException or NotSupportedException)
        {
            throw new MailException($"The mail server cannot be used: {exception.Message}", exception);
        }
    }

    private MimeMessage Write(MailboxAddress recipient, string subject, string text)
    {
        var from = MailboxAddress.Parse(_options.From!);
        var message = new MimeMessage([from], [recipient], subject, new TextPart("plain") { Text = text })
        {
            Date = time.GetUtcNow(),
            MessageId = MimeUtils.GenerateMessageId(from.Domain),
        };

        // RFC 3834: nobody's notice of absence answers it.
        message.Headers.Add("Auto-Submitted", "auto-generated");
        return message;
    }

    private async Task HandOverAsync(MimeMessage message, CancellationToken cancellationToken)
    {
        var server = new Uri(_options.Server!);
        var security = server.Scheme == "smtps" ? SecureSocketOptions.SslOnConnect : _options.PlainText ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
        using var client = new SmtpClient();
        await client.ConnectAsync(server.IdnHost, Math.Max(server.Port, 0), security, cancellationToken).ConfigureAwait(false);
        if (!string.IsNullOrEmpty(_options.User))
            await client.AuthenticateAsync(_options.User, _options.Password!, cancellationToken).ConfigureAwait(false);
        await client.SendAsync(message, cancellationToken).ConfigureAwait(false);

        // The message is taken: this does not fail for what the server does now.
        await client.DisconnectAsync(quit: true, cancellationToken).ConfigureAwait(false);
    }
}
