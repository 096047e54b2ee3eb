using System.Text;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Tests.Tidy;
using static OrleansPim.Tests.Gateway.Mail.Invitations.InvitationSamples;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Goal: a scheduling mail has the form that mail programs expect, whatever users type. Method: write it, and compare or parse the bytes.</summary>
public sealed class InvitationWriterTests
{
    private static readonly MailOptions Service = new() { From = "Example Cloud <calendar@example.org>", PagesUrl = new Uri("https://pim.example.org") };

    /// <summary>After an intended change, run it with PIM_REGENERATE=1.</summary>
    [Theory, InlineData("Invitation"), InlineData("Change"), InlineData("Cancellation")]
    public void Raw_mail_is_the_approved_one(string kind)
    {
        var path = $"tests/OrleansPim.Gateway.Tests/Gateway/Mail/Invitations/{kind}.approved.eml";
        var mail = kind switch { "Invitation" => Invitation, "Change" => Plan(Lunch, LunchWith("20270105", "20270106")), _ => Plan(Lunch, null) };

        var raw = Encoding.ASCII.GetString(Write(mail)).ReplaceLineEndings("\n");

        if (Environment.GetEnvironmentVariable("PIM_REGENERATE") == "1")
            File.WriteAllText(Path.Combine(Repository.Root, path), raw);
        Assert.Equal(Repository.Read(path), raw);
    }

    [Fact]
    public void Both_calendar_parts_carry_the_message_unchanged()
    {
        using var mail = Read(Invitation);

        Assert.All(mail.BodyParts.Cast<MimePart>().TakeLast(2), part =>
        {
            using var reader = new StreamReader(part.Content!.Open());
            Assert.Equal(Encoding.UTF8.GetString(Invitation.Body), reader.ReadToEnd());
        });
    }

    [Theory, InlineData("None", true, true), InlineData("Envelope", true, false), InlineData("EnvelopeAndFrom", false, false)]
    public void From_and_envelope_are_the_organizer_unless_a_setting_keeps_them_plain(string setting, bool hasFrom, bool hasEnvelope)
    {
        var options = WithMailbox;
        options.PlainSender = Enum.Parse<PlainSender>(setting);
        var writer = new InvitationWriter(Service, options, new());

        foreach (var invitation in (InvitationMail[])[Invitation, Plan(Lunch, LunchWith("20270105", "20270106")), Plan(Lunch, null)])
        {
            using var mail = writer.TryWrite(invitation)!;
            var organizer = ItipMessage.TryRead(invitation.Body)!.Organizer;
            Assert.Equal(WithMailbox.GetReplyAddress(Token), organizer);
            Assert.Equal(hasFrom ? organizer : "calendar@example.org", mail.From.Mailboxes.Single().Address);
            Assert.Equal(hasEnvelope ? organizer : "calendar@example.org", writer.FindEnvelopeSender(invitation).Address);
        }
    }

    [Theory, InlineData("None", true, true), InlineData("Envelope", true, false), InlineData("EnvelopeAndFrom", false, false)]
    public void Answer_has_its_return_token_in_the_senders_and_nowhere_else(string setting, bool hasFrom, bool hasEnvelope)
    {
        var (options, returns) = (WithMailbox, WithMailbox.GetReplyAddress(Token));
        options.PlainSender = Enum.Parse<PlainSender>(setting);
        var writer = new InvitationWriter(Service, options, new());
        var answer = Plan(Lunch, LunchWith("NEEDS-ACTION", "ACCEPTED"), "bob@example.net", "Bob") with { ReturnToken = Token };

        using var mail = writer.TryWrite(answer)!;

        Assert.Equal((hasFrom, hasEnvelope), (mail.From.Mailboxes.Single().Address == returns, writer.FindEnvelopeSender(answer).Address == returns));
        Assert.Equal("bob@example.net", mail.ReplyTo.Mailboxes.Single().Address);
        Assert.DoesNotContain(Token.Value, mail.TextBody + mail.HtmlBody, StringComparison.Ordinal);
    }

    [Fact]
    public void Text_of_a_user_adds_no_header_and_no_markup()
    {
        const string attack = @"<script>x</script>\nBcc: eve@example.net =?utf-8?q?=0D=0A?=";
        var typed = LunchWith("SUMMARY:Lunch\nLOCATION:Café Central", $"SUMMARY:{attack}\nLOCATION:{attack}\nDESCRIPTION:{attack}");
        using var plain = Read(Invitation);

        using var mail = Read(Plan(null, typed) with { Profile = new() { Name = "Bank\" <eve@example.net>,\r\nCc: \u202Eeve@example.net" } });

        Assert.Equal(plain.Headers.Select(header => header.Field), mail.Headers.Select(header => header.Field));
        Assert.Equal(WithMailbox.GetReplyAddress(Token), mail.From.Mailboxes.Single().Address);
        Assert.Equal(WithMailbox.GetReplyAddress(Token), mail.ReplyTo.Mailboxes.Single().Address);
        Assert.DoesNotContain($"{mail.Subject}{mail.From[0].Name}", letter => char.IsControl(letter) || letter == '\u202E');
        Assert.DoesNotContain("<script>", mail.HtmlBody, StringComparison.Ordinal);
        Assert.Contains("&lt;script&gt;", mail.HtmlBody, StringComparison.Ordinal);
        Assert.Contains("(ann@example.org) invites you", mail.TextBody, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("de", "Einladung: Lunch", "Wann: Dienstag, 5. Januar 2027, 12:00–13:00 (Europe/Berlin)")]
    [InlineData("es-MX", "Invitación: Lunch", "Cuándo: martes, 5 de enero de 2027, 12:00–13:00 (Europe/Berlin)")]
    [InlineData("fr", "Invitation: Lunch", "When: Tuesday, 5 January 2027, 12:00–13:00 (Europe/Berlin)")]
    public void Mail_is_in_the_language_of_the_sender(string language, string subject, string line)
    {
        using var mail = Read(Invitation with { Profile = new() { Language = language } });

        Assert.Equal(subject, mail.Subject);
        Assert.Contains(line, mail.TextBody, StringComparison.Ordinal);
    }

    [Fact]
    public void Cancellation_of_a_moved_event_says_that_it_takes_place()
    {
        var cancellation = Plan(Lunch, null);
        var text = Encoding.UTF8.GetString(cancellation.Body).Replace("END:VEVENT", "X-PIM-CHANGED:Uid\r\nEND:VEVENT", StringComparison.Ordinal);

        using var mail = Read(cancellation with { Body = Encoding.UTF8.GetBytes(text) });

        Assert.Equal("Still taking place: Lunch", mail.Subject);
        Assert.DoesNotContain("Changed:", mail.TextBody, StringComparison.Ordinal);
    }

    [Theory, InlineData("ACCEPTED", true), InlineData("NEEDS-ACTION", false)]
    public void Invitation_to_a_moved_event_says_that_it_takes_place(string answer, bool isKept)
    {
        var text = Encoding.UTF8.GetString(Invitation.Body).Replace("END:VEVENT", "X-PIM-CHANGED:Uid\r\nEND:VEVENT", StringComparison.Ordinal);

        using var mail = Read(Invitation with { Body = Encoding.UTF8.GetBytes(text.Replace("NEEDS-ACTION", answer, StringComparison.Ordinal)) });

        Assert.Equal("Still taking place: Lunch", mail.Subject);
        Assert.Equal(isKept, mail.TextBody!.Contains("Your answer is kept.", StringComparison.Ordinal));
        Assert.DoesNotContain("Changed:", mail.TextBody, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_language_has_every_text() =>
        Assert.All(InvitationWords.All, words => Assert.Equal(InvitationWords.All[0].Texts.Keys.Order(), words.Texts.Keys.Order()));

    [Theory]
    [InlineData("DTSTART;VALUE=DATE:20270105\nDTEND;VALUE=DATE:20270106", "Tuesday, 5 January 2027")]
    [InlineData("DTSTART;VALUE=DATE:20270105\nDTEND;VALUE=DATE:20270107", "Tuesday, 5 January 2027 – Wednesday, 6 January 2027")]
    [InlineData("DTSTART:20270105T230000Z\nDURATION:PT2H", "Tuesday, 5 January 2027, 23:00 – Wednesday, 6 January 2027, 01:00 (UTC)")]
    [InlineData("DTSTART:20270105T090000\nRRULE:FREQ=WEEKLY", "Tuesday, 5 January 2027, 09:00")]
    [InlineData("DTSTART:20270105T090000\nRDATE:20270107T090000", "Tuesday, 5 January 2027, 09:00, repeats")]
    public void Time_is_told_in_the_form_of_the_event(string lines, string expected)
    {
        using var mail = Read(Plan(null, LunchWith("DTSTART;TZID=Europe/Berlin:20270105T120000\nDTEND;TZID=Europe/Berlin:20270105T130000", lines)));

        Assert.Contains($"When: {expected}", mail.TextBody!.ReplaceLineEndings("\n").Split('\n'));
    }

    [Theory]
    [InlineData("FREQ=WEEKLY;UNTIL=20270126T225959Z", "every week, until Tuesday, 26 January 2027")]
    [InlineData("FREQ=WEEKLY;UNTIL=20270126T105959Z", "every week, until Monday, 25 January 2027")]
    [InlineData("FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,FR;COUNT=5", "every 2 weeks, on Tuesday, Friday, 5 times")]
    [InlineData("FREQ=MONTHLY;BYDAY=TU;BYSETPOS=1", "every month, on the first Tuesday")]
    [InlineData("FREQ=YEARLY;BYMONTH=1;BYMONTHDAY=5", "every year, in January, on day 5")]
    [InlineData("FREQ=HOURLY", "by a rule that your calendar shows")]
    public void Update_says_what_changed_and_gives_the_rule(string rule, string expected)
    {
        var series = LunchWith("SUMMARY:Lunch", "RRULE:FREQ=WEEKLY\nSUMMARY:Lunch");

        using var mail = Read(Plan(series, LunchWith("SUMMARY:Lunch", $"RRULE:{rule}\nURL:https://example.org/a\nSUMMARY:Lunch")));

        Assert.Superset(
            new HashSet<string> { "Changed: repetition, link or attachment", $"Repeats: {expected}", "Link: https://example.org/a" },
            mail.TextBody!.ReplaceLineEndings("\n").Split('\n').ToHashSet());
    }

    [Theory]
    [InlineData("DTSTART:20270105T030000Z", "Tuesday, 5 January 2027, 12:00 (Asia/Tokyo)")]
    [InlineData("DTSTART:20270105T230000Z\nRRULE:FREQ=WEEKLY;BYDAY=TU", "Tuesday, 5 January 2027, 23:00 (UTC)")]
    [InlineData("DTSTART;TZID=Europe/Berlin:20270105T120000", "Tuesday, 5 January 2027, 12:00 (Europe/Berlin)")]
    [InlineData("DTSTART;VALUE=DATE:20270105", "Tuesday, 5 January 2027")]
    public void Time_in_UTC_is_told_in_the_zone_of_the_sender(string lines, string expected)
    {
        var sent = Plan(null, LunchWith("DTSTART;TZID=Europe/Berlin:20270105T120000\nDTEND;TZID=Europe/Berlin:20270105T130000", lines));

        using var mail = Read(sent with { Profile = new() { TimeZone = "Asia/Tokyo" }, Recipient = "Bob@example.net" });

        Assert.Contains($"When: {expected}", mail.TextBody!.ReplaceLineEndings("\n").Split('\n'));
        Assert.Equal("Bob@example.net", mail.To.Mailboxes.Single().Address);
    }

    [Fact]
    public void Moved_occurrence_is_named_in_an_update_and_a_cancelled_one_does_not_cancel_the_series()
    {
        var series = LunchWith("SUMMARY:Lunch", "RRULE:FREQ=WEEKLY\nSUMMARY:Lunch");
        var master = series[series.IndexOf("BEGIN:VEVENT", StringComparison.Ordinal)..series.IndexOf("END:VCALENDAR", StringComparison.Ordinal)];
        var moved = master.Replace("RRULE:FREQ=WEEKLY", "RECURRENCE-ID;TZID=Europe/Berlin:20270112T120000", StringComparison.Ordinal)
            .Replace("20270105", "20270113", StringComparison.Ordinal);

        using var update = Read(Plan(series, series.Replace("END:VCALENDAR", $"{moved}END:VCALENDAR", StringComparison.Ordinal)));
        using var cancellation = Read(Plan(series, LunchWith("SUMMARY:Lunch", "RRULE:FREQ=WEEKLY\nEXDATE;TZID=Europe/Berlin:20270112T120000\nSUMMARY:Lunch")));

        Assert.Equal(("Updated invitation: Lunch", "Date cancelled: Lunch"), (update.Subject, cancellation.Subject));
        Assert.Contains("Exception: Wednesday, 13 January 2027, 12:00–13:00 (Europe/Berlin)", update.TextBody, StringComparison.Ordinal);
    }

    [Fact]
    public void Reply_goes_to_the_organizer_with_the_own_address_of_the_guest_and_no_link()
    {
        using var mail = Read(Plan(Lunch, LunchWith("NEEDS-ACTION", "DECLINED"), "bob@example.net", "Bob"));

        Assert.Equal(
            ("Declined: Lunch", "ann@example.org", "bob@example.net"),
            (mail.Subject, mail.To.Mailboxes.Single().Address, mail.ReplyTo.Mailboxes.Single().Address));
        Assert.Equal("REPLY", mail.BodyParts.Single(part => part.ContentType.IsMimeType("text", "calendar")).ContentType.Parameters["method"]);
        Assert.DoesNotContain("http", mail.TextBody, StringComparison.Ordinal);
    }

    private static byte[] Write(InvitationMail mail)
    {
        using var message = new InvitationWriter(Service, WithMailbox, new()).TryWrite(mail)!;
        using var stream = new MemoryStream();
        var format = FormatOptions.Default.Clone();
        format.NewLineFormat = NewLineFormat.Dos;
        message.WriteTo(format, stream);
        return stream.ToArray();
    }

    private static MimeMessage Read(InvitationMail mail) => MimeMessage.Load(new MemoryStream(Write(mail)));
}
