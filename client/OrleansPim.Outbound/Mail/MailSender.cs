using System.Net.Sockets;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using Microsoft.Extensions.Options;
using MimeKit;
using MimeKit.Utils;

namespace OrleansPim.Gateway.Mail;

/// <summary>Hands plain text for one person to the operator's mail server. Thread-safe.</summary>
/// <remarks>It never resumes on the caller's context, so it can be called from a grain or a Razor component.</remarks>
public sealed class MailSender(IOptions<MailOptions> options, TimeProvider time)
{
    /// <summary>How long the server may take for one message.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly MailOptions _options = options.Value;

    /// <summary>Whether the operator has named a server.</summary>
    public bool IsConfigured => !string.IsNullOrEmpty(_options.Server);

    /// <summary>Sends one message, once: nothing is queued or tried again.</summary>
    /// <exception cref="MailException">The address is none, there is no server, or it has not taken the message.</exception>
    public async Task SendAsync(string to, string subject, string text, CancellationToken cancellationToken)
    {
        if (!IsConfigured)
            throw new MailException($"No mail is sent: {MailOptions.Section}:Server is not set.");
        if (!MailboxAddress.TryParse(to, out var recipient) || recipient.Domain.Length == 0)
            throw new MailException("The e-mail address is none.");
        using var message = Write(recipient, subject, text);
        using var deadline = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await HandOverAsync(message, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MailException($"The mail server has not answered within {Patience.TotalSeconds} s.", exception);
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
