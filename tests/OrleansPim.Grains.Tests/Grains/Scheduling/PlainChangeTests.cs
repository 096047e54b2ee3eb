using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: a change enters scheduling only if it concerns guests. Method: count the reads of the setting with which the step begins.</summary>
public sealed class PlainChangeTests
{
    private static readonly string Meeting = Event("ann", [Holding.Gus]);

    private readonly SchedulingWorld _world = new();

    [Fact]
    public Task Contact_does_not_enter_scheduling() => RunAsync(async () =>
    {
        var put = await _world.NewPutAsync("ann", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nEND:VCARD\r\n");

        await CommitAsync(put with { Collection = CollectionId.Contacts, ContentType = "text/vcard", Component = "VCARD", Scheduling = null }, enters: false);
    });

    [Theory, InlineData(1), InlineData(PutItem.MaximumInlineLength)]
    public Task Event_without_guests_is_stored_and_replaced_without_scheduling(int length) => RunAsync(async () =>
    {
        await CommitAsync(await _world.NewPutAsync("ann", Event("ann", [Holding.Gus], "other")), enters: true);

        var stored = await CommitAsync(await NewPlainPutAsync(length), enters: false);
        var edit = await NewPlainPutAsync(length + 1);
        await CommitAsync(edit with { Scheduling = edit.Scheduling! with { IfScheduleTagMatch = stored.Outcomes[0].ETag } }, enters: false);
    });

    [Fact]
    public Task Event_without_guests_is_moved_and_deleted_without_scheduling() => RunAsync(async () =>
    {
        var put = await NewPlainPutAsync();
        await CommitAsync(put, enters: false);

        var move = new MoveItem { Collection = put.Collection, Name = put.Name, Destination = put.Collection, DestinationName = new ItemName("moved.ics") };
        await CommitAsync(move, enters: false);
        await CommitAsync(Delete("moved"), enters: false);
    });

    [Fact]
    public Task Put_without_guests_cancels_a_meeting_whose_commit_is_pending() => RunAsync(async () =>
    {
        var (meeting, plain) = (await _world.NewPutAsync("ann", Meeting) with { Scheduling = null }, await NewPlainPutAsync());

        var pending = _world.ChangeAsync("ann", meeting);
        Assert.False(pending.IsCompleted);
        await Task.WhenAll(pending, _world.ChangeAsync("ann", plain));

        AssertCancelled();
    });

    [Fact]
    public Task Put_without_guests_cancels_a_meeting_that_another_activation_has_stored() => RunAsync(async () =>
    {
        var stale = _world["ann"];
        _world.Activate("ann");
        await _world.PutAsync("ann", Meeting);

        await stale.ChangeAsync(_world.NewRequest(await NewPlainPutAsync()), CancellationToken.None);
        await _world.SettleAsync();

        AssertCancelled();
    });

    [Fact]
    public Task Put_without_guests_enters_scheduling_while_the_deletion_of_its_meeting_is_held() => RunAsync(async () =>
    {
        await _world.PutAsync("ann", Meeting);
        _world.Wait = Holding.Wait;
        await CommitAsync(Delete(), enters: true);

        await CommitAsync(await NewPlainPutAsync(), enters: true);
        await _world.DrainAsync();

        AssertCancelled();
    });

    private void AssertCancelled() => Assert.Single(_world.Mails, mail => Unfold(mail.Body).Contains("METHOD:CANCEL", StringComparison.Ordinal));

    private async Task<PutItem> NewPlainPutAsync(int length = 1)
    {
        var text = Event("ann", []).Replace("ORGANIZER:mailto:ann@pim.example", $"DESCRIPTION:{new string('x', length)}", StringComparison.Ordinal);
        return await _world.NewPutAsync("ann", text) with { Scheduling = new SchedulingIntent { LacksOrganizer = true, IsInferred = true } };
    }

    private async Task<ChangeResult> CommitAsync(Change change, bool enters)
    {
        _world.SettingReads = 0;
        var result = await _world.ChangeAsync("ann", change);
        Assert.Null(result.Refusal);
        Assert.Equal(enters, _world.SettingReads > 0);
        return result;
    }

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await test();
    });
}
