using OrleansPim.Contracts.Scheduling;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

public sealed class SimultaneousReplyTests
{
    private readonly SchedulingWorld _world = new();
    private readonly string[] _guests = [.. Enumerable.Range(0, 12).Select(number => $"guest{number}")];

    [Fact]
    public Task Simultaneous_replies_are_all_delivered_and_each_is_prepared_once() => GrainScheduler.RunAsync(async () =>
    {
        await InviteAsync();
        var before = CountContent();

        var statuses = await ReplyAsync(TimeSpan.FromMilliseconds(20));

        // A reply stores its message and the plan of the quiet update.
        Assert.All(statuses, status => Assert.Equal(DeliveryStatus.Delivered, status));
        Assert.InRange(CountContent() - before, _guests.Length, 2 * _guests.Length);
        var text = await _world.Cluster.DriveAsync(_world.ReadAsync("ann"));
        Assert.All(_guests, guest => Assert.Contains("ACCEPTED", Receiving.LineOf(text, guest), StringComparison.Ordinal));
    });

    [Fact]
    public Task Reply_that_waited_too_long_for_its_turn_stays_with_its_sender() => GrainScheduler.RunAsync(async () =>
    {
        await InviteAsync();

        var statuses = await ReplyAsync(TimeSpan.FromSeconds(1));

        Assert.Equal((DeliveryStatus.Delivered, DeliveryStatus.Waiting), (statuses[0], statuses[^1]));
    });

    private async Task InviteAsync()
    {
        await _world.ProvisionAsync("ann");
        await _world.PutAsync("ann", Event("ann", _guests));
    }

    private Task<DeliveryStatus[]> ReplyAsync(TimeSpan latency)
    {
        foreach (var store in _world.Cluster.Faults)
            store.Latency = latency;
        var replies = _guests.Select(guest => _world.NewMessage(guest, "ann", "REPLY", Receiving.Reply("ann", guest, "ACCEPTED")));
        return _world.Cluster.DriveAsync(Task.WhenAll(replies.Select(reply => _world["ann"].ReceiveAsync(reply, CancellationToken.None))));
    }

    private int CountContent() =>
        _world.Cluster.Stores[0].TakeSnapshot()!.Keys.Count(key => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal));
}
