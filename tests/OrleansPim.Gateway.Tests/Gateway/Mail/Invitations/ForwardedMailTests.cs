using System.Text;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Outbound.Notices;
using OrleansPim.Outbound.Scheduling;
using static OrleansPim.Tests.Gateway.Mail.ForwardedSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: the address and the invitation are found however a mail was forwarded. Method: raw mails in the shapes of programs.</summary>
public sealed class ForwardedMailTests
{
    private const string Token = "0123456789abcdef0123456789abcdef", Secret = $"replies+{Token}@example.org", Ben = "ben@example.org";

    private static readonly string Calendar = Invitation(Ben);
    private static readonly byte[] Original = ForwardedSamples.Mail(Organizer, Ben, Gmail(Calendar)), Ics = Encoding.UTF8.GetBytes(Calendar);

    private static readonly Dictionary<string, string> Shapes = new()
    {
        ["Google"] = Gmail(Calendar),
        ["Exchange"] = Exchange(Calendar),
        ["only the calendar"] = $"Content-Type: text/calendar\n\n{Calendar}",
        ["file"] = With(File("application/octet-stream; name=Invite.ICS", Ics)),
        ["file with a BOM and the wrong charset"] = With(File("text/calendar; charset=iso-8859-1", [0xEF, 0xBB, 0xBF, .. Ics])),
        ["file in Latin-1"] = With(File("text/calendar; charset=iso-8859-1", Encoding.Latin1.GetBytes(Calendar))),
        ["file in UTF-16"] = With(File("text/calendar", [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(Calendar)])),
        ["fold within a character"] = With(File("text/calendar", [.. Ics.SelectMany(unit => unit == 0xC3 ? [unit, 13, 10, 32] : new[] { unit })])),
        ["attached mail"] = With(Attached(Original)),
        ["attached twice"] = With(Attached(ForwardedSamples.Mail(Ben, Ben, With(Attached(Original))))),
        ["encoded mail"] = With(File("message/rfc822", Original)),
        ["mail as a file"] = With(File("application/octet-stream; name=invitation.eml", Original)),
        ["winmail.dat"] = With(File("application/ms-tnef; name=winmail.dat", Winmail("invite.ics", Ics))),
        ["mail in a winmail.dat"] = With(File("application/ms-tnef", Winmail("invite.eml", Original))),
        ["winmail.dat within another"] = With(File("application/ms-tnef", Winmail("winmail.dat", Winmail("invite.ics", Ics)))),
        ["signed"] = Multipart("signed", Exchange(Calendar), File("application/pkcs7-signature", [1, 2, 3])),
    };

    public static TheoryData<string> ShapeNames => [.. Shapes.Keys];

    [Theory, MemberData(nameof(ShapeNames))]
    public void Invitation_is_found_once(string shape)
    {
        var mail = Read(Shapes[shape]);

        Assert.Equal(Unfold(Ics), Unfold(Assert.Single(mail.Calendars)));
        Assert.Equal((Ben, "Fwd: Evening", false), (mail.From, mail.Subject, mail.IsIncomplete));
    }

    [Theory]
    [InlineData($"Delivered-To: {Secret}", 1)]
    [InlineData($"Resent-To: Calendar <{Secret}>", 1)]
    [InlineData($"X-Forwarded-To: {Secret}", 1)]
    [InlineData($"Received: from a.example by b.example\n\tfor <{Secret}>; Mon, 6 Mar 2090 09:00:00 +0000", 1)]
    [InlineData("Cc: REPLIES+0123456789ABCDEF0123456789ABCDEF@EXAMPLE.ORG", 1)]
    [InlineData($"Reply-To: {Secret}", 0)]
    [InlineData($"Delivered-To: replies+{Token}0123456789abcdef@example.org", 0)]
    public void Address_of_a_redirected_mail_is_found_among_its_recipients(string header, int found) => Assert.Equal(
        Enumerable.Repeat(Token, found),
        ForwardedMailHandler.FindTokens(MailboxMail.Of(ForwardedSamples.Mail(Organizer, Ben, Gmail(Calendar), header))).Select(token => token.Value));

    [Fact]
    public void Invitation_before_a_long_attachment_is_complete_and_one_behind_it_is_reported()
    {
        var agenda = File("application/pdf", new byte[MailboxMail.CutLength]);

        var (before, behind) = (Cut(Multipart("mixed", Exchange(Calendar), agenda)), Cut(Multipart("mixed", agenda, Exchange(Calendar))));

        Assert.Equal((1, false, 0, true), (before.Calendars.Count, before.IsIncomplete, behind.Calendars.Count, behind.IsIncomplete));

        static ForwardedMail Cut(string body) => ForwardedMailHandler.Read(MailboxMail.Of(ForwardedSamples.Mail(Ben, Secret, body), isComplete: false))!;
    }

    [Fact]
    public void Too_many_files_and_too_deep_mails_are_reported()
    {
        var files = Enumerable.Range(0, ForwardedMail.MaximumEvents + 1).Select(number => Exchange(Invitation(Ben, uid: $"{number}")));
        var deep = Enumerable.Range(0, 6).Aggregate(Gmail(Calendar), (body, _) => With(Attached(ForwardedSamples.Mail(Ben, Ben, body))));

        Assert.True(Read(Multipart("mixed", [.. files])) is { Calendars.Count: ForwardedMail.MaximumEvents, IsIncomplete: true });
        Assert.True(Read(deep) is { Calendars.Count: 0, IsIncomplete: true });
    }

    [Fact]
    public void Damaged_winmail_file_throws_nothing()
    {
        var (whole, random) = (Winmail("invite.ics", [1, 2, 3]), new Random(87));
        for (var length = 0; length < whole.Length; length++)
        {
            var flipped = whole.ToArray();
            flipped[length] ^= (byte)random.Next(1, 256);
            Assert.All([whole[..length], flipped], damaged => Assert.Equal("See below.", Read(With(File("application/ms-tnef", damaged))).Text.Trim()));
        }
    }

    [Theory, InlineData(200_000_000, 1), InlineData(1, 40_000)]
    public void Winmail_file_takes_memory_in_proportion_to_its_length(int statedLength, int files)
    {
        // The attributes of the one attachment follow 40 bytes of headers, and its length is before its byte and the checksum.
        var one = Winmail("a", [1]);
        BitConverter.GetBytes(statedLength).CopyTo(one, one.Length - 7);
        byte[] packed = [.. one[..40], .. Enumerable.Repeat(one[40..], files).SelectMany(attributes => attributes)];
        var mail = MailboxMail.Of(ForwardedSamples.Mail(Ben, Secret, File("application/ms-tnef", packed)));
        var before = GC.GetAllocatedBytesForCurrentThread();

        ForwardedMailHandler.Read(mail);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 5_000_000 + (8L * mail.Raw.Length));
    }

    [Fact]
    public void Code_pages_of_mail_admit_no_XML_whose_cost_cannot_be_counted()
    {
        Read(Exchange(Calendar));
        byte[] body = [.. "<?xml version='1.0' encoding='ibm037'?>"u8, .. CodePagesEncodingProvider.Instance.GetEncoding("ibm037")!.GetBytes("<a><b/></a>")];

        Assert.Throws<HttpRefusal>(() => XmlRequestReader.Read(body));
    }

    [Fact]
    public void Notice_that_a_rule_sends_back_is_dropped_and_another_automatic_mail_is_read()
    {
        var notice = ForwardedSamples.Mail("calendar@example.org", Ben, Text("A mail could not be used."), $"{NoticeSender.Header}: 1");
        var code = ForwardedSamples.Mail("noreply@mail.example", Secret, Text("Confirmation code: 304298959"), "Auto-Submitted: auto-generated");

        Assert.Null(ForwardedMailHandler.Read(MailboxMail.Of(notice)));
        Assert.Null(ForwardedMailHandler.Read(MailboxMail.Of(ForwardedSamples.Mail(Ben, Secret, With(Attached(notice))))));
        Assert.Contains("304298959", ForwardedMailHandler.Read(MailboxMail.Of(code))!.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("windows-1252", "€"), InlineData("windows-1251", "Ђ")]
    public void Code_page_of_a_file_is_used(string charset, string text) =>
        Assert.Equal($"a{text}a", Unfold(Read(File($"text/calendar; charset={charset}", [0x61, 0x80, 0x61])).Calendars[0]));

    [Theory]
    [InlineData("", "80"), InlineData("; charset=unknown", "80"), InlineData("; charset=utf-8", "FC"), InlineData("; charset=us-ascii", "C3BC")]
    [InlineData("; charset=iso-8859-1", "80"), InlineData("; charset=iso-8859-1", "C3BC"), InlineData("; charset=windows-1252", "C30D0A20BC")]
    public void File_in_another_encoding_is_passed_on_as_unreadable(string label, string letter) =>
        Assert.Empty(Assert.Single(Read(File($"text/calendar{label}", Convert.FromHexString($"61{letter}61"))).Calendars));

    [Fact]
    public void Link_behind_a_button_is_shown() => Assert.Equal(
        "Confirm\nhttps://mail.example/confirm?a=1&b=2",
        Read("Content-Type: text/html\n\n<a href='https://mail.example/confirm?a=1&amp;b=2'>Confirm</a>").Text);

    private static string With(string part) => Multipart("mixed", Text("See below."), part);

    private static ForwardedMail Read(string body) => ForwardedMailHandler.Read(MailboxMail.Of(ForwardedSamples.Mail(Ben, Secret, body)))!;

    private static string Unfold(byte[] file) =>
        Encoding.UTF8.GetString(file).ReplaceLineEndings("\n").Replace("\n ", string.Empty, StringComparison.Ordinal).Trim();
}
