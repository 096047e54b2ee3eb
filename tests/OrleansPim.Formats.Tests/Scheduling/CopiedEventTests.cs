using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: a delivery status suppresses an invitation only for the UID that it was written for. Method: Ann stores copies as new items.</summary>
public sealed class CopiedEventTests
{
    private const string Series = $"{Weekly} {ToBob} {ToCat}";
    private const string Migrated = $"{Weekly} ATTENDEE;PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0:mailto:bob@x.org ATTENDEE;SCHEDULE-STATUS=1.2:mailto:cat@x.org";

    private static byte[] Delivered =>
        ScheduleEdit.SetStatus(Event(Series), Ann, new Dictionary<string, string> { [Bob.Address] = "1.2", [Cat.Address] = "1.1" })!;

    private static byte[] Answered => Applied(Delivered, Event($"DTSTAMP:20310101T000000Z {BobAccepts}", "REPLY"), Bob, Ann);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Second_part_of_a_split_series_invites_the_guests(bool isMigrated) =>
        AssertInvites(SeriesSplit.Find(isMigrated ? Event(Migrated) : Answered, DatabaseClock.Utc, new(2031, 3, 31, 19, 0, 0))!.WriteFollowing("v"));

    [Fact]
    public void Duplicate_invites_the_guests() => AssertInvites(Replace(Answered, "UID:u", "UID:v"));

    [Fact]
    public void Duplicate_invites_a_guest_whose_reply_came_before_any_status() =>
        AssertInvites(Replace(Applied(Event(Series), Event(BobAccepts, "REPLY"), Bob, Ann), "UID:u", "UID:v"));

    [Fact]
    public void Duplicate_invites_after_a_merge_under_the_schedule_tag() => AssertInvites(
        Replace(SchedulePlanner.Plan(new(Answered, Event(Series), Ann, Now) { KeepsOtherAnswers = true }).Rewritten!, "UID:u", "UID:v"));

    [Fact]
    public void Migrated_event_and_own_event_with_its_uid_send_nothing() => Assert.All([Event(Migrated), Answered], body =>
    {
        var plan = SchedulePlanner.Plan(new(null, body, Ann, Now));
        Assert.Equal((string.Empty, null), (Sent(plan), plan.Rewritten));
    });

    [Theory]
    [InlineData(BobAccepts, false, "")]
    [InlineData(BobDeclines, false, "")]
    [InlineData(BobAccepts, true, "Request:bob,cat")]
    [InlineData("ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@x.org", false, "Request:cat")]
    public void New_event_that_another_guest_has_answered_sends_only_if_forced(string guest, bool isForced, string sent) =>
        Assert.Equal(sent, Sent(SchedulePlanner.Plan(Change(null, $"{Once} {guest} {ToCat}") with { IsForced = isForced })));

    [Fact]
    public void Mark_is_never_sent() => Assert.DoesNotContain(
        "X-PIM", Text(Render(SchedulePlanner.Plan(new(Answered, Answered, Ann, Now) { IsForced = true }), Bob)), StringComparison.Ordinal);

    private static void AssertInvites(byte[] copy)
    {
        var plan = SchedulePlanner.Plan(new(null, copy, Ann, Now));

        Assert.Equal("Request:bob,cat", Sent(plan));
        Assert.Equal("N", Answers(plan.Rewritten, Bob));
        Assert.DoesNotMatch("SCHEDULE-STATUS|X-PIM", Text(plan.Rewritten));
    }
}
