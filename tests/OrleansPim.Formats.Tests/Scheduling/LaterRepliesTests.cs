using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: an earlier version gets the newer replies for its own times, and nothing else. Method: Bob replies to the present version.</summary>
public sealed class LaterRepliesTests
{
    private const string Series = $"{Weekly} {ToBob} {ToCat}", Edited = $"{Series} DESCRIPTION:Wrong";
    private const string ThirdId = "RECURRENCE-ID:20310331T170000Z";

    [Theory]
    [InlineData(Series, Edited, BobAccepts, "A")]
    [InlineData(Series, Edited, $"{ThirdId} {BobDeclines}", "ND")]
    [InlineData(Series, Edited, $"{BobAccepts}|{ThirdId} {BobDeclines}", "AD")]
    [InlineData($"{Series}|{ThirdMoved} {ToBob}", Edited, BobAccepts, "AN")]
    [InlineData(Series, $"{Edited}|{ThirdMoved} {ToBob}", $"{BobAccepts}|{ThirdId} {BobDeclines}", "A")]
    [InlineData(Series, $"{Later} {End} {Organizer} RRULE:FREQ=WEEKLY;COUNT=4 {ToBob}", BobAccepts, null)]
    [InlineData(Series, $"{Once} {ToBob}", BobAccepts, null)]
    [InlineData($"{Weekly} {ToCat}", Edited, BobAccepts, null)]
    [InlineData($"{Start} {End} ORGANIZER:mailto:cat@x.org {ToBob}", $"{Once} {ToBob}", BobAccepts, null)]
    public void Reply_is_kept_for_the_times_that_stay(string earlier, string present, string reply, string? answers)
    {
        var result = LaterReplies.CopyInto(Event(earlier), Applied(Event(present), Event(reply, "REPLY"), Bob, Ann));

        Assert.Equal(answers, result is null ? null : Answers(result, Bob));
        Assert.DoesNotContain("Wrong", Text(result ?? []), StringComparison.Ordinal);
    }

    [Fact]
    public void Older_reply_does_not_replace_a_newer_one()
    {
        var older = Applied(Event(Edited), Event($"DTSTAMP:20310101T100000Z {BobAccepts}", "REPLY"), Bob, Ann);
        var newer = Applied(Event(Series), Event($"DTSTAMP:20310101T110000Z {BobDeclines}", "REPLY"), Bob, Ann);

        Assert.Null(LaterReplies.CopyInto(newer, older));
        Assert.Equal("D", Answers(LaterReplies.CopyInto(older, newer), Bob));
    }

    [Theory, InlineData($"{Start} {End}"), InlineData(Later)]
    public void Stale_upload_does_not_take_a_delivery_status_back(string start) => Assert.Contains(
        "SCHEDULE-STATUS=1.1:mailto:bob",
        Text(Plan($"{Once} ATTENDEE;SCHEDULE-STATUS=1.1:mailto:bob@x.org", $"{start} {Organizer} ATTENDEE;SCHEDULE-STATUS=1.0:mailto:bob@x.org").Rewritten),
        StringComparison.Ordinal);

    [Fact]
    public void Damaged_version_gets_nothing() => Assert.Null(LaterReplies.CopyInto([1], Applied(Event(Series), Event(BobAccepts, "REPLY"), Bob, Ann)));
}
