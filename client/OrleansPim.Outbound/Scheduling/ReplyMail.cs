using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>What a mail in the reply mailbox says. Only a token authenticates it: anybody can write any <c>From</c>.</summary>
/// <param name="Tokens">The tokens in the recipients' addresses and in the reply's <c>ORGANIZER</c>, the most likely first.</param>
/// <param name="Response">The reply or the bounce; <see langword="null"/> if the mail is neither.</param>
/// <param name="IsAutomatic">Whether a program wrote the mail, such as an out-of-office notice or a report of a delay.</param>
/// <param name="Identity">The <c>Message-ID</c> and the <c>Date</c>, which are the same in a second copy of the mail.</param>
internal sealed partial record ReplyMail(IReadOnlyList<GuestToken> Tokens, GuestResponse? Response, bool IsAutomatic, string Identity)
{
    private const int MaximumTokens = 4;
    private const int MaximumCalendars = 8;

    /// <summary>Whether a provider reports that the recipient has marked a mail as spam.</summary>
    public bool IsComplaint { get; init; }

    /// <summary>What the mail says besides <see cref="Response"/>; <see langword="null"/> for a report that is no bounce.</summary>
    public GuestMail? Words { get; init; }

    private byte[] Content => Response?.Reply ?? Words?.Proposal ?? Encoding.UTF8.GetBytes(Words?.Text ?? string.Empty);

    /// <returns><see langword="null"/> if the bytes are no MIME message, or if parsing them could take far more memory than their length.</returns>
    public static ReplyMail? TryRead(byte[] raw)
    {
        try
        {
            using var message = MailboxMail.IsSimple(raw) ? new MailboxMail(raw, IsCut: false).TryParse() : null;
            return message is null ? null : Read(message);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>The id under which the response takes effect once, even if the mail is read again.</summary>
    public RequestId RequestIdFor(GuestToken token) =>
        new(new Guid(SHA256.HashData([.. Encoding.UTF8.GetBytes($"{token}\n{Identity}\n"), .. Content]).AsSpan(0, 16)));

    private static ReplyMail Read(MimeMessage message)
    {
        // The parts of an attached message are not searched: a bounce or a forwarded mail may quote somebody's reply.
        var parts = message.BodyParts.OfType<MimePart>().Where(part => part.Content is not null).ToList();
        var report = MailReport.TryRead(message);
        var isReport = report is not null;
        var reply = isReport ? null : FindCalendar(parts, "REPLY");
        var tokens = MailboxMail.RecipientsIn(message.Headers).Append(reply?.Organizer ?? string.Empty).Concat(report?.Quoted ?? [])
            .SelectMany(text => TokenInAddress().Matches(text))
            .Select(match => GuestToken.TryParse(match.Groups[1].Value, out var token) ? token : null).OfType<GuestToken>();
        var response = reply is { Body: var body } ? new GuestResponse { Reply = body }
            : report is { HasFailed: true } ? new GuestResponse { IsBounce = true }
            : null;

        // Google marks a person's reply or proposal as automatic, so that mark is ignored in a mail with a calendar.
        var isAutomatic = isReport || (IsFromProgram(message.Headers) && !parts.Exists(IsCalendar));
        return new ReplyMail(
            [.. tokens.Distinct().Take(MaximumTokens)], response, isAutomatic,
            $"{message.Headers[HeaderId.MessageId]}\n{message.Headers[HeaderId.Date]}")
        {
            Words = isReport && response is null ? null : ReadWords(message, parts, response is null, isReport) with { IsAutomatic = isAutomatic },
            IsComplaint = report is { IsComplaint: true },
        };
    }

    private static GuestMail ReadWords(MimeMessage message, List<MimePart> parts, bool mayPropose, bool isReport)
    {
        var (text, isShortened) = MailText.Read(message);
        var proposal = mayPropose ? FindCalendar(parts, "COUNTER")?.Body : null;
        var subject = isReport ? message.BodyParts.OfType<MessagePart>().FirstOrDefault()?.Message?.Subject : message.Subject;

        // A calendar that cannot be read is kept like any other file.
        return new GuestMail(message.From.Mailboxes.FirstOrDefault()?.Address ?? string.Empty, text)
        {
            IsShortened = isShortened || (mayPropose && proposal is null && parts.Exists(IsCalendar)),
            Proposal = proposal,
            Subject = subject is null ? null : ItemTitle.Shorten(subject),
        };
    }

    private static (byte[] Body, string? Organizer)? FindCalendar(List<MimePart> parts, string method) =>
        parts.Where(IsCalendar).Take(MaximumCalendars).Select(part => TryReadMessage(part, method)).FirstOrDefault(one => one is not null);

    internal static bool IsCalendar(MimePart part) => part.ContentType.IsMimeType("text", "calendar") || part.ContentType.IsMimeType("application", "ics")
        || part.FileName?.EndsWith(".ics", StringComparison.OrdinalIgnoreCase) == true;

    private static (byte[] Body, string? Organizer)? TryReadMessage(MimePart part, string method)
    {
        using var decoded = new MemoryStream();
        part.Content!.DecodeTo(decoded);
        decoded.Position = 0;
        using var text = new TextPart("calendar") { Content = new MimeContent(decoded) };
        text.ContentType.Charset = part.ContentType.Charset;
        var body = Encoding.UTF8.GetBytes(text.Text.TrimStart('\uFEFF'));
        return body.Length <= SchedulingLimits.BodyLength && ItipMessage.TryRead(body) is { } read && read.Method == method ? (body, read.Organizer) : null;
    }

    // RFC 3834 section 5, and the headers of programs that do not follow it.
    private static bool IsFromProgram(HeaderList headers) =>
        headers["Auto-Submitted"]?.TrimStart().StartsWith("auto-", StringComparison.OrdinalIgnoreCase) == true
        || headers["Return-Path"]?.Trim() == "<>" || headers.Contains("X-Autoreply") || headers.Contains("X-Autorespond")
        || "auto_reply".Equals(headers["Precedence"]?.Trim(), StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\+([0-9A-Fa-f]{48})@")]
    private static partial Regex TokenInAddress();
}
