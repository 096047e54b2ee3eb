using System.Text;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>Raw mails in the shapes that guests' programs and mail servers send to the reply mailbox.</summary>
internal static class GuestMails
{
    /// <summary>Gmail marks its reply as automatic, and has the calendar both as an alternative and as an attachment.</summary>
    public static byte[] Gmail(string to, string guest, string uid, string answer) => Write(to, guest, $"""
        Sender: Google Calendar <calendar-notification@example.com>
        Auto-Submitted: auto-generated
        Content-Type: multipart/mixed; boundary="outer"

        --outer
        Content-Type: multipart/alternative; boundary="inner"

        --inner
        Content-Type: text/plain; charset="UTF-8"

        The guest has replied.
        --inner
        Content-Type: text/calendar; charset="UTF-8"; method=REPLY
        Content-Transfer-Encoding: 7bit

        {Reply(uid, $"ORGANIZER;CN=Ann:mailto:{to}", $"ATTENDEE;CUTYPE=INDIVIDUAL;PARTSTAT={answer};X-NUM-GUESTS=0:mailto:{guest}")}
        --inner--
        --outer
        Content-Type: application/ics; name="invite.ics"
        Content-Transfer-Encoding: base64

        {Base64(Encoding.UTF8, Reply(uid, $"ORGANIZER;CN=Ann:mailto:{to}", $"ATTENDEE;PARTSTAT={answer}:mailto:{guest}"))}
        --outer--
        """);

    /// <summary>Outlook omits the organizer, changes the case of addresses, and may use a Windows code page.</summary>
    public static byte[] Outlook(string to, string guest, string uid, string answer) => Write(to.ToUpperInvariant(), guest, $"""
        Content-Type: multipart/alternative; boundary="_000_"

        --_000_
        Content-Type: text/plain; charset="Windows-1252"


        --_000_
        Content-Type: text/calendar; charset="Windows-1252"; method=REPLY
        Content-Transfer-Encoding: base64

        {Base64(Encoding.Latin1, Reply(uid, "X-MICROSOFT-CDO-BUSYSTATUS:BUSY", $"ATTENDEE;PARTSTAT={answer};CN=Jürgen:MAILTO:{guest.ToUpperInvariant()}"))}
        --_000_--
        """);

    /// <summary>Apple sends only an attachment. Here a relay has also removed the token from the header.</summary>
    public static byte[] Apple(string to, string guest, string uid, string answer) => Write("replies@example.org", guest, $"""
        Content-Type: multipart/mixed; boundary="Apple-Mail"

        --Apple-Mail
        Content-Type: text/plain; charset=us-ascii

        The guest has replied.
        --Apple-Mail
        Content-Disposition: attachment; filename=iCal-20990105.ics
        Content-Type: application/octet-stream; name="iCal-20990105.ics"
        Content-Transfer-Encoding: base64

        {Base64(Encoding.UTF8, Reply(uid, $"ORGANIZER;CN=\"Ann\":mailto:{to}", $"ATTENDEE;CN=\"Jürgen\";EMAIL={guest};PARTSTAT={answer}:mailto:{guest}"))}
        --Apple-Mail--
        """);

    /// <summary>A delivery status notification (RFC 3464), whose action is <c>failed</c> or <c>delayed</c>.</summary>
    public static byte[] Report(string to, string guest, string action) => Write(to, "mailer-daemon@example.org", $"""
        Auto-Submitted: auto-replied
        Content-Type: multipart/report; report-type=delivery-status; boundary="report"

        --report
        Content-Type: text/plain

        The mail was not delivered.
        --report
        Content-Type: message/delivery-status

        Reporting-MTA: dns; mail.example.org

        Final-Recipient: rfc822; {guest}
        Action: {action}
        Status: {(action == "failed" ? "5.1.1" : "4.4.1")}

        --report--
        """);

    public static byte[] OutOfOffice(string to, string guest) => Write(to, guest, "Auto-Submitted: auto-replied\n\nI am away.");

    public static byte[] Words(string to, string guest, string text = "I will be late.") => Write(to, guest, $"Content-Type: text/plain\n\n{text}");

    private static string Reply(string uid, string first, string attendee) => $"""
        BEGIN:VCALENDAR
        VERSION:2.0
        PRODID:-//Example//Guest//EN
        METHOD:REPLY
        BEGIN:VEVENT
        {first}
        {attendee}
        UID:{uid}
        DTSTAMP:{TimeProvider.System.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}
        DTSTART:20990105T090000Z
        DTEND:20990105T100000Z
        SEQUENCE:0
        END:VEVENT
        END:VCALENDAR
        """;

    private static string Base64(Encoding encoding, string text) =>
        Convert.ToBase64String(encoding.GetBytes($"{text}\n".ReplaceLineEndings("\r\n")), Base64FormattingOptions.InsertLineBreaks);

    private static byte[] Write(string to, string from, string rest) => Encoding.UTF8.GetBytes(
        $"From: {from}\nTo: \"Ann\" <{to}>\nSubject: Re: Lunch\nMessage-ID: <1.{from}>\nMIME-Version: 1.0\n{rest}\n".ReplaceLineEndings("\r\n"));
}
