using MimeKit;
using OrleansPim.Outbound.Notices;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>A mail server's report about a mail of the service.</summary>
/// <param name="HasFailed">Whether the server has given the delivery up.</param>
/// <param name="IsComplaint">Whether the recipient has marked the mail as spam (RFC 5965).</param>
/// <param name="Quoted">The senders of the returned mail. They have the token even if the report went to an address without it.</param>
internal sealed record MailReport(bool HasFailed, bool IsComplaint, IReadOnlyList<string> Quoted)
{
    private static readonly string[] SenderHeaders = ["From", "Reply-To", "Return-Path"];

    /// <returns><see langword="null"/> if the mail is no report. A report that somebody has attached to a mail does not count.</returns>
    public static MailReport? TryRead(MimeMessage message)
    {
        var parts = message.BodyParts.ToList();
        var statuses = parts.OfType<MessageDeliveryStatus>().Where(part => part.Content is not null).ToList();

        // Without RFC 3464, Exim and others name the failed recipients in a header, and quote the mail in the text.
        var isPlainBounce = statuses.Count == 0 && message.Headers.Contains("X-Failed-Recipients");
        if (message.Body is not MultipartReport && statuses.Count == 0 && !isPlainBounce)
            return null;
        var quoted = parts.OfType<MessagePart>().SelectMany(part => part.Message?.Headers ?? [])
            .Where(header => SenderHeaders.Contains(header.Field, StringComparer.OrdinalIgnoreCase)).Select(header => header.Value);

        // A returned notice may quote a guest's mail, and with it the token.
        var texts = parts.OfType<TextPart>().Where(part => isPlainBounce && part.Content is not null).Select(part => part.Text)
            .Where(text => !text.Contains($"\n{NoticeSender.Header}:", StringComparison.OrdinalIgnoreCase));
        return new MailReport(
            isPlainBounce || statuses.Exists(IsFailure), parts.Exists(part => part.ContentType.IsMimeType("message", "feedback-report")),
            [.. quoted, .. texts]);
    }

    // RFC 3464 section 2.3.3: "failed" means that the server has given up, whatever the status code.
    private static bool IsFailure(MessageDeliveryStatus status) =>
        status.StatusGroups.Any(fields => fields["Action"]?.TrimStart().StartsWith("failed", StringComparison.OrdinalIgnoreCase) == true);
}
