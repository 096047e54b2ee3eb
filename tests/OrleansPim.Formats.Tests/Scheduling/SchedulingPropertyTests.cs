using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>Goal: copies converge, and no input throws. Method: seeded histories (<see cref="SchedulingTrial"/>) and seeded mutations of lines.</summary>
[Trait("Category", "Background")]
public sealed class SchedulingPropertyTests
{
    private const string Stored = $"{Weekly} SEQUENCE:1 EXDATE:20310324T180000Z {BobAccepts} {ToCat} {Alarm}|{ThirdMoved} {ToBob}";

    private static readonly string[] Lines =
    [
        "DTSTART:99991231T235959Z", $"DTSTART{Zone}:00010101T000000", $"DTSTART{Zone}:99991231T230000", "DTSTART;VALUE=DATE:99991231", "DTSTART:20310317",
        "DTEND:00010101T000000Z", "DURATION:P9999999D", "DURATION:-P9999999D", "RECURRENCE-ID:00010101T000000Z", "RECURRENCE-ID:99991231T235959Z",
        "RECURRENCE-ID:20310407", "RECURRENCE-ID;RANGE=THISANDFUTURE:20310331T170000Z", "EXDATE:99991231,00010101,,20310407T190000", "RRULE:",
        "RRULE:FREQ=SECONDLY;COUNT=999999999999", "RRULE:FREQ=DAILY;UNTIL=00010101", "RRULE:RSCALE=HEBREW;FREQ=YEARLY", "EXRULE:FREQ=DAILY", "EXRULE:x",
        "RDATE;VALUE=PERIOD:20310501T100000Z/PT1H", "SEQUENCE:2147483647", "SEQUENCE:-1", "STATUS:CANCELLED", "DTSTAMP:x", "X-PIM-RECEIVED:9/", "ORGANIZER:",
        "ORGANIZER:/dav/principals/ann/", "ATTENDEE;CN=a=\"b;PARTSTAT:mailto:bob@x.org", "ATTENDEE;SCHEDULE-STATUS=a\"b;CN=^n:mailto:cat@x.org",
        $"ATTENDEE{string.Concat(Enumerable.Repeat(";A=1", 64))}:mailto:bob@x.org", "g.ATTENDEE;SCHEDULE-FORCE-SEND=REQUEST:%0A", BobDeclines, string.Empty,
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Copies_converge_and_repeated_messages_change_nothing(bool delays) => Converge(0, 10, delays);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public void Copies_converge_for_many_seeds(bool delays) => Converge(10, 500, delays);

    [Fact]
    public void Copies_converge_when_guests_delete_instances() => Converge(0, 5, delays: false, deletes: true);

    [Fact]
    [Trait("Category", "Slow")]
    public void Copies_converge_with_deletions_for_many_seeds() => Converge(5, 300, delays: false, deletes: true);

    [Fact]
    public void Mutated_input_gets_a_result_that_parses() => Mutate(0, 100);

    [Fact]
    [Trait("Category", "Slow")]
    public void Mutated_input_gets_a_result_for_many_seeds() => Mutate(100, 3_000);

    private static void Converge(int first, int count, bool delays, bool deletes = false)
    {
        var applied = Enumerable.Range(first, count).Sum(seed => new SchedulingTrial(seed, delays) { Deletes = deletes }.Run(steps: 25));

        Assert.True(applied > 10 * count);
    }

    private static void Mutate(int first, int count)
    {
        var applied = 0;
        foreach (var seed in Enumerable.Range(first, count))
        {
            var failure = Record.Exception(() => applied += Exercise(new Random(seed)));
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }

        Assert.True(applied > count / 2);
    }

    /// <returns>The number of applied messages.</returns>
    private static int Exercise(Random random)
    {
        var (before, after) = (Mutated(Event(Stored), random), Mutated(Event(Stored), random));
        var (own, other) = random.Next(2) == 0 ? (Ann, Bob) : (Bob, Ann);
        var change = new ScheduleChange(random.Next(8) == 0 ? null : before, random.Next(8) == 0 ? null : after, own, Now);
        var plan = SchedulePlanner.Plan(change with { KeepsOtherAnswers = random.Next(2) == 0, IsForced = random.Next(4) == 0 });
        var messages = plan.Messages.Select(message => ItipWriter.Render(message, message.Recipients[0], own, Now, null)).ToList();
        messages.AddRange([Event(Stored, "REQUEST"), Event($"{Third} {ToBob}", "CANCEL"), Event($"{Later} {Organizer} {ToBob}", "ADD")]);
        messages.AddRange([Event($"RECURRENCE-ID:20310407T170000Z {BobDeclines}", "REPLY"), ScheduleEdit.ReplyOf(after, Bob.Address, "DECLINED", Now)]);
        var bodies = messages.Select(message => Mutated(message, random))
            .Select(message => (Message: message, Read: ItipMessage.TryRead(message), Copy: ScheduleEdit.Answer(message, Bob, "ACCEPTED", null)))
            .Select(one => ItipReceiver.Apply(before, one.Message, own.Address, other, random.Next(8) == 0).Body).OfType<byte[]>().ToList();
        var answered = ScheduleEdit.Answer(after, Bob, "TENTATIVE", "20310407T190000");
        var withStatus = ScheduleEdit.SetStatus(after, own, new Dictionary<string, string> { [other.Address] = "1.2" });
        foreach (var body in bodies.Concat([plan.Rewritten, answered == after ? null : answered, withStatus]).OfType<byte[]>())
            CalendarObject.Read(body);
        return bodies.Count;
    }

    private static byte[] Mutated(byte[] body, Random random)
    {
        var lines = Text(body).Split("\r\n").ToList();
        for (var count = random.Next(4); count > 0 && lines.Count > 8; count--)
        {
            var (index, line, kind) = (random.Next(4, lines.Count - 2), Lines[random.Next(Lines.Length)], random.Next(8));
            var namesakes = Enumerable.Range(0, lines.Count).Where(at => lines[at].Split(':', ';')[0] == line.Split(':', ';')[0]).ToList();
            if (kind < 4 && namesakes.Count > 0)
                lines[namesakes[random.Next(namesakes.Count)]] = line;
            else if (kind < 6)
                lines.Insert(index, line);
            else if (kind == 6)
                lines.RemoveAt(index);
            else
                lines[index] = lines[index].Insert(random.Next(lines[index].Length + 1), "\n |\"|;|,|=\"|\\".Split('|')[random.Next(6)]);
        }

        return Encoding.UTF8.GetBytes(string.Join("\r\n", lines));
    }
}
