using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: no answer for an instance is dropped without notice. Method: Bob, one of four guests, answers for more days than his share of 50.</summary>
public sealed class PartialReplyTests
{
    private const string Stamp = "DTSTAMP:20310401T000000Z", Maybe = "ATTENDEE;PARTSTAT=TENTATIVE:mailto:bob@x.org";

    /// <summary>The day of <see cref="Stamp"/>.</summary>
    private const int Today = 90;

    private static readonly byte[] Daily =
        Event($"DTSTART:20310101T100000Z RRULE:FREQ=DAILY {Organizer} {BobAccepts} {ToCat} ATTENDEE:mailto:dan@x.org ATTENDEE:mailto:eve@x.org");

    [Theory]
    [InlineData(50, "2.0")]
    [InlineData(51, "2.6")]
    public void Reply_beyond_the_guests_share_is_marked_as_partial(int days, string status)
    {
        var result = Receive(Daily, Reply($"{BobAccepts}|{Days(Today, days, BobDeclines)}"), Bob, Ann);

        Assert.Equal(($"A{new string('D', 50)}", status, days > 50), (Answers(result.Body, Bob), StatusOf(result.Body), result.IsPartial));
    }

    [Fact]
    public void Single_answer_beyond_the_share_is_marked_too()
    {
        var full = Applied(Daily, Reply(Days(Today, 50, BobDeclines)), Bob, Ann);

        var stored = Receive(full, Reply(Days(Today + 50, 1, BobDeclines)), Bob, Ann).Body ?? full;

        Assert.Equal("2.6", StatusOf(stored));
        Assert.Null(ScheduleEdit.SetStatus(stored, Ann, new Dictionary<string, string> { [Bob.Address] = "1.2" }));
    }

    [Fact]
    public void Guest_who_repeats_all_declined_days_can_still_change_answers()
    {
        var stored = Receive(Daily, Reply(Days(Today, 60, BobDeclines)), Bob, Ann).Body;

        stored = Receive(stored, Reply($"{Maybe}|{Days(Today, 1, BobAccepts)}|{Days(Today + 1, 59, BobDeclines)}"), Bob, Ann).Body;
        Assert.Equal(($"TA{new string('D', 49)}", "2.6"), (Answers(stored, Bob), StatusOf(stored)));

        Assert.Equal("2.0", StatusOf(Receive(stored, Reply($"{Maybe}|{Days(Today + 1, 49, BobDeclines)}"), Bob, Ann).Body));
    }

    [Theory]
    [InlineData(0, BobDeclines)]
    [InlineData(Today, BobAccepts)]
    public void Past_days_and_usual_answers_do_not_displace_a_new_answer(int first, string guest)
    {
        var stored = Receive(Daily, Reply($"{Days(first, 60, guest)}|{Days(200, 1, Maybe)}"), Bob, Ann).Body;

        Assert.Contains('T', Answers(stored, Bob));
        Assert.Null(StatusOf(stored));
    }

    [Fact]
    public void Answer_for_all_following_instances_is_marked_as_partial() =>
        Assert.Equal("2.6", StatusOf(Receive(Daily, Reply($"RECURRENCE-ID;RANGE=THISANDFUTURE:20310501T100000Z {BobDeclines}"), Bob, Ann).Body));

    private static string Days(int first, int count, string guest) =>
        string.Join('|', Enumerable.Range(first, count).Select(day => $"RECURRENCE-ID:{Now.AddDays(day):yyyyMMdd}T100000Z {guest}"));

    private static byte[] Reply(string parts) => Event(string.Join('|', parts.Split('|').Select(part => $"{Stamp} {part}")), "REPLY");

    private static string? StatusOf(byte[]? body) => ScheduledEvent.Read(body!, Ann).Master!.Find(Bob.Address)!.Status;
}
