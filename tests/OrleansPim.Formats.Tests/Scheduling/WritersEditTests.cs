using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using static OrleansPim.Tests.Formats.Scheduling.Meetings;

namespace OrleansPim.Tests.Formats.Scheduling;

/// <summary>
/// Goal: a merge stores what the writer changed in the copy that it read, or refuses, and erases no reply. Method: replies arrive before and after the read.
/// </summary>
[Trait("Category", "Background")]
public sealed partial class WritersEditTests
{
    private const string Series = $"{Weekly} LOCATION:Hall {ToBob} {ToCat} ATTENDEE:mailto:dan@x.org";

    private static readonly CalendarUser[] Guests = [Bob, Cat, User("dan")];
    private static readonly string[] Choices = ["ACCEPTED", "DECLINED", "TENTATIVE", "NEEDS-ACTION"];
    private static readonly string?[] Instances = [null, null, "20310324T190000", "20310331T190000"];

    [Theory, InlineData(false), InlineData(true)]
    public void Edit_is_stored_or_refused_and_unseen_replies_stay(bool isGuestsCopy) => Run(0, 40, isGuestsCopy);

    [Theory, InlineData(false), InlineData(true)]
    [Trait("Category", "Slow")]
    public void Edit_is_stored_or_refused_for_many_seeds(bool isGuestsCopy) => Run(40, 600, isGuestsCopy);

    [Theory, InlineData(null, "DECLINED"), InlineData("ACCEPTED", "DECLINED"), InlineData("ACCEPTED", "NEEDS-ACTION")]
    public void Answer_that_is_entered_under_the_schedule_tag_is_stored(string? reply, string entered)
    {
        var stored = reply is null ? Event(Series) : Reply(Event(Series), Bob, reply);

        Assert.Equal(entered[..1], Answers(Put(stored, AsAndroid(ScheduleEdit.Answer(stored, Bob, entered, null))), Bob));
    }

    [Fact]
    public void Answer_that_crosses_another_reply_of_that_guest_is_refused_until_the_writer_has_read_it()
    {
        var stored = Reply(Event(Series), Bob, "ACCEPTED");

        Assert.Null(Put(stored, ScheduleEdit.Answer(Event(Series), Bob, "DECLINED", null)));
        Assert.Equal("D", Answers(Put(stored, ScheduleEdit.Answer(stored, Bob, "DECLINED", null)), Bob));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Answer_that_is_entered_with_a_new_time_stays_and_the_others_are_reset(bool crossesSameReply)
    {
        var read = Reply(Event(Series), Cat, "ACCEPTED");
        var stored = crossesSameReply ? Reply(read, Bob, "ACCEPTED") : read;

        var result = Put(stored, Replace(ScheduleEdit.Answer(read, Bob, "ACCEPTED", null), "T200000", "T210000"));

        Assert.Equal(("A", "N"), (Answers(result, Bob), Answers(result, Cat)));
    }

    [Fact]
    public void Place_that_an_instance_gets_while_the_series_leaves_it_stays()
    {
        var stored = Edit(Reply(Event(Series), Bob, "DECLINED", Instances[^1]), Instances[^1], "LOCATION", "Roof");

        var result = Put(stored, Edit(Edit(stored, Instances[^1], "LOCATION", "Hall"), null, "LOCATION", "Church"));

        Assert.Equal("Church Hall", Values(result, "LOCATION"));
    }

    [Theory, InlineData(false, null), InlineData(true, "D")]
    public void Reply_that_an_older_version_recorded_is_replaced_only_by_a_line_with_its_stamp(bool keepsParameters, string? answer)
    {
        var stored = Event($"{Weekly} ATTENDEE;PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0;X-PIM-REPLIED=20310101T000000Z:mailto:bob@x.org");
        var upload = ScheduleEdit.Answer(stored, Bob, "DECLINED", null);

        Assert.Equal(answer, Put(stored, keepsParameters ? upload : AsAndroid(upload)) is { } result ? Answers(result, Bob) : null);
    }

    [Theory, InlineData("DELEGATED", true), InlineData("DELEGATED", false), InlineData("ACCEPTED", true)]
    public void Line_that_returns_without_an_answer_erases_no_reply(string reply, bool hasTag)
    {
        var stored = Reply(Event(Series), Bob, reply);
        var upload = Replace(Replace(AsAndroid(stored), $";PARTSTAT={reply}", string.Empty), "Hall", "Roof");

        Assert.Contains($"PARTSTAT={reply}", Text(Put(stored, upload, hasTag: hasTag)), StringComparison.Ordinal);
    }

    [Fact]
    public void New_time_whose_client_resets_the_answers_is_stored_although_it_crosses_a_reply()
    {
        var read = Reply(Event(Series), Bob, "ACCEPTED");
        var upload = Replace(ScheduleEdit.Answer(read, Bob, "NEEDS-ACTION", null), "T200000", "T210000");

        var result = Put(Reply(read, Bob, "DECLINED", second: 1), upload);

        Assert.Equal(("N", "20310317T210000"), (Answers(Assert.IsType<byte[]>(result), Bob), Values(result, "DTEND")));
    }

    [Fact]
    public void New_time_resets_a_reply_that_an_older_version_recorded()
    {
        var read = Event($"{Weekly} {Mark} {ToCat} ATTENDEE;PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.0;X-PIM-REPLIED=20310101T000000Z:mailto:bob@x.org");

        Assert.Equal("N", Answers(Put(Reply(read, Cat, "ACCEPTED"), Replace(read, "T200000", "T210000")), Bob));
    }

    private static void Run(int first, int count, bool isGuestsCopy)
    {
        var outcomes = Enumerable.Range(first, count).SelectMany(seed => new Trial(seed, isGuestsCopy ? Bob : Ann).Run(rounds: 8)).ToList();

        Assert.InRange(outcomes.Count(isStored => !isStored), 1, outcomes.Count / 4);
    }

    /// <returns>The stored body; <see langword="null"/> for a refusal.</returns>
    private static byte[]? Put(byte[] stored, byte[] upload, CalendarUser? own = null, bool hasTag = true) =>
        SchedulePlanner.Plan(new(stored, upload, own ?? Ann, Now) { KeepsOtherAnswers = hasTag }) is { Violation: null } plan ? plan.Rewritten ?? upload : null;

    private static byte[] Reply(byte[] stored, CalendarUser guest, string answer, string? instance = null, int second = 0)
    {
        var id = instance is null ? null : $"RECURRENCE-ID{Zone}:{instance}";
        var reply = $"{id} SEQUENCE:999 DTSTAMP:{Now.AddSeconds(second):yyyyMMdd'T'HHmmss}Z ATTENDEE;PARTSTAT={answer}:mailto:{guest.Address}";
        return Receive(stored, Event(reply, "REPLY"), guest, Ann).Body ?? stored;
    }

    private static Component? OverrideOf(byte[] body, string? instance) => PartsOf(body).Find(part => part.Find("RECURRENCE-ID")?.Value == instance);

    private static Component PartAt(byte[] body, string? instance) => OverrideOf(body, instance) ?? OverrideOf(body, null)!;

    private static byte[] Edit(byte[] body, string? instance, string name, string value)
    {
        if (instance is not null && ICalendarDate.TryParse(instance, null, out var date))
            body = SeriesInstances.SetApart(body, DatabaseClock.Utc, date.Local)!;
        var (edit, part) = (new BodyEdit(body), PartAt(body, instance));
        if (Array.Find(Guests, guest => guest.Address == name) is null)
            edit.Replace(part.Find(name)!, value);
        else
            edit.Replace(part.Lines.Single(line => line.Value == $"mailto:{name}"), LineHeader.Of("ATTENDEE").With($"PARTSTAT={value}"));
        return edit.ToArray();
    }

    private static string FactOf(byte[] body, string? instance, string name) => Array.Find(Guests, guest => guest.Address == name) is { } guest
        ? Choices.Single(choice => choice[0] == AnswerIn(PartAt(body, instance), guest))
        : PartAt(body, instance).Find(name)!.Value;

    /// <summary>Android's calendar store keeps unknown properties, but no unknown parameters.</summary>
    private static byte[] AsAndroid(byte[] body) => Encoding.UTF8.GetBytes(ServiceParameter().Replace(Text(body), string.Empty));

    [GeneratedRegex(";(SCHEDULE-STATUS|X-PIM-[A-Z-]+)=[^;:]*")]
    private static partial Regex ServiceParameter();

    /// <summary>One writer of the organizer's copy or of a guest's, which gets the replies as quiet updates.</summary>
    private sealed class Trial(int seed, CalendarUser own)
    {
        private readonly Random _random = new(seed);
        private byte[] _organizers = Event(Series);
        private byte[] _stored = own == Ann
            ? ScheduleEdit.SetStatus(Event(Series), Ann, Guests.ToDictionary(guest => guest.Address, _ => "1.2"))!
            : Applied(null, Render(Plan(null, Series), own), Ann, own);
        private int _second;

        /// <returns>Whether each upload was stored.</returns>
        public List<bool> Run(int rounds) => [.. Enumerable.Range(0, rounds).Select(Write)];

        private T Pick<T>(T[] values) => values[_random.Next(values.Length)];

        private bool Write(int round)
        {
            Deliver();
            var read = _stored;
            Deliver();
            var moves = own == Ann && _random.Next(8) == 0;
            var edits = Enumerable.Range(0, _random.Next(1, 4)).Select(_ => NewEdit(moves ? null : Pick(Instances))).DistinctBy(one => (one.Instance, one.Name))
                .Where(one => FactOf(read, one.Instance, one.Name) != one.Value).OrderBy(one => one.Instance is null).ToList();
            edits.AddRange(moves ? [(null, "DTEND", $"20310317T21{round:00}00")] : []);
            var upload = edits.Aggregate(read, (body, one) => Edit(body, one.Instance, one.Name, one.Value));
            upload = _random.Next(2) == 0 ? AsAndroid(upload) : upload;

            var result = Put(_stored, upload, own, hasTag: _random.Next(3) > 0);

            var context = $"Seed {seed}, round {round}, {string.Join(' ', edits)}\n{Text(read)}\n{Text(_stored)}\n{Text(upload)}\n{Text(result ?? [])}";
            if (result is null)
                Assert.True(edits.Exists(one => FactOf(read, one.Instance, one.Name) != FactOf(_stored, one.Instance, one.Name)), $"Refused: {context}");
            else
                Check(edits, upload, result, moves, context);
            _stored = result ?? _stored;
            return result is not null;
        }

        private void Check(List<(string? Instance, string Name, string Value)> edits, byte[] upload, byte[] result, bool moves, string context)
        {
            foreach (var (instance, name, value) in edits)
            {
                // A change of the series also holds for the instances that differ from it only on the server, and only in something else.
                var reached = instance is not null || moves ? [instance]
                    : Instances.Where(one => one is null || (OverrideOf(upload, one) is null && FactOf(_stored, one, name) == FactOf(_stored, null, name)));
                Assert.True(reached.All(one => FactOf(result, one, name) == value), $"The edit of {name} is lost: {context}");
            }

            foreach (var guest in Guests.Select(guest => guest.Address).Where(guest => !edits.Exists(one => one.Name == guest)))
            {
                if (moves)
                    Assert.True(FactOf(result, null, guest) == "NEEDS-ACTION", $"An answer for the old time stays: {context}");
                else
                    Assert.True(Instances.All(one => FactOf(result, one, guest) == FactOf(_stored, one, guest)), $"A reply is lost: {context}");
            }
        }

        private (string? Instance, string Name, string Value) NewEdit(string? instance) => _random.Next(4) switch
        {
            0 => (instance, "SUMMARY", $"Title{_random.Next(3)}"),
            1 => (instance, "LOCATION", $"Room{_random.Next(3)}"),
            _ => (instance, Pick(Guests).Address, Pick(Choices)),
        };

        private void Deliver()
        {
            for (var count = _random.Next(3); count > 0; count--)
            {
                var guest = Pick(own == Ann ? Guests : Guests[1..]);
                _organizers = Reply(own == Ann ? _stored : _organizers, guest, Pick(Choices[..3]), Pick(Instances), _second += _random.Next(2));
                var planned = ScheduleEdit.UpdateAfterReply(_organizers, Ann, guest.Address)!;
                var update = ItipWriter.Render(planned, Bob.Address, Ann, Now.AddSeconds(_second), null);
                _stored = own == Ann ? _organizers : ItipReceiver.Apply(_stored, update, Ann.Address, own, isQuiet: true).Body ?? _stored;
            }
        }
    }
}
