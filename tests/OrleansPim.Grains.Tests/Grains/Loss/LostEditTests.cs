using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Goal: a phone keeps its edit of a lost version, and other conflicts are still found (rule L12). Method: edits with an unknown tag.</summary>
public sealed class LostEditTests
{
    private static readonly ETag LostTag = new(new string('7', ETag.Length));

    private readonly HeldAccount _ann = new();

    private static CancellationToken Stop => CancellationToken.None;

    [Theory, InlineData("bob", false), InlineData("lost", true)]
    public Task First_edit_after_a_loss_is_accepted_and_a_second_one_is_a_conflict(string name, bool isCreated) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();

        var first = await SendAsPhoneAsync(_ann.NewChange(NewEdit(name, "first")));
        var second = await SendAsPhoneAsync(_ann.NewChange(NewEdit(name, "second")));

        Assert.Equal(isCreated, Assert.Single(first.Outcomes).Created);
        Assert.Equal(RefusalReason.PreconditionFailed, second.Refusal?.Reason);
    });

    [Theory, InlineData("bob"), InlineData("new")]
    public Task Current_tag_is_accepted_by_an_activation_whose_memory_is_outdated(string name) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();
        var outdated = _ann.CallAsPhone();
        await outdated.ChangeAsync(_ann.NewChange(StateWorld.NewContact("other")), Stop);
        var stored = await SendAsPhoneAsync(_ann.NewChange(StateWorld.NewContact(name, body: "second")));
        var edit = StateWorld.NewContact(name, body: "third") with { IfMatch = stored.Outcomes[0].ETag };

        var result = await outdated.ChangeAsync(_ann.NewChange(edit), Stop);

        Assert.True(result.IsCommitted);
    });

    [Fact]
    public Task Edit_of_a_stored_event_gets_the_schedule_tag_that_keeps_the_replies() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        var stored = await _ann.NewGrain().ChangeAsync(_ann.NewChange(NewEvent()), Stop);
        await LoseAsync();
        await using var ledger = await Ledger<SubscriberState>.OpenAsync(_ann.Settings, new LedgerId("ann"), Stop);
        var edit = NewEvent() with { IfMatch = LostTag, Scheduling = new SchedulingIntent() };

        var rebased = (PutItem)LostEdits.Rebase(ledger!.Committed, _ann.NewChange(edit)).Changes[0];

        Assert.Null(rebased.IfMatch);
        Assert.Equal(stored.Outcomes[0].ETag, rebased.Scheduling!.IfScheduleTagMatch);
    });

    [Fact]
    public Task Repeated_edit_gets_its_first_result() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();
        var request = _ann.NewChange(NewEdit("lost", "first"));

        var first = await SendAsPhoneAsync(request);
        var repeat = await SendAsPhoneAsync(request with { IsRepeated = true });

        Assert.True(first.IsCommitted);
        Assert.Equal(first.Sequence, repeat.Sequence);
    });

    [Fact]
    public Task Lost_schedule_tag_is_accepted_too() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();
        var edit = NewEvent() with { Scheduling = new SchedulingIntent { IfScheduleTagMatch = LostTag, LacksOrganizer = true } };

        var result = await SendAsPhoneAsync(_ann.NewChange(edit));

        Assert.True(Assert.Single(result.Outcomes).Created);
    });

    [Fact]
    public Task Edit_of_an_item_that_was_deleted_after_the_loss_is_a_conflict() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();
        await SendAsPhoneAsync(_ann.NewChange(new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("bob") }));

        var result = await SendAsPhoneAsync(_ann.NewChange(NewEdit("bob", "edited")));

        Assert.Equal(RefusalReason.PreconditionFailed, result.Refusal?.Reason);
    });

    [Theory, InlineData("bob"), InlineData("lost")]
    public Task Without_a_loss_an_unknown_tag_is_a_conflict(string name) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();

        var result = await SendAsPhoneAsync(_ann.NewChange(NewEdit(name, "edited")));

        Assert.Equal(RefusalReason.PreconditionFailed, result.Refusal?.Reason);
    });

    [Fact]
    public Task Condition_of_a_caller_that_is_no_device_stays_exact() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await LoseAsync();

        var result = await _ann.NewGrain().ChangeAsync(_ann.NewChange(NewEdit("bob", "edited")), Stop);

        Assert.Equal(RefusalReason.PreconditionFailed, result.Refusal?.Reason);
    });

    private static PutItem NewEvent() => new()
    {
        Collection = CollectionId.Calendar,
        Name = new ItemName("lunch.ics"),
        ContentType = "text/calendar",
        Component = "VEVENT",
        Uid = "lunch",
        Body = "BEGIN:VCALENDAR"u8.ToArray(),
    };

    private static PutItem NewEdit(string name, string body) => StateWorld.NewContact(name, body: body) with { IfMatch = LostTag };

    private async Task<ChangeResult> SendAsPhoneAsync(ChangeRequest request) => await _ann.CallAsPhone().ChangeAsync(request, Stop);

    private async Task LoseAsync()
    {
        var grain = _ann.NewGrain();
        await _ann.HoldAsync(grain);
        await grain.AcceptLossAsync(Stop);
    }
}
