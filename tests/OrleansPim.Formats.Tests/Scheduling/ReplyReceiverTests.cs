using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: a reply changes the sender's own answer, for the time that it was given for. Method: Bob's replies in the shapes of mail programs.</summary>
public sealed class ReplyReceiverTests
{
    private const string Series = $"{Weekly} SEQUENCE:2 {ToBob} {ToCat}";
    private const string Windows = ";TZID=W.~Europe~Standard~Time";

    [Theory]
    [InlineData($"SEQUENCE:2 {BobDeclines}", "D")]
    [InlineData("ATTENDEE;PARTSTAT=declined:MAILTO:Bob@X.org", "D")]
    [InlineData("ORGANIZER:mailto:r+token@pim.example ATTENDEE;PARTSTAT=DECLINED:mailto:alias@y.org", "D")]
    [InlineData($"{CatAccepts} {BobDeclines}", "D")]
    [InlineData($"SEQUENCE:1 DTSTART:20310317T180000Z DTEND:20310317T190000Z {BobDeclines}", "D")]
    [InlineData($"SEQUENCE:1 DTSTART{Windows}:20310317T190000 RRULE:FREQ=WEEKLY;COUNT=4;INTERVAL=1;BYDAY=MO;WKST=SU {BobDeclines}", "D")]
    [InlineData($"SEQUENCE:2 RECURRENCE-ID{Windows}:20310331T190000 {BobDeclines}", "ND")]
    [InlineData($"RECURRENCE-ID;TZID=\"(UTC+01:00)~Amsterdam\":20310331T190000 {BobDeclines}", "ND")]
    [InlineData($"RECURRENCE-ID;TZID=UTC:20310331T170000 {BobDeclines}", "ND")]
    [InlineData($"RECURRENCE-ID;TZID=Eastern~Standard~Time:20310331T130000 {BobDeclines}", "ND")]
    [InlineData($"RECURRENCE-ID:20310331T170000Z DTSTART:20310331T170000Z {BobDeclines}", "ND")]
    [InlineData($"{BobAccepts}|RECURRENCE-ID:20310331T170000Z {BobDeclines}", "AD")]
    public void Reply_sets_the_senders_answer(string reply, string answers)
    {
        var stored = Applied(Event(Series), Event(reply, "REPLY"), Bob, Ann);

        Assert.Equal((answers, new string('N', answers.Length)), (Answers(stored, Bob), Answers(stored, Cat)));
        Assert.Contains("ATTENDEE;PARTSTAT=DECLINED;SCHEDULE-STATUS=2.0:mailto:bob@x.org", Text(stored), StringComparison.Ordinal);
        Assert.Equal(answers.Length == 1 ? "-" : "- 20310331T190000", Values(stored, "RECURRENCE-ID"));
        Assert.True(Receive(Event(Series), Event(reply, "REPLY"), Bob, Ann).ChangesOnlyAnswers);
    }

    [Theory]
    [InlineData("RECURRENCE-ID;VALUE=DATE:20310331")]
    [InlineData($"RECURRENCE-ID{Windows}:20310331T000000")]
    [InlineData("RECURRENCE-ID:20310330T220000Z")]
    public void Reply_finds_a_whole_day(string instance) => Assert.Equal("- 20310331", Values(
        Applied(Event($"DTSTART;VALUE=DATE:20310317 RRULE:FREQ=WEEKLY {Organizer} {ToBob}"), Event($"{instance} {BobAccepts}", "REPLY"), Bob, Ann),
        "RECURRENCE-ID"));

    [Theory]
    [InlineData(null, BobAccepts, "UnknownEvent")]
    [InlineData($"{Weekly} {ToCat}", BobAccepts, "NotAuthorized")]
    [InlineData($"{Weekly} {ToCat}", CatAccepts, "NotAuthorized")]
    [InlineData($"{Start} ORGANIZER:mailto:cat@x.org {ToBob}", $"{Organizer} {BobAccepts}", "NotAuthorized")]
    [InlineData(Series, $"{CatAccepts} ATTENDEE;PARTSTAT=ACCEPTED:mailto:dan@x.org", "NotAuthorized")]
    [InlineData($"{Series}|{Third} {ToCat}", $"{Third} {BobAccepts}", "NotAuthorized")]
    [InlineData($"{Weekly} {ToCat}|{Third} {ToBob}", $"RECURRENCE-ID:20310324T180000Z {BobAccepts}", "NotAuthorized")]
    [InlineData($"{Weekly} {ToCat}|{Third} {ToBob}", BobAccepts, "Applied")]
    [InlineData($"{Once} {ToBob}", $"RECURRENCE-ID:20310317T180000Z {BobAccepts}", "Applied")]
    [InlineData(Series, ToBob, "Invalid")]
    [InlineData(Series, "ATTENDEE;PARTSTAT=\"A:B\":mailto:bob@x.org", "Invalid")]
    [InlineData(Series, Start, "Invalid")]
    [InlineData(Series, $"RECURRENCE-ID:soon {BobAccepts}", "Invalid")]
    [InlineData(Series, $"RECURRENCE-ID:20310331T180000Z {BobAccepts}", "UnknownEvent")]
    [InlineData(Series, $"RECURRENCE-ID:20310414T170000Z {BobAccepts}", "UnknownEvent")]
    [InlineData($"{Series} {WithoutThird}", $"{Third} {BobAccepts}", "UnknownEvent")]
    [InlineData($"{Series} STATUS:CANCELLED", BobAccepts, "Outdated")]
    [InlineData(Series, $"SEQUENCE:1 {BobAccepts}", "Outdated")]
    [InlineData(Series, $"SEQUENCE:1 {Later} {BobAccepts}", "Outdated")]
    [InlineData(Series, $"SEQUENCE:1 {Start} DURATION:PT2H {BobAccepts}", "Outdated")]
    [InlineData(Series, $"SEQUENCE:1 {Start} RRULE:FREQ=DAILY;COUNT=4 {BobAccepts}", "Outdated")]
    [InlineData(Series, $"{Later} {BobAccepts}", "Outdated")]
    public void Reply_needs_a_guest_an_instance_and_the_current_time(string? existing, string reply, string outcome) =>
        Assert.Equal(outcome, $"{Receive(existing is null ? null : Event(existing), Event(reply, "REPLY"), Bob, Ann).Outcome}");

    [Theory]
    [InlineData("", "09", "A")]
    [InlineData("", "10", "D")]
    [InlineData("", "11", "D")]
    [InlineData("RECURRENCE-ID:20310331T170000Z", "09", "AA")]
    [InlineData("RECURRENCE-ID:20310331T170000Z", "11", "AD")]
    public void Older_reply_does_not_overwrite_a_newer_one(string instance, string hour, string answers)
    {
        var stored = Applied(Event($"{Weekly} {BobAccepts}"), Event($"{instance} DTSTAMP:20310101T100000Z {BobAccepts}", "REPLY"), Bob, Ann);

        var result = Receive(stored, Event($"{instance} DTSTAMP:20310101T{hour}0000Z {BobDeclines}", "REPLY"), Bob, Ann);

        Assert.Equal(answers, Answers(result.Body ?? stored, Bob));
    }

    [Theory]
    [InlineData($"{Third} {ToBob} {CatAccepts}", "AA")]
    [InlineData($"{Third} {BobDeclines}", "AD")]
    [InlineData($"{Third} {BobAccepts}", "AA")]
    [InlineData($"{ThirdMoved} {ToBob}", "AN")]
    public void Answer_for_the_series_reaches_the_overrides_that_follow_it(string instance, string answers) =>
        Assert.Equal(answers, Answers(Applied(Event($"{Series}|{instance}"), Event(BobAccepts, "REPLY"), Bob, Ann), Bob));

    [Fact]
    public void Replies_add_a_limited_number_of_overrides()
    {
        var days = Enumerable.Range(1, 300).Select(day => $"RECURRENCE-ID:{Now.AddDays(day):yyyyMMdd}T100000Z {BobDeclines}").ToList();

        var full = Receive(Event($"DTSTART:20310101T100000Z RRULE:FREQ=DAILY {Organizer} {ToBob}"), Event(string.Join('|', days), "REPLY"), Bob, Ann).Body;

        Assert.Equal(1 + AddedOverrides.MaximumOverrides, PartsOf(full).Count);
        Assert.Equal(IncomingOutcome.Invalid, Receive(full, Event(days[^1], "REPLY"), Bob, Ann).Outcome);
    }

    [Fact]
    public void Answer_page_replies_for_everything_that_the_guest_is_invited_to()
    {
        var stored = Replace(Event($"{Series}|{ThirdMoved} {ToBob}"), Organizer, "ORGANIZER:/dav/principals/ann/");

        Assert.Equal("TT", Answers(Applied(stored, ScheduleEdit.ReplyOf(stored, Bob.Address, "TENTATIVE", Now), Bob, Ann), Bob));
        Assert.Equal(IncomingOutcome.NotAuthorized, Receive(stored, ScheduleEdit.ReplyOf(stored, "dan@x.org", "ACCEPTED", Now), User("dan"), Ann).Outcome);
        Assert.Equal(IncomingOutcome.Invalid, Receive(stored, ScheduleEdit.ReplyOf(stored, Bob.Address, "PERHAPS", Now), Bob, Ann).Outcome);
    }
}
