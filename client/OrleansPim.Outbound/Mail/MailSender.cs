using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using MimeKit;
using MimeKit.Utils;
using OrleansPim.Contracts.Mail;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Outbound.Mail;

/// <summary>Sends plain-text mail to a single recipient through the configured mail server. This class is thread-safe.</summary>
/// <remarks>It never resumes on the caller's context, so it can be called from a grain or a Razor component.</remarks>
public sealed class MailSender(IOptions<MailOptions> options, TimeProvider time)
{
    /// <summary>The timeout for sending one message.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>The maximum number of connections of one process. Microsoft 365 allows three for an account.</summary>
    internal const int MaximumConnections = 2;

    /// <summary>How long a message waits for one of the connections.</summary>
    internal static readonly TimeSpan ConnectionWait = TimeSpan.FromSeconds(10);

    private const int MaximumAddressLength = 320;

    private readonly MailOptions _options = options.Value;
    private readonly MailLogin _login = new($"{MailOptions.Section}:", options.Value.User, options.Value.Password, options.Value.OAuth, time);
    private readonly IdleConnections _idle = new(time);

    // One item for each connection in use. Unlike a semaphore it needs no disposal, which this released type does not offer.
    private readonly Channel<bool> _connections = Channel.CreateBounded<bool>(MaximumConnections);

    /// <summary>Gets whether a mail server is configured.</summary>
    public bool IsConfigured => !string.IsNullOrEmpty(_options.Server);

    /// <summary>The name and the support address that every mail carries.</summary>
    internal BrandOptions Brand { get; init; } = new();

    /// <summary>The limits that all processes share.</summary>
    internal SharedRelay Relay { get; init; } = new(() => null, time, NullLogger.Instance);

    /// <summary>Returns whether the text is exactly one e-mail address with a domain.</summary>
    public static bool IsAddress(string text) =>
        text.Length <= MaximumAddressLength && MailboxAddress.TryParse(text, out var address) && address.Domain.Length > 0;

    /// <summary>Sends one message. The message is not queued, retried or counted; <see cref="MailQueue"/> does that.</summary>
    /// <exception cref="MailException">The address is invalid, no server is configured, or the server did not accept the message.</exception>
    public async Task SendAsync(string to, string subject, string text, CancellationToken cancellationToken)
    {
        using var message = Write(to, subject, text);
        await SendAsync(message, cancellationToken).ConfigureAwait(false);
    }

    internal MimeMessage Write(string to, string subject, string text)
    {
        if (!IsConfigured)
            throw new MailException($"Cannot send mail: {MailOptions.Section}:Server is not set.");
        if (!IsAddress(to))
            throw new MailException("The e-mail address is not valid.");
        var from = MailboxAddress.Parse(_options.From!);
        if (Brand.OwnName is { } name)
            (from.Name, subject) = (string.IsNullOrEmpty(from.Name) ? name : from.Name, $"{name}: {subject}");
        var message = new MimeMessage([from], [MailboxAddress.Parse(to)], subject, new TextPart("plain") { Text = Brand.Sign(text) })
        {
            Date = time.GetUtcNow(),
            MessageId = MimeUtils.GenerateMessageId(from.Domain),
        };

        // This header suppresses out-of-office replies (RFC 3834).
        message.Headers.Add("Auto-Submitted", "auto-generated");
        return message;
    }

    /// <summary>Whether an address has characters outside ASCII even after its domain is encoded.</summary>
    internal static bool NeedsUtf8(MailboxAddress address) => !address.GetAddress(idnEncode: true).All(char.IsAscii);

    internal Task SendAsync(MimeMessage message, CancellationToken cancellationToken) => SendAccountMailAsync(message, envelopeSender: null, cancellationToken);

    /// <summary>Sends a message at once, and then counts it in the shared limits. A sign-in link must leave even if no silo responds.</summary>
    internal async Task SendAccountMailAsync(MimeMessage message, MailboxAddress? envelopeSender, CancellationToken cancellationToken)
    {
        var response = RelayResponse.InDoubt;
        try
        {
            await SendAsync(message, envelopeSender, Patience, cancellationToken).ConfigureAwait(false);
            response = RelayResponse.Accepted;
        }
        catch (MailException exception)
        {
            response = RelayResponses.Of(exception);
            throw;
        }
        finally
        {
            Relay.ReportAsync(MailClass.Account, Guid.Empty, response).Ignore();
        }
    }

    /// <summary>Sends a message whose bounces go to <paramref name="envelopeSender"/>, or else to its <c>From</c>. The caller counts it.</summary>
    internal async Task SendAsync(MimeMessage message, MailboxAddress? envelopeSender, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await ReserveConnectionAsync(cancellationToken).ConfigureAwait(false);
        var mayBeAccepted = false;
        var progress = new TransferProgress();
        var client = _idle.TryTake();
        try
        {
            using var deadline = new CancellationTokenSource(timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
            if (client is null || !await TryReuseAsync(client, message, envelopeSender, progress, either.Token).ConfigureAwait(false))
            {
                client?.Dispose();
                client = new RelayClient(_options.ReadAuthorities()) { LocalDomain = FindHostName() };
                await ConnectAsync(client, either.Token).ConfigureAwait(false);
                mayBeAccepted = true;
                await TransferAsync(client, message, envelopeSender, progress, either.Token).ConfigureAwait(false);
            }

            Keep();
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested
            && Explain(exception, timeout, mayBeAccepted || progress.HasBegun, progress.HasBegun) is { } failure)
        {
            // A rejected recipient leaves the connection usable, and keeping it saves a login.
            if (IsAboutRecipient(exception) && !failure.IsTemporary && client!.IsConnected)
                Keep();
            throw failure;
        }
        finally
        {
            client?.Dispose();
            _connections.Reader.TryRead(out _);
        }

        void Keep()
        {
            _idle.Keep(client!);
            client = null;
        }
    }

    private static bool IsAboutRecipient(Exception exception) =>
        exception is SmtpCommandException { ErrorCode: SmtpErrorCode.RecipientNotAccepted, StatusCode: not SmtpStatusCode.ServiceNotAvailable };

    /// <returns><see langword="false"/> if the connection cannot be reused. None of the message has been sent then.</returns>
    private static async Task<bool> TryReuseAsync(
        SmtpClient client, MimeMessage message, MailboxAddress? envelopeSender, TransferProgress progress, CancellationToken cancellationToken)
    {
        // A non-ASCII address needs a new connection, because an earlier message may have turned SMTPUTF8 off for this one.
        if (message.To.Mailboxes.Any(NeedsUtf8))
            return false;
        try
        {
            await TransferAsync(client, message, envelopeSender, progress, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (!progress.HasBegun && !IsAboutRecipient(exception) && exception
            is IOException or SocketException or ProtocolException or CommandException or ServiceNotConnectedException or ServiceNotAuthenticatedException)
        {
            // Servers close idle connections, and limit the messages of one.
            return false;
        }
    }

    private static Task<SendResult> TransferAsync(
        SmtpClient client, MimeMessage message, MailboxAddress? envelopeSender, TransferProgress progress, CancellationToken cancellationToken)
    {
        var format = FormatOptions.Default.Clone();
        format.International = message.To.Mailboxes.Any(NeedsUtf8);

        // If the server offers SMTPUTF8, MailKit leaves international domains unencoded even in a transaction that does not ask for it.
        if (!format.International)
            client.Capabilities.Disable(SmtpCapability.UTF8);
        if (envelopeSender is null)
            return client.SendAsync(message, cancellationToken, progress);
        var supportsUtf8 = client.Capabilities.Contains(SmtpCapability.UTF8) && client.Capabilities.Contains(SmtpCapability.EightBitMime);
        return format.International && !supportsUtf8
            ? throw new MailException("The mail server does not support addresses outside ASCII.") { IsRecipientUnsupported = true }
            : client.SendAsync(format, message, envelopeSender, message.To.Mailboxes, cancellationToken, progress);
    }

    private MailException? Explain(Exception exception, TimeSpan timeout, bool mayBeAccepted, bool isInDoubt)
    {
        var outcome = mayBeAccepted ? " It may have accepted the message." : string.Empty;

        // The server's own text may contain the address, so it stays out of the message.
        if ((exception as SmtpCommandException ?? exception.InnerException as SmtpCommandException) is { } refusal)
        {
            var subject = exception is AuthenticationException ? _login.Advice
                : RelayResponses.NamesLimit(refusal) ? $"too many mails. Keep {MailOptions.Section}:MailsPerMinute and DailyLimit within the server's limits"
                : $"{refusal.ErrorCode}";
            return new MailException($"The mail server refused with {(int)refusal.StatusCode}: {subject}.", exception)
            {
                IsTemporary = (int)refusal.StatusCode is >= 400 and < 500,
                ServerResponse = refusal.Message.ReplaceLineEndings(" "),
            };
        }

        return exception switch
        {
            OperationCanceledException or TimeoutException or SslHandshakeException { InnerException: OperationCanceledException } =>
                new($"The mail server did not respond within {Math.Round(timeout.TotalSeconds)} s.{outcome}", exception)
                {
                    IsTemporary = !mayBeAccepted,
                    IsInDoubt = isInDoubt,
                },
            IOException or SocketException or ProtocolException =>
                new($"The mail server cannot be used: {exception.Message.TrimEnd('.')}.{outcome}", exception)
                {
                    IsTemporary = !mayBeAccepted,
                    IsInDoubt = isInDoubt,
                },
            SslHandshakeException => new(
                $"TLS with the mail server failed. For a private CA, set {MailOptions.Section}:AuthorityPath. {exception.Message.ReplaceLineEndings(" ")}",
                exception),
            ServiceNotAuthenticatedException => new($"The mail server requires authentication: set {MailOptions.Section}:User and Password.", exception)
            {
                ServerResponse = exception.Message.ReplaceLineEndings(" "),
            },
            AuthenticationException or NotSupportedException => new($"The mail server cannot be used: {exception.Message}", exception),
            _ => null,
        };
    }

    private async Task ReserveConnectionAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(ConnectionWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await _connections.Writer.WriteAsync(true, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MailException($"All connections to the mail server stayed busy for {ConnectionWait.TotalSeconds} s.", exception) { IsTemporary = true };
        }
    }

    // RFC 5321 4.1.4 requires a fully qualified name or an address literal; strict relays refuse the bare name of a machine or pod.
    private string FindHostName()
    {
        var from = MailboxAddress.Parse(_options.From!).GetAddress(idnEncode: true);
        string?[] names = [_options.HostName, _options.PagesUrl?.IdnHost, from[(from.LastIndexOf('@') + 1)..]];
        return names.FirstOrDefault(MailOptions.IsFullName) ?? IPAddress.Loopback.ToString();
    }

    private async Task ConnectAsync(SmtpClient client, CancellationToken cancellationToken)
    {
        var server = new Uri(_options.Server!);
        var security = server.Scheme == "smtps" ? SecureSocketOptions.SslOnConnect
            : _options.PlainText ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
        await client.ConnectAsync(server.IdnHost, Math.Max(server.Port, 0), security, cancellationToken).ConfigureAwait(false);
        await _login.SignInAsync(client, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records whether any of the message's content has been written, which happens only after the envelope is accepted.</summary>
    private sealed class TransferProgress : ITransferProgress
    {
        public bool HasBegun { get; private set; }

        public void Report(long bytesTransferred, long totalSize) => HasBegun = true;

        public void Report(long bytesTransferred) => HasBegun = true;
    }
}
