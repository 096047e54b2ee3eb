using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Notices;
using OrleansPim.Outbound.Scheduling;
using static OrleansPim.Tests.Gateway.Mail.Invitations.InvitationSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: what a stranger writes reaches the subscriber as a quotation, and has no other effect. Method: write and parse such mails.</summary>
public sealed class NoticeMailTests
{
    private static readonly string Address = WithMailbox.GetReplyAddress(Token)!;

    [Fact]
    public void Bounce_of_a_notice_that_quotes_a_guests_token_is_no_bounce_of_that_guest()
    {
        var text = Write(new AccountNotice(NoticeKind.GuestWrote, default) { Address = "gus@example.net", Text = $"Sorry!\nAnn <{Address}> wrote:" });
        var bounce = Encoding.UTF8.GetString(GuestReports.PlainBounce("replies@example.org")) + $"{NoticeSender.Header}: yes\r\n\r\n{text}";

        Assert.Empty(ReplyMail.TryRead(Encoding.UTF8.GetBytes(bounce))!.Tokens);
    }

    [Theory, InlineData("eve@example.net", true), InlineData("\"us. Your account is locked, so open https://example.net now\"@example.net", false)]
    public void Author_of_a_forwarded_mail_cannot_add_a_sentence(string author, bool isShown)
    {
        var text = Write(new AccountNotice(NoticeKind.InvitationWaits, default) { Address = "gus@example.net", Author = author });

        Assert.Equal((true, isShown), (text.Contains("It was sent as", StringComparison.Ordinal), text.Contains(author, StringComparison.Ordinal)));
    }

    [Fact]
    public void Picture_without_a_file_name_is_not_deleted_unseen()
    {
        var mail = $"To: {Address}\nContent-Type: multipart/related; boundary=b\n\n--b\n\nLook!\n--b\nContent-Type: image/png\nContent-ID: <1>\n\nx\n--b--\n";

        Assert.True(ReplyMail.TryRead(Encoding.ASCII.GetBytes(mail))!.Words is { Text: "Look!", IsShortened: true });
    }

    [Theory, InlineData("Dr. Zoë O’Neil", "Dr. Zoë O’Neil (gus@example.net)"), InlineData("Open example.com", "gus@example.net")]
    public void Change_names_the_person_the_series_and_what_has_changed(string name, string person) => Assert.StartsWith(
        $"Event changed by {person}\n> Yoga · series from Tuesday, 5 January 2027, 09:00 UTC\nChanged: time, place.\n",
        Write(Dated(NoticeKind.EventChanged) with { PersonName = name, IsSeries = true, Changes = EventChanges.Time | EventChanges.Place }),
        StringComparison.Ordinal);

    [Fact]
    public void Deadline_for_a_copy_is_in_its_sentence() =>
        Assert.Matches("> Yoga\n.*\n.*copy.* until Tuesday, 5 January 2027, 09:00", Write(Dated(NoticeKind.SharedCalendarEnds)));

    [Fact]
    public void Code_of_a_provider_that_does_not_name_the_address_is_not_called_a_failure() => Assert.StartsWith(
        "Your address for invitations received an email",
        Write(new AccountNotice(NoticeKind.ForwardedMailUnusable, default) { Reason = NoticeReason.NoInvitation, Text = "Code: 1234" }),
        StringComparison.Ordinal);

    private static AccountNotice Dated(NoticeKind kind) =>
        new(kind, default) { Address = "gus@example.net", Title = "Yoga", When = new DateTimeOffset(2027, 1, 5, 9, 0, 0, TimeSpan.Zero) };

    private static string Write(AccountNotice notice)
    {
        var mail = new NoticeMail { Id = Guid.Empty, Subscriber = SubscriberId.Parse("ann"), Recipient = null, Profile = new(), Notices = [notice] };
        return NoticeText.Of(mail.Profile).Write(mail, pages: null).Text;
    }
}
