using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: what a guest did to one instance stays while its time does. Method: Bob edits his copy between two of Ann's requests.</summary>
public sealed class GuestInstanceTests
{
    private const string Series = $"{Weekly} {ToBob}", Longer = $"{Once} RRULE:FREQ=WEEKLY;COUNT=5 {ToBob}";
    private const string Shifted = $"{Later} {Organizer} RRULE:FREQ=WEEKLY;COUNT=4 {ToBob}";

    [Theory]
    [InlineData(Alarm, Series, "AA")]
    [InlineData("TRANSP:TRANSPARENT", Series, "AA")]
    [InlineData("CLASS:PRIVATE", Series, "AA")]
    [InlineData(Alarm, Longer, "NN")]
    public void Own_settings_of_an_instance_survive_a_request(string own, string update, string answers)
    {
        var copy = Request(Event($"{Weekly} {BobAccepts}|{Third} {BobAccepts} {own}"), update);

        Assert.Equal((answers, "Hall Hall"), (Answers(copy, Bob), Values(copy, "LOCATION")));
        Assert.Contains(own.Replace(" ", "\r\n", StringComparison.Ordinal), Text(copy).Split("BEGIN:VEVENT")[2], StringComparison.Ordinal);
        Assert.DoesNotContain(own.Split(' ')[0], Text(copy).Split("BEGIN:VEVENT")[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Third, Shifted)]
    [InlineData(Third, $"{Series} {WithoutThird}")]
    [InlineData(ThirdMoved, Series)]
    public void Series_stays_private_when_its_private_instance_goes(string instance, string update) =>
        Assert.Equal("PRIVATE", Values(Request(Event($"{Series}|{instance} {ToBob} CLASS:PRIVATE"), update), "CLASS"));

    [Theory]
    [InlineData(Series, Series, 3)]
    [InlineData(Series, Longer, 4)]
    [InlineData(Series, $"{Series}|{Third} {BobDeclines}", 3)]
    [InlineData(Series, $"{Series}|{Third} {ToBob}", 3)]
    [InlineData($"{Series}|{ThirdMoved} {ToBob}", $"{Series}|{ThirdMoved} {BobDeclines}", 3)]
    [InlineData($"{Series}|{ThirdMoved} {ToBob}", Series, 4)]
    [InlineData(Series, $"{Series}|{ThirdMoved} {ToBob}", 4)]
    [InlineData(Series, $"{Start} DURATION:PT2H RRULE:FREQ=WEEKLY;COUNT=4 {Organizer} {ToBob}", 4)]
    [InlineData(Series, Shifted, 4)]
    public void Deleted_instance_returns_only_with_a_new_time(string invitation, string update, int instances)
    {
        var copy = Request(DeleteThird(Applied(null, Event(invitation, "REQUEST"), Ann, Bob)), update);

        Assert.Equal(instances, Agenda(copy, Bob).Count);
        Assert.Equal(instances, Agenda(Request(copy, $"DESCRIPTION:Again {update}"), Bob).Count);
    }

    [Theory]
    [InlineData(Series, 4)]
    [InlineData($"{Series}|{Third} {BobDeclines}", 3)]
    public void Exclusion_of_unknown_origin_stays_only_if_the_guest_has_declined(string update, int instances) =>
        Assert.Equal(instances, Agenda(Request(Event($"{Series} {WithoutThird}"), update), Bob).Count);

    [Fact]
    public void Instance_that_the_organizer_removed_can_return()
    {
        var excluded = Applied(null, Event($"{Series} {WithoutThird}", "REQUEST"), Ann, Bob);
        var cancelled = Applied(Applied(null, Event(Series, "REQUEST"), Ann, Bob), Event($"{Third} {ToBob}", "CANCEL"), Ann, Bob);

        Assert.All([excluded, DeleteThird(cancelled)], copy => Assert.Equal(4, Agenda(Request(copy, Series), Bob).Count));
    }

    [Fact]
    public void Instance_that_the_guest_deleted_from_a_cancelled_series_returns_with_it()
    {
        var cancelled = Applied(Applied(null, Event(Series, "REQUEST"), Ann, Bob), Event(Series, "CANCEL"), Ann, Bob);

        Assert.Equal(4, Agenda(Request(DeleteThird(cancelled), Series), Bob).Count);
    }

    [Fact]
    public void Answer_for_the_series_declines_the_instances_that_the_guest_has_deleted()
    {
        var copy = DeleteThird(Applied(null, Event($"{Series} EXDATE:20310324T180000Z", "REQUEST"), Ann, Bob));

        var reply = Render(SchedulePlanner.Plan(new(copy, ScheduleEdit.Answer(copy, Bob, "ACCEPTED", null), Bob, Now)), Ann, Bob);

        Assert.Equal(("AD", "- 20310331T190000"), (Answers(reply, Bob), Values(reply, "RECURRENCE-ID")));
    }

    [Theory]
    [InlineData(1, "AD")]
    [InlineData(2, "AN")]
    public void Repeated_decline_of_a_moved_instance_counts_unless_it_has_moved_again(int sequence, string answers)
    {
        var copy = DeleteThird(Applied(null, Event($"{Series}|{ThirdMoved} SEQUENCE:1 {ToBob}", "REQUEST"), Ann, Bob));

        var reply = Render(SchedulePlanner.Plan(new(copy, ScheduleEdit.Answer(copy, Bob, "ACCEPTED", null), Bob, Now)), Ann, Bob);

        Assert.Equal(answers, Answers(Applied(Event($"{Series}|{ThirdMoved} SEQUENCE:{sequence} {ToBob}"), reply, Bob, Ann), Bob));
        Assert.Equal("20310317T190000 -", Values(reply, "DTSTART"));
    }

    [Theory]
    [InlineData(0, "D")]
    [InlineData(1, "A")]
    public void Guest_who_changed_the_time_of_the_own_copy_can_still_answer(int sequence, string answer)
    {
        var copy = Replace(Applied(null, Event(Series, "REQUEST"), Ann, Bob), End, $"DTEND{Zone}:20310317T193000\r\nSEQUENCE:1");
        var stored = Event($"{Weekly} SEQUENCE:{sequence} {BobAccepts}");

        var reply = Render(SchedulePlanner.Plan(new(copy, ScheduleEdit.Answer(copy, Bob, "DECLINED", null), Bob, Now)), Ann, Bob);

        Assert.Equal(answer, Answers(Receive(stored, reply, Bob, Ann).Body ?? stored, Bob));
    }

    private static byte[] DeleteThird(byte[] copy) => SeriesInstances.Delete(copy, DatabaseClock.Utc, new(2031, 3, 31, 19, 0, 0))!;

    private static byte[] Request(byte[] copy, string update) => Applied(copy, Event($"LOCATION:Hall SEQUENCE:1 {update}", "REQUEST"), Ann, Bob);
}
