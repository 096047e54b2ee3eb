using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: an override that only holds an answer follows the series. Method: Bob declines one instance, and Ann then edits only the master.</summary>
public sealed class ReplyOverrideTests
{
    private const string Series = $"{Weekly} LOCATION:Hall {BobAccepts} {CatAccepts}";

    private static readonly byte[] Declined = Applied(Event(Series), Event($"{Third} {BobDeclines}", "REPLY"), Bob, Ann);

    [Fact]
    public void Removed_guest_is_not_invited_to_the_instance_that_another_declined()
    {
        var plan = EditMaster(Declined, (edit, master) => edit.Remove(master.Lines.Single(line => line.Value == "mailto:cat@x.org")));

        Assert.Equal(("Cancel:cat", "AD"), (Sent(plan), Answers(plan.Rewritten, Bob)));
    }

    [Fact]
    public void New_guest_is_invited_to_the_instance_that_another_declined()
    {
        var plan = EditMaster(Declined, (edit, master) => edit.Add(master, "ATTENDEE:mailto:dan@x.org"));

        Assert.Equal(("Request:dan", 4), (Sent(plan), Agenda(Applied(null, Render(plan, User("dan")), Ann, User("dan")), User("dan")).Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void New_place_holds_for_the_instance_that_a_guest_declined(bool isAfterMerge)
    {
        var stored = isAfterMerge ? SchedulePlanner.Plan(new(Declined, Event(Series), Ann, Now) { KeepsOtherAnswers = true }).Rewritten! : Declined;

        var request = Render(EditMaster(stored, (edit, master) => edit.Set(master, "LOCATION", "Church")), Cat);

        Assert.Equal(("Church Church", "AD", "AA"), (Values(request, "LOCATION"), Answers(request, Bob), Answers(request, Cat)));
    }

    [Fact]
    public void Override_that_an_undo_has_kept_follows_the_series_too()
    {
        var restored = LaterReplies.CopyInto(Event(Series), Declined)!;

        Assert.Equal("Church Church", Values(EditMaster(restored, (edit, master) => edit.Set(master, "LOCATION", "Church")).Rewritten ?? restored, "LOCATION"));
    }

    [Theory]
    [InlineData("DTSTART", "20310317T193000", "N", "0331-1730-1800 Choir N")]
    [InlineData("DTEND", "20310317T210000", "NN", "0331-1700-1900 Choir N")]
    public void New_time_leaves_no_instance_at_the_old_one(string name, string time, string answers, string third)
    {
        var stored = EditMaster(Declined, (edit, master) => edit.Replace(master.Find(name)!, time)).Rewritten;

        Assert.Equal((answers, 4, third), (Answers(stored, Bob), Agenda(stored, Cat).Count, Agenda(stored, Cat)[2]));
    }

    [Theory]
    [InlineData("DESCRIPTION:Notes")]
    [InlineData("X-NOTE:1")]
    [InlineData("ATTENDEE:mailto:dan@x.org")]
    [InlineData(Alarm)]
    public void Instance_that_the_organizer_has_edited_is_left_alone(string lines)
    {
        var stored = Replace(Declined, "END:VEVENT\r\nEND:VCALENDAR", $"{lines} END:VEVENT END:VCALENDAR".Replace(" ", "\r\n", StringComparison.Ordinal));

        Assert.Null(EditMaster(stored, (edit, master) => edit.Set(master, "LOCATION", "Church")).Rewritten);
    }

    [Fact]
    public void Edit_of_the_instance_alone_is_not_undone()
    {
        var stored = Replace(Declined, "COUNT=4\r\nLOCATION:Hall", "COUNT=4\r\nLOCATION:Church");

        Assert.Null(SchedulePlanner.Plan(new(Replace(Declined, "Hall", "Church"), stored, Ann, Now)).Rewritten);
        Assert.Null(EditMaster(Declined, (edit, master) => edit.Set(master, "DTSTAMP", "20310102T000000Z")).Rewritten);
    }

    [Theory]
    [InlineData("COUNT=2", "Hall", 2)]
    [InlineData($"COUNT=4\r\n{WithoutThird}", "Hall", 3)]
    [InlineData("COUNT=2", "Church", 2)]
    [InlineData("COUNT=3", "Hall", 3)]
    public void Instance_that_the_series_loses_goes_although_a_guest_declined_it(string rule, string place, int instances)
    {
        var upload = Replace(Declined, "COUNT=4\r\nLOCATION:Hall", $"{rule}\r\nLOCATION:{place}");

        var plan = SchedulePlanner.Plan(new(Declined, upload, Ann, Now));

        Assert.Equal((instances, rule == "COUNT=3"), (Agenda(plan.Rewritten ?? upload, Cat).Count, Answers(plan.Rewritten ?? upload, Bob) == "AD"));
        Assert.EndsWith(":bob,cat", Sent(plan), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("undo")]
    [InlineData("put")]
    [InlineData("put under the schedule tag")]
    public void Override_that_stays_only_for_its_reply_follows_the_series(string removal)
    {
        var own = Applied(Event($"{Series}|{Third} DESCRIPTION:Notes {BobAccepts} {CatAccepts}"), Event($"{Third} {BobDeclines}", "REPLY"), Bob, Ann);
        var stored = removal == "undo"
            ? LaterReplies.CopyInto(Event(Series), own)!
            : SchedulePlanner.Plan(new(own, Event(Series), Ann, Now) { KeepsOtherAnswers = removal != "put" }).Rewritten!;

        var plan = EditMaster(stored, (edit, master) => edit.Remove(master.Lines.Single(line => line.Value == "mailto:cat@x.org")));

        Assert.Equal(("Cancel:cat", "AD"), (Sent(plan), Answers(plan.Rewritten ?? stored, Bob)));
    }

    [Fact]
    public void Upload_of_the_merged_event_is_stored_as_it_is()
    {
        var merged = SchedulePlanner.Plan(new(Declined, Replace(Event(Series), "Hall", "Church"), Ann, Now)).Rewritten;

        var again = SchedulePlanner.Plan(new(merged, [.. merged!], Ann, Now));

        Assert.Equal(("AD", null, string.Empty), (Answers(merged, Bob), again.Rewritten, Sent(again)));
    }

    [Fact]
    public void Declined_instance_goes_when_the_series_starts_after_it()
    {
        const string floating = $"DTSTART:20310317T190000 {Organizer}";
        var stored = Applied(
            Event($"{floating} RRULE:FREQ=DAILY {BobAccepts}"), Event($"RECURRENCE-ID:20310317T190000 {floating} {BobDeclines}", "REPLY"), Bob, Ann);

        var plan = EditMaster(stored, (edit, master) => edit.Set(master, "DTSTART", "20310324T190000"));

        Assert.Equal("20310324T190000", Values(plan.Rewritten, "DTSTART"));
    }

    [Fact]
    public void Series_that_becomes_a_single_event_keeps_the_answers_for_its_first_instance()
    {
        var stored = Applied(Event(Series), Event($"RECURRENCE-ID{Zone}:20310317T190000 {Once} {BobDeclines}", "REPLY"), Bob, Ann);

        var plan = EditMaster(stored, (edit, master) => edit.Remove(master.Find("RRULE")!));

        Assert.Equal(("D", "A"), (Answers(plan.Rewritten, Bob), Answers(plan.Rewritten, Cat)));
    }

    private static SchedulePlan EditMaster(byte[] stored, Action<BodyEdit, OrleansPim.Formats.Component> change)
    {
        var edit = new BodyEdit(stored);
        change(edit, PartsOf(stored)[0]);
        return SchedulePlanner.Plan(new(stored, edit.ToArray(), Ann, Now));
    }
}
