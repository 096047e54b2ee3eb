using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: a guest's change sends exactly the replies of RFC 6638 section 3.2.2. Method: tables of Bob's copy before and after.</summary>
public sealed class AttendeePlanTests
{
    private const string Open = $"{Weekly} {ToBob} {ToCat}", Accepted = $"{Weekly} {BobAccepts} {ToCat}";

    [Theory]
    [InlineData(Open, Accepted, "A", "-")]
    [InlineData(Accepted, Open, "N", "-")]
    [InlineData(null, Accepted, "A", "-")]
    [InlineData(Accepted, null, "D", "-")]
    [InlineData(Accepted, $"{Accepted} {WithoutThird}", "D", "20310331T190000")]
    [InlineData(Accepted, $"{Accepted} EXDATE:20310331T170000Z", "D", "20310331T190000")]
    [InlineData($"{Accepted} {WithoutThird}", Accepted, "A", "20310331T190000")]
    [InlineData(Accepted, $"{Accepted}|{Third} {BobDeclines}", "D", "20310331T190000")]
    [InlineData($"{Accepted}|{Third} {BobDeclines}", Accepted, "A", "20310331T190000")]
    [InlineData($"{Open}|{Third} {BobDeclines}", $"{Accepted}|{Third} {BobDeclines}", "AD", "- 20310331T190000")]
    [InlineData($"{ThirdMoved} {BobAccepts}", null, "D", "20310331T190000")]
    [InlineData(Accepted, $"{Start} ORGANIZER;SCHEDULE-FORCE-SEND=REPLY:mailto:ann@x.org {BobAccepts}", "A", "-")]
    public void Changed_answer_is_sent_to_the_organizer(string? before, string? after, string answers, string instances)
    {
        var plan = Plan(before, after, Bob);

        var reply = Render(plan, Ann, Bob);
        Assert.Equal(("Reply:ann", answers, instances), (Sent(plan), Answers(reply, Bob), Values(reply, "RECURRENCE-ID")));
        Assert.DoesNotContain("cat@", Text(reply), StringComparison.Ordinal);
        Assert.DoesNotContain("FORCE", Text(plan.Rewritten ?? []), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, Open)]
    [InlineData(Open, null)]
    [InlineData($"{Weekly} {BobDeclines}", null)]
    [InlineData($"{Accepted} STATUS:CANCELLED", null)]
    [InlineData($"{Open} STATUS:CANCELLED", $"{Accepted} STATUS:CANCELLED")]
    [InlineData($"{Accepted}|{Third} {BobAccepts} STATUS:CANCELLED", $"{Accepted} {WithoutThird}")]
    [InlineData(Accepted, $"{Accepted} TRANSP:TRANSPARENT LOCATION:Tidied X-A:1 {Alarm}")]
    [InlineData(Accepted, $"{Weekly} {BobAccepts} {CatAccepts}")]
    [InlineData(Accepted, $"{Accepted}|{Third} {BobAccepts} {Alarm}")]
    [InlineData(Accepted, $"{Later} SEQUENCE:1 {Organizer} {ToBob}")]
    [InlineData(null, $"{Weekly} {CatAccepts}")]
    [InlineData(null, $"{Start} ORGANIZER;SCHEDULE-STATUS=1.2:mailto:ann@x.org {BobAccepts}")]
    [InlineData(Open, $"{Start} ORGANIZER;SCHEDULE-AGENT=CLIENT:mailto:ann@x.org {BobAccepts}")]
    [InlineData($"{Start} ORGANIZER;SCHEDULE-AGENT=NONE:mailto:ann@x.org {BobAccepts}", null)]
    [InlineData($"DTSTART:20200101T100000Z {Organizer} {BobAccepts}", null)]
    public void Other_change_sends_nothing(string? before, string? after)
    {
        var plan = Plan(before, after, Bob);

        Assert.Equal((string.Empty, null, null), (Sent(plan), plan.Rewritten, plan.Violation));
    }

    [Fact]
    public void Deletion_can_be_silent() => Assert.Empty(SchedulePlanner.Plan(Change(Accepted, null, Bob) with { SendsReply = false }).Messages);

    [Theory]
    [InlineData("ORGANIZER:mailto:bob@x.org")]
    [InlineData("ORGANIZER:mailto:cat@x.org")]
    [InlineData("")]
    public void Guest_cannot_change_the_organizer(string organizer)
    {
        var plan = Plan(Open, $"{Start} {organizer} {BobAccepts} {ToCat}", Bob);

        Assert.Equal((ScheduleViolation.OrganizerChanged, string.Empty), (plan.Violation, Sent(plan)));
    }

    [Fact]
    public void Schedule_tag_keeps_the_other_answers_and_takes_the_own()
    {
        var plan = SchedulePlanner.Plan(Change($"{Weekly} {ToBob} {CatAccepts}", Accepted, Bob) with { KeepsOtherAnswers = true });

        Assert.Equal(Event($"{Weekly} {BobAccepts} {CatAccepts}"), plan.Rewritten);
        Assert.Equal("Reply:ann", Sent(plan));
    }

    [Fact]
    public void Invitation_from_the_inbox_becomes_an_answered_copy_without_alarms()
    {
        var message = Event($"{Open} {Alarm}", "REQUEST");

        var copy = ScheduleEdit.Answer(message, Bob, "tentative", null);

        Assert.Equal(("T", "N"), (Answers(copy, Bob), Answers(copy, Cat)));
        Assert.DoesNotContain("VALARM", Text(copy), StringComparison.Ordinal);
        Assert.Equal("Reply:ann", Sent(SchedulePlanner.Plan(new(null, copy, Bob, Now))));
    }

    [Theory]
    [InlineData("DECLINED", "20310331T190000", "AD")]
    [InlineData("DECLINED", "20310331T170000Z", "AD")]
    [InlineData("DECLINED", null, "D")]
    [InlineData("DECLINED", "20310330T190000", "A")]
    [InlineData("DECLINED", "soon", "A")]
    [InlineData("DECLINED\r\nX:1", null, "A")]
    public void Page_answers_for_the_series_or_a_real_instance(string answer, string? instance, string answers) =>
        Assert.Equal(answers, Answers(ScheduleEdit.Answer(Event(Accepted), Bob, answer, instance), Bob));

    [Theory]
    [InlineData("PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0", "1.2", null)]
    [InlineData("PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0", "5.1", "PARTSTAT=ACCEPTED;SCHEDULE-STATUS=5.1")]
    [InlineData("PARTSTAT=NEEDS-ACTION;SCHEDULE-STATUS=2.0", "1.2", "PARTSTAT=NEEDS-ACTION;SCHEDULE-STATUS=1.2")]
    [InlineData("SCHEDULE-STATUS=\"1.2\"", "1.2", null)]
    [InlineData("CN=B", "1.2\r\nX", null)]
    [InlineData("CN=a=\"b", "1.1", "CN=a=\"b;SCHEDULE-STATUS=1.1")]
    public void Status_is_set_on_a_guest_unless_a_reply_came_first(string before, string status, string? after) => Assert.Equal(
        after is null ? null : Event($"{Once} ATTENDEE;{after}:mailto:b@x.org {ToCat} {Mark}"),
        ScheduleEdit.SetStatus(Event($"{Once} ATTENDEE;{before}:mailto:b@x.org {ToCat}"), Ann, new Dictionary<string, string> { ["b@x.org"] = status }));

    [Fact]
    public void Status_of_a_reply_is_set_on_the_organizer() => Assert.Equal(
        Event($"{Start} ORGANIZER;SCHEDULE-STATUS=1.2:mailto:ann@x.org {ToBob} ATTENDEE:mailto:ann@x.org"),
        ScheduleEdit.SetStatus(Event($"{Start} {Organizer} {ToBob} ATTENDEE:mailto:ann@x.org"), Bob, new Dictionary<string, string> { [Ann.Address] = "1.2" }));
}
