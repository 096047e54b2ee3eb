using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Scheduling;

namespace OrleansPim.Tests.Gateway.Mail.Invitations;

/// <summary>Ann's lunch, and the mails that the real planner makes of its changes.</summary>
internal static class InvitationSamples
{
    public const string Lunch = """
        BEGIN:VCALENDAR
        VERSION:2.0
        PRODID:-//Example//Phone//EN
        BEGIN:VTIMEZONE
        TZID:Europe/Berlin
        BEGIN:STANDARD
        DTSTART:19700101T000000
        TZOFFSETFROM:+0100
        TZOFFSETTO:+0100
        END:STANDARD
        END:VTIMEZONE
        BEGIN:VEVENT
        UID:lunch
        DTSTAMP:20270101T080000Z
        DTSTART;TZID=Europe/Berlin:20270105T120000
        DTEND;TZID=Europe/Berlin:20270105T130000
        SUMMARY:Lunch
        LOCATION:Café Central
        ORGANIZER:mailto:ann@example.org
        ATTENDEE;CN=Bob;PARTSTAT=NEEDS-ACTION:mailto:bob@example.net
        END:VEVENT
        END:VCALENDAR

        """;

    public static GuestToken Token { get; } = GuestToken.Create(SubscriberId.Parse("ann"), [1, 2, 3], "lunch", "bob@example.net");

    public static SchedulingOptions WithMailbox => new() { ReplyAddress = "replies@example.org", ReplyServer = "imaps://127.0.0.1" };

    public static InvitationMail Invitation => Plan(null, Lunch);

    public static InvitationMail Plan(string? before, string? after, string sender = "ann@example.org", string name = "Ann Example")
    {
        var (own, now) = (new CalendarUser(sender, name, "ann"), new DateTimeOffset(2027, 1, 1, 8, 0, 0, TimeSpan.Zero));
        var sent = before is null ? null : ScheduleEdit.SetStatus(BytesOf(before)!, own, new Dictionary<string, string> { ["bob@example.net"] = "1.1" });
        var message = SchedulePlanner.Plan(new ScheduleChange(sent ?? BytesOf(before), BytesOf(after), own, now)).Messages.Single();
        var (recipient, token) = (message.Recipients.Single(), message.Method == ItipMethod.Reply ? null : Token);
        return new InvitationMail
        {
            Id = new Guid("00112233-4455-6677-8899-aabbccddeeff"),
            Time = now,
            Recipient = recipient,
            Sender = sender,
            Profile = new SubscriberProfile { Name = name },
            Body = ItipWriter.Render(message, recipient, own, now, token is null ? null : WithMailbox.GetReplyAddress(token)),
            IsUpdate = ItipWriter.IsUpdateFor(message, recipient),
            Token = token,
        };
    }

    public static string LunchWith(string old, string replacement) => Lunch.Replace(old, replacement, StringComparison.Ordinal);

    private static byte[]? BytesOf(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n"));
}
