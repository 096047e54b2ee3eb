using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: a guest's upload is refused only if it lacks a message. Method: Ann moves or cancels the third instance, and Bob edits a copy.</summary>
public sealed class OutdatedCopyTests
{
    private const string Series = $"{Weekly} {ToBob}", Second = "DTSTAMP:20310102T000000Z";

    private static readonly byte[] First = Applied(null, Event($"{Series} DTSTAMP:20310101T000000Z", "REQUEST"), Ann, Bob);

    [Fact]
    public void Copy_that_lacks_a_cancellation_of_the_same_second_is_refused()
    {
        var stored = Applied(First, Event($"{Third} SEQUENCE:1 DTSTAMP:20310101T000000Z {ToBob}", "CANCEL"), Ann, Bob);

        var plan = SchedulePlanner.Plan(new(stored, ScheduleEdit.Answer(First, Bob, "ACCEPTED", null), Bob, Now));

        Assert.Equal(ScheduleViolation.OutdatedCopy, plan.Violation);
    }

    /// <summary>Of an invitation that came by mail, only the client learns the other guests' answers.</summary>
    [Theory, InlineData("X-PIM-RECEIVED:0/20310101T000000Z", "A"), InlineData("", "N")]
    public void Guests_upload_keeps_the_answers_of_others_that_the_service_has_delivered(string received, string answer)
    {
        var change = Meetings.Change($"{Once} {received} {ToBob} {CatAccepts}", $"{Once} {received} {BobAccepts} {ToCat}", Bob);

        var stored = SchedulePlanner.Plan(change).Rewritten ?? change.After;

        Assert.Equal(("A", answer), (Answers(stored, Bob), Answers(stored, Cat)));
    }

    [Theory]
    [InlineData("REQUEST", true)]
    [InlineData("REQUEST", false)]
    [InlineData("CANCEL", true)]
    [InlineData("CANCEL", false)]
    public void Guest_with_the_current_copy_may_remove_an_exception(string method, bool endsSeries)
    {
        var copy = Change(method);
        var edit = new BodyEdit(copy);
        edit.Remove(PartsOf(copy)[1]);
        var edited = endsSeries ? Replace(edit.ToArray(), "COUNT=4", "COUNT=2") : edit.ToArray();

        Assert.Null(SchedulePlanner.Plan(new(copy, edited, Bob, Now)).Violation);
    }

    [Theory]
    [InlineData("REQUEST")]
    [InlineData("CANCEL")]
    public void Copy_from_before_the_change_of_an_instance_is_refused(string method) => Assert.Equal(
        ScheduleViolation.OutdatedCopy, SchedulePlanner.Plan(new(Change(method), ScheduleEdit.Answer(First, Bob, "ACCEPTED", null), Bob, Now)).Violation);

    private static byte[] Change(string method) => Applied(
        First, Event(method == "CANCEL" ? $"{Third} SEQUENCE:1 {Second} {ToBob}" : $"{Series} {Second}|{ThirdMoved} SEQUENCE:1 {Second} {ToBob}", method),
        Ann, Bob);
}
