using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Grains.Scheduling;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.Receiving;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: a subscriber's message takes effect once, and only if its sender may cause that effect. Method: real grains that call each other.</summary>
public sealed class ReceiverTests
{
    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public Task Invitation_reply_and_cancellation_reach_the_other_calendar_and_the_inbox() => RunAsync(async () =>
    {
        await _world.PutAsync("ann", Event("ann", ["bob"]));
        Assert.Contains("PARTSTAT=NEEDS-ACTION", LineOf(await _world.ReadAsync("bob"), "bob"), StringComparison.Ordinal);
        Assert.Contains("SCHEDULE-STATUS=1.2", await _world.ReadAsync("ann"), StringComparison.Ordinal);
        var tag = (await _world.FindAsync("ann")).ScheduleTag;

        await _world.AnswerAsync("bob", "ACCEPTED");
        Assert.Contains("PARTSTAT=ACCEPTED", LineOf(await _world.ReadAsync("ann"), "bob"), StringComparison.Ordinal);
        Assert.Equal(tag, (await _world.FindAsync("ann")).ScheduleTag);

        await _world.ChangeAsync("ann", Delete());
        Assert.Contains("STATUS:CANCELLED", await _world.ReadAsync("bob"), StringComparison.Ordinal);
        Assert.Equal(["REQUEST", "CANCEL"], (await _world.InboxAsync("bob")).Select(message => message.Method));
        var reply = Assert.Single(await _world.InboxAsync("ann"));
        Assert.Equal((AddressOf("bob"), "party", false), (reply.Sender, reply.Uid, reply.IsWaiting));
        Assert.Contains("METHOD:REPLY", Unfold(await _world.ReadAsync("ann", reply.Content)), StringComparison.Ordinal);
        Assert.Empty(_world.Mails);
    });

    [Fact]
    public Task Duplicate_has_no_effect_in_parallel_or_after_a_crash_and_a_deletion() => RunAsync(async () =>
    {
        var message = _world.NewMessage("ann", "bob", "REQUEST", Event("ann", ["bob"]));
        var statuses = await Task.WhenAll(_world["bob"].ReceiveAsync(message, Stop), _world["bob"].ReceiveAsync(message, Stop));
        await _world.ChangeAsync("bob", Delete() with { Name = (await _world.FindAsync("bob")).Name });
        var sequence = await _world.SequenceAsync("bob");

        Assert.Equal(DeliveryStatus.Delivered, await _world.Activate("bob").ReceiveAsync(message, Stop));

        Assert.All(statuses, status => Assert.Equal(DeliveryStatus.Delivered, status));
        Assert.Equal(sequence, await _world.SequenceAsync("bob"));
        Assert.Single(await _world.InboxAsync("bob"));
    });

    [Fact]
    public Task Outdated_message_is_not_judged_again_after_the_guest_deleted_the_event() => RunAsync(async () =>
    {
        var older = _world.NewMessage("ann", "bob", "REQUEST", Event("ann", ["bob"]));
        await _world["bob"].ReceiveAsync(_world.NewMessage("ann", "bob", "REQUEST", Event("ann", ["bob"], hour: 20, more: "SEQUENCE:1\r\n")), Stop);
        Assert.Equal(DeliveryStatus.Delivered, await _world["bob"].ReceiveAsync(older, Stop));
        await _world.ChangeAsync("bob", Delete() with { Name = (await _world.FindAsync("bob")).Name });

        await _world["bob"].ReceiveAsync(older, Stop);

        Assert.Null(await _world.ReadAsync("bob"));
    });

    [Fact]
    public Task Reply_reaches_the_other_guests_quietly_and_causes_nothing_further() => RunAsync(async () =>
    {
        await InviteThreeAsync();
        var tag = (await _world.FindAsync("cyd")).ScheduleTag;

        await _world.AnswerAsync("bob", "ACCEPTED");
        await _world.SweepAsync(2 * OutboxRules.UpdateDelay);

        Assert.Contains("PARTSTAT=ACCEPTED", LineOf(await _world.ReadAsync("cyd"), "bob"), StringComparison.Ordinal);
        Assert.Equal(tag, (await _world.FindAsync("cyd")).ScheduleTag);
        Assert.Single(await _world.InboxAsync("cyd"));
        Assert.Single(_world.Mails);
        await _world.SweepAsync(OutboxRules.LongestWait);
        Assert.Equal(0, _world.Sweeper.Pending);
    });

    [Fact]
    public Task Two_guests_who_reply_within_a_minute_both_see_both_answers() => RunAsync(async () =>
    {
        await InviteThreeAsync();

        await _world.AnswerAsync("bob", "ACCEPTED");
        await _world.AnswerAsync("cyd", "TENTATIVE");
        await _world.SweepAsync(2 * OutboxRules.UpdateDelay);

        Assert.Contains("PARTSTAT=TENTATIVE", LineOf(await _world.ReadAsync("bob"), "cyd"), StringComparison.Ordinal);
        Assert.Contains("PARTSTAT=ACCEPTED", LineOf(await _world.ReadAsync("cyd"), "bob"), StringComparison.Ordinal);
    });

    [Fact]
    public Task Quiet_update_does_not_recreate_an_event_that_the_guest_deleted() => RunAsync(async () =>
    {
        await InviteThreeAsync();
        await _world.ChangeAsync("cyd", Delete() with { Name = (await _world.FindAsync("cyd")).Name });
        var sequence = await _world.SequenceAsync("cyd");

        await _world.AnswerAsync("bob", "ACCEPTED");
        await _world.SweepAsync(2 * OutboxRules.UpdateDelay);

        Assert.Equal(sequence, await _world.SequenceAsync("cyd"));
    });

    [Fact]
    public Task Reply_is_recorded_although_the_index_of_outboxes_is_unavailable() => RunAsync(async () =>
    {
        await InviteThreeAsync();
        foreach (var store in _world.Cluster.Faults)
            store.FailsRead = key => key.Value.StartsWith(OutboxIndex.Prefix, StringComparison.Ordinal);

        var receiving = _world["ann"].ReceiveAsync(_world.NewMessage("bob", "ann", "REPLY", Reply("ann", "bob", "DECLINED")), Stop);
        await _world.Cluster.DriveAsync(receiving);

        Assert.Equal(DeliveryStatus.Delivered, await receiving);
        Assert.Contains("PARTSTAT=DECLINED", LineOf(await _world.ReadAsync("ann"), "bob"), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("bob", "REQUEST", "ann", "party")]
    [InlineData("bob", "REQUEST", "ann", "new")]
    [InlineData("bob", "REQUEST", "eve", "party")]
    [InlineData("bob", "CANCEL", "eve", "party")]
    [InlineData("ann", "REPLY", "ann", "party")]
    [InlineData("ann", "REPLY", "ann", "deleted")]
    [InlineData("bob", "PUBLISH", "eve", "new")]
    public Task Forged_or_pointless_message_is_refused_and_writes_nothing(string to, string method, string organizer, string uid) => RunAsync(async () =>
    {
        await _world.PutAsync("ann", Event("ann", ["bob"]));
        await _world.BefriendAsync(to, "eve");
        var sequence = await _world.SequenceAsync(to);

        var text = Reply(organizer, "bob", "DECLINED", uid, more: "SEQUENCE:9\r\n");
        var status = await _world[to].ReceiveAsync(_world.NewMessage("eve", to, method, text), Stop);

        Assert.Equal((DeliveryStatus.Refused, sequence), (status, await _world.SequenceAsync(to)));
    });

    [Fact]
    public Task Message_needs_the_service_as_caller_enabled_scheduling_the_proved_address_and_a_readable_body() => RunAsync(async () =>
    {
        var (message, sequence) = (_world.NewMessage("ann", "bob", "REQUEST", Event("ann", ["bob"])), await _world.SequenceAsync("bob"));
        var tooLong = _world.NewMessage("ann", "bob", "REQUEST", Event("ann", ["bob"], more: $"COMMENT:{new string('x', SchedulingLimits.BodyLength)}\r\n"));

        Assert.Equal(DeliveryStatus.UnknownRecipient, await _world["bob"].ReceiveAsync(message with { Recipient = AddressOf("cyd") }, Stop));
        Assert.Equal(DeliveryStatus.Refused, await _world["bob"].ReceiveAsync(message with { Body = [1, 2, 3] }, Stop));
        Assert.Equal(DeliveryStatus.Refused, await _world["bob"].ReceiveAsync(message with { Sender = "ann@pim.example\r\nX:y" }, Stop));
        Assert.Equal(DeliveryStatus.Refused, await _world["bob"].ReceiveAsync(tooLong, Stop));
        Assert.Equal(InvalidReason.NotAuthorized, (await Assert.ThrowsAsync<InvalidException>(ReceiveAsPersonAsync)).Reason);
        _world.IsEnabled = false;
        Assert.Equal(DeliveryStatus.Waiting, await _world["bob"].ReceiveAsync(message, Stop));
        Assert.Equal(RefusalReason.NotAllowed, await _world.SetAsync("bob", new SetSchedulingOptions(true, null)));
        Assert.Equal(sequence, await _world.SequenceAsync("bob"));

        async Task ReceiveAsPersonAsync()
        {
            new CallerCredential(SubscriberId.Parse("bob"), Phone, 0).Announce();
            await _world["bob"].ReceiveAsync(message, Stop);
        }
    });

    [Fact]
    public Task Invitation_that_a_put_could_not_store_is_refused() => RunAsync(async () =>
    {
        _world.SubscriberQuota = 200;

        Assert.Equal(DeliveryStatus.Refused, await _world.InviteAsync("ann", "bob"));

        Assert.Null(await _world.ReadAsync("bob"));
        Assert.Empty(await _world.InboxAsync("bob"));
    });

    [Fact]
    public Task Long_invitation_is_stored_as_content() => RunAsync(async () =>
    {
        var description = $"DESCRIPTION:{new string('x', 3 * PutItem.MaximumInlineLength)}\r\n";

        await _world.PutAsync("ann", Event("ann", ["bob"], more: description));

        Assert.Contains(description, await _world.ReadAsync("bob"), StringComparison.Ordinal);
    });

    [Fact]
    public Task Oldest_processed_message_makes_room_and_a_waiting_one_stays() => RunAsync(async () =>
    {
        await _world.InviteAsync("eve", "bob", "waiting");
        for (var number = 0; number <= SchedulingLimits.InboxMessages; number++)
            await _world.InviteAsync("ann", "bob", $"e{number}");

        var inbox = await _world.InboxAsync("bob");

        Assert.Equal(SchedulingLimits.InboxMessages + 1, inbox.Count);
        Assert.Equal(["waiting", "e1"], inbox.Take(2).Select(message => message.Uid));
    });

    private async Task InviteThreeAsync()
    {
        await _world.ProvisionAsync("cyd");
        await _world.BefriendAsync("cyd", "ann");
        await _world.PutAsync("ann", Event("ann", ["bob", "cyd", "gus@mail.example"]));
    }

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("bob");
        await _world.BefriendAsync("bob", "ann");
        await test();
    });
}
