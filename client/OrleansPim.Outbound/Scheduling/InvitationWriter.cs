using System.Text;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Branding;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Writes the mail for an iTIP message (RFC 6047), in the structure for which Gmail, Outlook and Apple Mail show buttons.</summary>
/// <remarks>Pure: every attempt has the same bytes.</remarks>
internal sealed class InvitationWriter(MailOptions mail, SchedulingOptions scheduling, BrandOptions brand)
{
    /// <summary>The path of the page on which a guest answers. The token follows it.</summary>
    public const string PagePath = "/invitation/";

    private const string FileName = "invite.ics";

    /// <summary>The address that gets bounces. With the token, a bounce names the event and the recipient.</summary>
    public MailboxAddress FindEnvelopeSender(InvitationMail invitation) =>
        new(null, (scheduling.PlainSender == PlainSender.None ? FindSender(invitation) : null) ?? MailboxAddress.Parse(mail.From!).Address);

    /// <returns><see langword="null"/> if the recipient is no mail address, or the body is no iTIP message.</returns>
    public MimeMessage? TryWrite(InvitationMail invitation)
    {
        if (TryParse(invitation.Recipient) is not { } recipient
            || ItipMessage.TryRead(invitation.Body) is not { Method: "REQUEST" or "CANCEL" or "REPLY" } itip)
        {
            return null;
        }

        var service = MailboxAddress.Parse(mail.From!);
        var link = invitation.Token is { } token && itip.Method == "REQUEST" ? $"{mail.PagesUrl!.GetLeftPart(UriPartial.Authority)}{PagePath}{token}" : null;
        var text = new InvitationText(invitation, itip, link, brand);
        var message = new MimeMessage();

        // Calendar servers apply a change or a cancellation only if it comes from the ORGANIZER.
        var from = (scheduling.PlainSender == PlainSender.EnvelopeAndFrom ? null : FindSender(invitation)) ?? service.Address;
        message.From.Add(new MailboxAddress(text.Via(string.IsNullOrEmpty(service.Name) ? brand.OwnName ?? service.Domain : service.Name), from));
        message.Date = invitation.Time;
        message.Subject = text.Subject;
        message.MessageId = $"{invitation.Id:N}@{service.GetAddress(idnEncode: true).Split('@')[^1]}";
        message.To.Add(recipient);

        // A local part outside ASCII would make the mail undeliverable wherever a server lacks SMTPUTF8.
        if (TryParse(FindReplyAddress(invitation) ?? invitation.Sender) is { } replyTo && !MailSender.NeedsUtf8(replyTo))
            message.ReplyTo.Add(new MailboxAddress(text.Name, replyTo.Address));
        message.Headers.Add("Auto-Submitted", "auto-generated");
        message.Body = WriteBody(invitation, itip.Method, text);
        return message;
    }

    private static MailboxAddress? TryParse(string text) =>
        CalendarAddress.Spell(text) is { } address && MailboxAddress.TryParse(address, out var mailbox) ? mailbox : null;

    // Neither quoted-printable nor base64 can contain "=_", so no text can imitate a boundary.
    private static Multipart WriteBody(InvitationMail invitation, string method, InvitationText text)
    {
        var calendar = WriteText("calendar", invitation.Body, method);
        var alternative = new MultipartAlternative { Boundary = $"=_a{invitation.Id:N}" };
        alternative.Add(WriteText("plain", Encoding.UTF8.GetBytes(text.ToPlain())));
        alternative.Add(WriteText("html", Encoding.UTF8.GetBytes(text.ToHtml())));
        alternative.Add(calendar);
        var mixed = new Multipart("mixed") { Boundary = $"=_m{invitation.Id:N}" };
        mixed.Add(alternative);
        mixed.Add(new MimePart("application", "ics")
        {
            FileName = FileName,
            ContentTransferEncoding = ContentEncoding.Base64,
            Content = new MimeContent(new MemoryStream(invitation.Body, writable: false)),
        });
        return mixed;
    }

    private static TextPart WriteText(string subtype, byte[] utf8, string? method = null)
    {
        var part = new TextPart(subtype);
        if (method is not null)
            part.ContentType.Parameters.Add("method", method);
        part.ContentType.Charset = "UTF-8";
        part.ContentTransferEncoding = ContentEncoding.QuotedPrintable;
        part.Content = new MimeContent(new MemoryStream(utf8, writable: false));
        return part;
    }

    // The return token is for bounces of a subscriber's answer. Reply-To never has it: a person's reply belongs in the subscriber's own mailbox.
    private string? FindSender(InvitationMail invitation) =>
        (invitation.Token ?? invitation.ReturnToken) is { } token ? scheduling.GetReplyAddress(token) : null;

    private string? FindReplyAddress(InvitationMail invitation) => invitation.Token is { } token ? scheduling.GetReplyAddress(token) : null;
}
