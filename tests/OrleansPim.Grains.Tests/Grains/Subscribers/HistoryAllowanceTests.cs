using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Items;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: a device with a fault is slowed down, and no person ever notices. Method: spend what no person would.</summary>
public sealed class HistoryAllowanceTests
{
    private const long Quota = 1024 * 1024;
    private static readonly DeviceId Phone = new("phone");
    private static readonly DeviceId Tablet = new("tablet");

    private readonly TestClock _time = new();

    [Fact]
    public void Device_that_stored_twice_the_quota_has_to_wait_for_seconds_and_others_do_not()
    {
        var allowance = new HistoryAllowance(_time);
        allowance.Spend(Phone, Quota, 2 * Quota);
        Assert.False(allowance.IsSpent(Phone, Quota));
        allowance.Spend(Phone, Quota, 8_000);

        Assert.True(allowance.IsSpent(Phone, Quota));
        Assert.False(allowance.IsSpent(Tablet, Quota));
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.False(allowance.IsSpent(Phone, Quota));
    }

    [Fact]
    public void Without_a_quota_nobody_waits()
    {
        var allowance = new HistoryAllowance(_time);
        allowance.Spend(Phone, null, long.MaxValue / 2);

        Assert.False(allowance.IsSpent(Phone, null));
    }

    [Fact]
    public void Device_that_has_to_wait_may_delete_and_is_told_again_what_was_done_before()
    {
        var world = new StateWorld(seed: 6);
        var (done, next) = (NewRequest(world, StateWorld.NewContact("bob")), NewRequest(world, StateWorld.NewContact("eve")));
        world.Take(ChangeDecider.Decide(world.State, done, world.Now), done.RequestId);

        Assert.Equal(RefusalReason.QuotaExceeded, ChangeDecider.Decide(world.State, next, world.Now, mayStore: false).Answer(0).Refusal?.Reason);
        Assert.Null(ChangeDecider.Decide(world.State, done, world.Now, mayStore: false).Answer(0).Refusal);
        var delete = NewRequest(world, new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("bob") });
        Assert.NotNull(ChangeDecider.Decide(world.State, delete, world.Now, mayStore: false).Content);
    }

    private static ChangeRequest NewRequest(StateWorld world, Change change) =>
        new() { RequestId = new RequestId(world.Ids.NextId()), Device = Phone, Changes = [change] };
}
