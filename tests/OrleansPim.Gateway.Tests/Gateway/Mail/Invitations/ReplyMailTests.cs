using System.Text;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Scheduling;
using static OrleansPim.Tests.Gateway.Mail.Invitations.InvitationSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: the token and the reply are found in the mails of common programs, and nothing else counts as a reply. Method: parse such mails.</summary>
public sealed class ReplyMailTests
{
    private const string Bob = "bob@example.net";

    private static readonly string To = WithMailbox.GetReplyAddress(Token)!;

    [Theory, InlineData("Gmail", ""), InlineData("Outlook", "Jürgen"), InlineData("Apple", "Jürgen")]
    public void Reply_is_found_and_decoded(string program, string name)
    {
        Func<string, string, string, string, byte[]> write = program switch
        {
            "Gmail" => GuestMails.Gmail,
            "Outlook" => GuestMails.Outlook,
            _ => GuestMails.Apple,
        };

        var mail = Read(write(To, Bob, "lunch", "ACCEPTED"));

        var guest = Assert.Single(ItipMessage.TryRead(mail.Response!.Reply!)!.Attendees);
        Assert.Equal((Token, Bob, name, "ACCEPTED"), (Assert.Single(mail.Tokens), guest.Address, guest.Name, guest.Answer));
    }

    [Theory, InlineData("Delivered-To"), InlineData("x-original-to"), InlineData("Cc")]
    public void Token_is_found_in_other_headers(string header) =>
        Assert.Equal([Token], Read([.. Encoding.ASCII.GetBytes($"{header}: {To}\r\n"), .. GuestMails.Words("ann@example.org", Bob)]).Tokens);

    [Fact]
    public void Only_a_failed_delivery_is_a_bounce_and_only_words_are_from_a_person()
    {
        byte[][] mails =
            [GuestMails.Report(To, Bob, "failed"), GuestMails.Report(To, Bob, "delayed"), GuestMails.OutOfOffice(To, Bob), GuestMails.Words(To, Bob)];

        Assert.Equal([(true, true), (null, true), (null, true), (null, false)], mails.Select(Read).Select(mail => (mail.Response?.IsBounce, mail.IsAutomatic)));
    }

    [Theory, InlineData("METHOD:COUNTER"), InlineData("unreadable")]
    public void Mail_with_a_calendar_is_not_automatic(string line)
    {
        var header = $"To: {To}\r\nAuto-Submitted: auto-generated\r\nContent-Type: text/calendar\r\n\r\n";

        var mail = Read(Encoding.ASCII.GetBytes($"{header}BEGIN:VCALENDAR\r\n{line}\r\nEND:VCALENDAR\r\n"));

        Assert.Null(mail.Response);
        Assert.False(mail.IsAutomatic);
    }

    [Fact]
    public void Attached_reply_of_somebody_else_is_not_taken()
    {
        var header = Encoding.ASCII.GetBytes($"To: {To}\r\nContent-Type: message/rfc822\r\n\r\n");

        Assert.Null(Read([.. header, .. GuestMails.Gmail(To, Bob, "lunch", "ACCEPTED")]).Response);
    }

    [Fact]
    public void Second_copy_has_the_same_request_id_and_another_answer_has_its_own()
    {
        var accepted = GuestMails.Gmail(To, Bob, "lunch", "ACCEPTED");
        var id = Read(accepted).RequestIdFor(Token);

        Assert.Equal(id, Read([.. "Received: by another relay\r\n"u8, .. accepted]).RequestIdFor(Token));
        Assert.NotEqual(id, Read(GuestMails.Gmail(To, Bob, "lunch", "DECLINED")).RequestIdFor(Token));
    }

    [Theory]
    [InlineData("Content-Type: multipart/mixed; boundary=b\r\n\r\n", "--b\r\n\r\nx\r\n", 20_000)]
    [InlineData("To: ", "a@b,", 250_000)]
    [InlineData("", "a:\r\n", 400_000)]
    public void Mail_of_countless_parts_or_fields_is_not_parsed(string start, string repeated, int count)
    {
        var raw = Encoding.ASCII.GetBytes($"{start}{string.Concat(Enumerable.Repeat(repeated, count))}\r\n\r\n");
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var mail = ReplyMail.TryRead(raw);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 10 * raw.Length);
        Assert.Null(mail);
    }

    private static ReplyMail Read(byte[] raw) => ReplyMail.TryRead(raw)!;
}
