using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Scheduling;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.Holding;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>
/// Goal: after a move with a new UID, everybody has the meeting once, with their answer and reminder. Method: Ben moves a meeting that the subscriber Cy
/// and the outsider Gus have accepted, within his own calendars or into Ann's.
/// </summary>
public sealed class MovedGuestsTests
{
    private const string Alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Go\r\nTRIGGER:-PT77M\r\nEND:VALARM\r\n";
    private const string Mark = "X-PIM-CHANGED:Uid";

    private readonly SchedulingWorld _world = new() { Wait = Wait };

    private static CancellationToken Stop => CancellationToken.None;

    [Theory]
    [InlineData("ben", true, true), InlineData("ben", true, false), InlineData("ben", false, true), InlineData("ben", false, false)]
    [InlineData("ann", true, true), InlineData("ann", true, false), InlineData("ann", false, true), InlineData("ann", false, false)]
    public Task Move_leaves_one_copy_with_answer_and_reminder(string to, bool copiesBody, bool deletesFirst) => RunAsync("cy", async () =>
    {
        await MoveAsync(to, copiesBody ? await CopyAsync() : Answered(Event("ben", [Gus, "cy"], "moved")), deletesFirst);

        AssertAnswers("ACCEPTED", await _world.ReadAsync(to, "moved"), Gus, "cy");
        await AssertOneCopyAsync("cy", "ACCEPTED");
        Assert.Equal(["CANCEL party gus", "REQUEST moved gus"], _world.Sent().Order());
        Assert.All(_world.Mails, mail => Assert.Contains(Mark, Unfold(mail.Body), StringComparison.Ordinal));
        AssertAnswers("ACCEPTED", Unfold(_world.Mails[_world.Sent().IndexOf("REQUEST moved gus")].Body), Gus);
        Assert.DoesNotContain(await _world["cy"].GetNoticesAsync(Stop), notice => notice.Kind == NoticeKind.EventCancelled);
    });

    [Theory, Trait("Category", "Slow"), InlineData("ben", true), InlineData("ben", false), InlineData("ann", true), InlineData("ann", false)]
    public Task Move_that_drops_the_answers_asks_again_and_keeps_the_reminder(string to, bool deletesFirst) => RunAsync("cy", async () =>
    {
        await MoveAsync(to, Event("ben", [Gus, "cy"], "moved"), deletesFirst);

        await AssertOneCopyAsync("cy", "NEEDS-ACTION");
        Assert.Equal(to == "ben" && deletesFirst ? "CANCEL party gus" : "REQUEST moved gus", _world.Sent()[0]);
        Assert.Contains(Mark, Unfold(_world.Mails[_world.Sent().IndexOf("CANCEL party gus")].Body), StringComparison.Ordinal);
    });

    [Theory, InlineData("ben", true), InlineData("ann", false)]
    public Task Move_keeps_the_privacy_of_a_guests_copy(string to, bool deletesFirst) => RunAsync("cy", async () =>
    {
        var hidden = (await _world.ReadAsync("cy"))!.Replace("SUMMARY:", "CLASS:PRIVATE\r\nSUMMARY:", StringComparison.Ordinal);
        var properties = new Dictionary<string, string?> { ["{urn:example}note"] = "kept" };
        await _world.ChangeAsync("cy", await _world.NewPutAsync("cy", hidden) with { Name = (await _world.FindAsync("cy")).Name, Properties = properties });

        await MoveAsync(to, Event("ben", [Gus, "cy"], "moved"), deletesFirst);

        Assert.Equal(["moved"], await ListAsync("cy"));
        Assert.Contains("CLASS:PRIVATE", await _world.ReadAsync("cy", "moved"), StringComparison.Ordinal);
        Assert.Equal("kept", (await _world.FindAsync("cy", "moved")).Properties.GetValueOrDefault("{urn:example}note"));
    });

    [Fact]
    public Task Owner_of_the_share_keeps_only_the_meeting_itself() => RunAsync("ann", async () =>
    {
        await MoveAsync("ann", await CopyAsync(), deletesFirst: true);

        await AssertOneCopyAsync("ann", "ACCEPTED");
    });

    [Theory, InlineData("duplicate"), InlineData("undone"), InlineData("series")]
    public Task Copy_that_is_no_move_resets_the_answers_and_leaves_the_old_event(string kind) => RunAsync("cy", async () =>
    {
        var (original, copy) = ((await _world.ReadAsync("ben"))!, await CopyAsync());
        if (kind != "duplicate")
            await _world.ChangeAsync("ben", Delete());
        if (kind == "undone")
            await _world.ImportAsync("ben", [original]);

        await _world.UploadAsync("ben", kind == "series" ? copy.Replace("SUMMARY:", "RRULE:FREQ=WEEKLY\r\nSUMMARY:", StringComparison.Ordinal) : copy);
        await _world.DrainAsync();

        AssertAnswers("NEEDS-ACTION", await _world.ReadAsync("ben", "moved"), Gus, "cy");
        Assert.Equal(kind == "series", (await _world.ReadAsync("cy"))!.Contains("STATUS:CANCELLED", StringComparison.Ordinal));
        Assert.Contains("REQUEST moved gus", _world.Sent());
        Assert.All(_world.Mails, mail => Assert.DoesNotContain(Mark, Unfold(mail.Body), StringComparison.Ordinal));
    });

    [Fact]
    public Task Copy_that_has_invited_nobody_replaces_nothing() => RunAsync("cy", async () =>
    {
        await _world.UploadAsync("ben", Answered(Event("ben", [Gus, "cy"], "moved")));
        await _world.DrainAsync();

        await _world.ChangeAsync("ben", Delete());
        await _world.DrainAsync();

        Assert.DoesNotContain(Mark, Unfold(Assert.Single(_world.Mails).Body), StringComparison.Ordinal);
    });

    [Fact]
    public Task Message_cannot_replace_the_event_of_another_organizer() => RunAsync("cy", async () =>
    {
        await _world.BefriendAsync("cy", "ann");
        var before = await _world.ReadAsync("cy");
        var text = Event("ann", ["cy"], "moved").Replace("BEGIN:VEVENT", "METHOD:REQUEST\r\nBEGIN:VEVENT", StringComparison.Ordinal);
        var message = new IncomingMessage
        {
            Id = _world.NewId().Value,
            From = SubscriberId.Parse("ann"),
            Sender = AddressOf("ann"),
            Recipient = AddressOf("cy"),
            Body = Encoding.UTF8.GetBytes(text),
            Counterpart = OwnAddress.DigestOf("party"),
        };

        Assert.Equal(DeliveryStatus.Delivered, await _world["cy"].ReceiveAsync(message, Stop));

        Assert.Equal(before, await _world.ReadAsync("cy"));
        Assert.DoesNotContain("VALARM", (await _world.ReadAsync("cy", "moved"))!, StringComparison.Ordinal);
    });

    [Theory, Trait("Category", "Slow")]
    [InlineData("stays", true, "moved"), InlineData("stays", false, "moved"), InlineData("is wiped", true, "moved"), InlineData("is wiped", false, "moved")]
    [InlineData("is deleted later", true, "party"), InlineData("is deleted later", false, "party"), InlineData("has another time", true, "moved party")]
    public Task Repair_of_a_wipe_leaves_out_a_moved_event_only_if_it_lives_on(string successor, bool undoes, string expected) => RunAsync("cy", async () =>
    {
        List<string> others = [.. Enumerable.Range(0, 24).Select(index => $"e{index}")];
        await _world.ImportAsync("ben", others.Select(uid => Event("ben", [], uid)));
        await _world.ChangeAsync("ben", Delete());
        await _world.UploadAsync("ben", Answered(Event("ben", [Gus, "cy"], "moved", successor == "has another time" ? 20 : 18)));
        await _world.SweepAsync(TimeSpan.FromMinutes(1));
        await _world.ChangeAsync("ben", [.. others.Concat(successor == "is wiped" ? ["moved"] : []).Select(Delete)]);
        await _world.SweepAsync(2 * MassDeletion.Window);
        if (successor == "is deleted later")
            await _world.ChangeAsync("ben", Delete("moved"));
        var wipe = Assert.Single((await _world["ben"].GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions);
        var undo = new UndoRequest
        {
            Order = _world.NewId(),
            By = Phone,
            Deletions = [wipe],
            OnlyRemovals = true,
            Spans = [new ChangeSpan(wipe.Before + 1, long.MaxValue, Phone)],
        };
        var offer = await _world["ben"].PreviewUndoAsync(undo, Stop);

        await (undoes ? (Task)_world["ben"].UndoAsync(undo, Stop)
            : _world["ben"].RestoreAsync(new RestoreRequest { Sequence = wipe.Before, Collection = wipe.Collection, OnlyMissing = true }, Stop));

        Assert.Equal((successor == "stays" ? 24 : 25, 0), (offer.Counts.Sum(count => count.Count), offer.Kept));
        Assert.Equal(others.Concat(expected.Split(' ')).Order(), (await ListAsync("ben")).Order());
    });

    private static void AssertAnswers(string answer, string? text, params string[] guests) =>
        Assert.All(guests, guest => Assert.Contains($"PARTSTAT={answer}", Receiving.LineOf(text, guest), StringComparison.Ordinal));

    private async Task AssertOneCopyAsync(string guest, string answer)
    {
        var copy = await _world.ReadAsync(guest, "moved");
        Assert.Equal(["moved"], await ListAsync(guest));
        AssertAnswers(answer, copy, guest);
        Assert.Equal(2, copy!.Split(Alarm).Length);
        Assert.DoesNotContain("CANCELLED", copy, StringComparison.Ordinal);
    }

    private async Task<IEnumerable<string?>> ListAsync(string name) =>
        (await _world[name].ListAsync(new ListRequest { Collection = CollectionId.Calendar }, Stop))!.Items.Select(item => item.Info.Uid);

    private async Task<string> CopyAsync() => (await _world.ReadAsync("ben"))!.Replace("UID:party", "UID:moved", StringComparison.Ordinal);

    // The pause is longer than the wait of an ordinary invitation.
    private async Task MoveAsync(string to, string text, bool deletesFirst)
    {
        (string Ledger, Change Change)[] halves = [("ben", Delete()), (to, await _world.NewUploadAsync(to, text))];
        foreach (var (ledger, change) in deletesFirst ? halves : [halves[1], halves[0]])
        {
            await _world.ChangeAsBenAsync(ledger, change);
            await _world.SweepAsync(TimeSpan.FromSeconds(10));
        }

        await _world.SweepAsync(Wait - TimeSpan.FromSeconds(9));
        await _world.DrainAsync();
    }

    private Task RunAsync(string guest, Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("cy");
        await _world.ShareWithBenAsync();
        await _world.BefriendAsync(guest, "ben");
        await _world.PutAsync("ben", Event("ben", [Gus, guest]));
        var reminding = (await _world.ReadAsync(guest))!.Replace("END:VEVENT", $"{Alarm}END:VEVENT", StringComparison.Ordinal);
        await _world.ChangeAsync(guest, await _world.NewPutAsync(guest, reminding) with { Name = (await _world.FindAsync(guest)).Name });
        await _world.AnswerAsync(guest, "ACCEPTED");
        await _world["ben"].RespondAsync(_world.NewId(), _world.Mails[0].Token!, new GuestResponse { Answer = "ACCEPTED" }, Stop);
        await _world.SweepAsync(OutboxRules.UpdateDelay);
        _world.Mails.Clear();
        await test();
        await _world.AssertNoDamageAsync("ann", "ben", "cy");
    });
}
