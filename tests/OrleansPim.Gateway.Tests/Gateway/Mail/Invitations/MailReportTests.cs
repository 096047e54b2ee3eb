using System.Text;
using OrleansPim.Outbound.Scheduling;
using static OrleansPim.Tests.Gateway.Mail.Invitations.InvitationSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: a report finds its guest by the mail that it returns, and an oversized mail by its beginning. Method: parse such mails.</summary>
public sealed class MailReportTests
{
    private static readonly string Address = WithMailbox.GetReplyAddress(Token)!;

    [Theory]
    [InlineData("From", "message/rfc822", "multipart/report"), InlineData("Reply-To", "text/rfc822-headers", "multipart/report")]
    [InlineData("From", "message/global", "multipart/report"), InlineData("Return-Path", "message/rfc822", "multipart/mixed")]
    public void Bounce_to_the_plain_address_is_matched_by_what_it_returns(string header, string returnedType, string outerType)
    {
        var mail = ReplyMail.TryRead(GuestReports.Bounce($"{header}: Ann\n <{Address}>", returnedType, outerType))!;

        Assert.Equal((Token, true), (Assert.Single(mail.Tokens), mail.Response?.IsBounce));
    }

    [Fact]
    public void Bounce_in_plain_text_counts_but_a_complaint_and_an_attached_bounce_do_not()
    {
        var plain = ReplyMail.TryRead(GuestReports.PlainBounce(Address))!;
        var complaint = ReplyMail.TryRead(GuestReports.Complaint(Address))!;
        var attached = ReplyMail.TryRead([.. "Content-Type: message/rfc822\r\n\r\n"u8, .. GuestReports.Bounce($"From: {Address}", "message/rfc822")])!;

        Assert.Equal((Token, true, false), (Assert.Single(plain.Tokens), plain.Response?.IsBounce, plain.IsComplaint));
        Assert.Equal((null, true), (complaint.Response?.IsBounce, complaint.IsComplaint));
        Assert.Equal((null, 0), (attached.Response?.IsBounce, attached.Tokens.Count));
    }

    [Theory, InlineData("--b\r\n\r\nx\r\n", true), InlineData("a long line of an attachment\r\n", false)]
    public void Mail_that_is_too_long_or_too_complex_keeps_its_token(string repeated, bool isComplete)
    {
        var text = $"To: {Address}\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n{string.Concat(Enumerable.Repeat(repeated, 20_000))}";

        var mail = MailboxMail.Of(Encoding.ASCII.GetBytes(text), isComplete);

        Assert.True(mail is { IsCut: true, Raw.Length: <= MailboxMail.CutLength });
        Assert.Equal(Token, Assert.Single(ReplyMail.TryRead(mail.Raw)!.Tokens));
    }
}
