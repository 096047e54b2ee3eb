using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Fields;
using OrleansPim.Outbound.Notices;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Gives the mails for forwarding addresses to their subscribers. Only the token authenticates a mail.</summary>
internal sealed partial class ForwardedMailHandler(PimClient client, TimeProvider time) : IMailboxHandler
{
    /// <summary>The most tokens of one mail. It may be forwarded to several members of a family.</summary>
    private const int MaximumTokens = 10;

    private const int MaximumHeaderLength = 254, MaximumLinks = 5;

    /// <summary>The longest wait for one mail's subscribers.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>How long further mails for an unavailable subscriber are postponed at once. They would only wait for the same timeout.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    // The timestamp of the last failure, by the digest of the subscriber's id.
    private readonly ConcurrentDictionary<int, long> _unavailable = new();

    // Every silo creates this handler when it starts, so nothing depends on whether a mail has come.
    static ForwardedMailHandler() => Encoding.RegisterProvider(new MailCodePages());

    /// <summary>The tokens in a mail's headers. After a redirect or as a blind copy, only the trace of the delivery may have the address.</summary>
    public static List<ForwardingToken> FindTokens(MailboxMail mail)
    {
        try
        {
            using var stream = new MemoryStream(mail.Raw, writable: false);
            var headers = HeaderList.Load(stream);
            var values = MailboxMail.RecipientsIn(headers).Concat(headers.Where(IsTrace).Select(header => header.Value));
            return [.. values.SelectMany(text => TokenInAddress().Matches(text))
                .Select(match => ForwardingToken.TryParse(match.Groups[1].Value, out var token) ? token : null).OfType<ForwardingToken>()
                .Distinct().Take(MaximumTokens)];
        }
        catch (FormatException)
        {
            return [];
        }
    }

    /// <returns><see langword="null"/> for a notice of this service that a rule has sent back. A notice about it would start a loop.</returns>
    public static ForwardedMail? Read(MailboxMail mail)
    {
        using var message = mail.TryParse();
        var id = new Guid(SHA256.HashData(mail.Raw).AsSpan(0, 16));
        if (message is null)
            return new ForwardedMail { Id = id, Calendars = [[]], Age = mail.Age };
        var found = new CalendarFiles(message);

        // A mail often has its invitation twice, and may have been cut within the second copy. Such a partial file is dropped.
        var files = found.Files.Where(file => !mail.IsCut || Encoding.UTF8.GetString(file).EndsWith("END:VCALENDAR", StringComparison.OrdinalIgnoreCase))
            .ToList();
        return files.Count == 0 && HasNotice(message) ? null : new ForwardedMail
        {
            Id = id,
            From = ItemTitle.Shorten(message.From.Mailboxes.FirstOrDefault()?.Address ?? string.Empty, MaximumHeaderLength),
            Subject = ItemTitle.Shorten(message.Subject ?? string.Empty, MaximumHeaderLength),
            Text = ReadText(message),
            IsJunk = mail.IsJunk,
            Age = mail.Age,
            Calendars = files,
            IsIncomplete = found.IsIncomplete || (mail.IsCut && (files.Count == 0 || found.HasMails)),
        };
    }

    public async Task<ReplyResult?> TryHandleAsync(MailboxMail mail, CancellationToken cancellationToken)
    {
        if (FindTokens(mail) is not { Count: > 0 } tokens)
            return null;
        var result = Read(mail) is { } forwarded
            ? ResultOf(forwarded, await Task.WhenAll(tokens.Select(token => TryForwardAsync(token, forwarded, cancellationToken))))
            : ReplyResult.Automatic;

        // The same mail may also be a guest's response to an organizer. Null passes it on, to be read as a reply.
        return result != ReplyResult.Postponed && mail.ReadRecipients().Any(GuestTokenInAddress().IsMatch) ? null : result;
    }

    private static ReplyResult ResultOf(ForwardedMail mail, ForwardingOutcome[] outcomes)
    {
        if (outcomes.Contains(ForwardingOutcome.Waiting))
            return ReplyResult.Postponed;
        if (outcomes.Contains(ForwardingOutcome.Untold))
            return ReplyResult.Kept;
        if (outcomes.Contains(ForwardingOutcome.Received))
            return ReplyResult.Forwarded;

        // The token is unknown. An invitation is kept, because a restore may make it valid again. Spam would push real mail out of the kept folder.
        return mail is { Calendars.Count: > 0, IsJunk: false } ? ReplyResult.Kept : ReplyResult.Forged;
    }

    private async Task<ForwardingOutcome> TryForwardAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken)
    {
        foreach (var ended in _unavailable.Where(one => time.GetElapsedTime(one.Value) >= Pause))
            _unavailable.TryRemove(ended);
        var subscriber = token.ToLookup().OrganizerDigest;
        if (_unavailable.ContainsKey(subscriber))
            return ForwardingOutcome.Waiting;
        using var deadline = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            return await client.ForwardAsync(token, mail, either.Token);
        }
        catch (Exception exception) when (exception is PimException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            _unavailable[subscriber] = time.GetTimestamp();
            return ForwardingOutcome.Waiting;
        }
    }

    // Appends the links of an HTML-only mail: a provider's link to confirm a forwarding rule may be only a button.
    private static string ReadText(MimeMessage message)
    {
        var text = MailText.Read(message).Text;
        var html = string.IsNullOrWhiteSpace(message.TextBody) ? message.HtmlBody : null;
        var links = LinkInHtml().Matches(html ?? string.Empty).Select(match => WebUtility.HtmlDecode(match.Groups[1].Value));
        return string.Join('\n', links.Take(MaximumLinks).Distinct().Where(link => !text.Contains(link, StringComparison.Ordinal)).Prepend(text));
    }

    private static bool IsTrace(Header header) => header.Field.ToUpperInvariant() is "RECEIVED" or "BCC" or "X-ENVELOPE-TO" or "X-DELIVERED-TO";

    private static bool HasNotice(MimeMessage message) => message.Headers.Contains(NoticeSender.Header)
        || message.BodyParts.OfType<MessagePart>().Any(part => part.Message?.Headers.Contains(NoticeSender.Header) == true);

    [GeneratedRegex(@"\+([0-9A-Fa-f]{32})@")]
    private static partial Regex TokenInAddress();

    [GeneratedRegex("""href=["'](https://[^"'\s<>]{1,1000})["']""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex LinkInHtml();

    [GeneratedRegex(@"\+[0-9A-Fa-f]{48}@")]
    private static partial Regex GuestTokenInAddress();
}
