using OrleansPim.Contracts.Scheduling;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.Receiving;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: a reply that is recorded in part gets a status. Method: a guest accepts a series, and then answers for a range of it.</summary>
public sealed class PartialReplyTests
{
    private const string Gus = "gus@mail.example", Range = "RECURRENCE-ID;RANGE=THISANDFUTURE:20010601T180000Z\r\n";

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public Task Subscriber_is_told_and_so_is_the_organizer() => RunAsync(async () =>
    {
        var reply = _world.NewMessage("bob", "ann", "REPLY", Reply("ann", "bob", "DECLINED", more: Range));

        Assert.Equal(DeliveryStatus.Refused, await _world["ann"].ReceiveAsync(reply, Stop));

        Assert.Contains("SCHEDULE-STATUS=2.6", LineOf(await _world.ReadAsync("ann"), "bob"), StringComparison.Ordinal);
    });

    [Fact]
    public Task Status_of_a_mailed_reply_is_stored_even_if_no_answer_changes() => RunAsync(async () =>
    {
        var token = _world.Mails.Single(mail => mail.Recipient == Gus).Token!;
        await _world["ann"].RespondAsync(_world.NewId(), token, new GuestResponse { Answer = "ACCEPTED" }, Stop);
        var reply = _world.NewMessage("gus", "ann", "REPLY", Reply("ann", Gus, "ACCEPTED", more: Range)).Body;

        await _world["ann"].RespondAsync(_world.NewId(), token, new GuestResponse { Reply = reply }, Stop);

        Assert.Contains("SCHEDULE-STATUS=2.6", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
    });

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.PutAsync("ann", Event("ann", ["bob", Gus], more: "RRULE:FREQ=DAILY\r\n"));
        await test();
    });
}
