using OrleansPim.Replication.Repair.Rebuild;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

public sealed class AsyncBarrierTests
{
    [Fact]
    public void Members_wait_until_the_last_of_them_has_arrived()
    {
        var barrier = new AsyncBarrier(3);
        var first = barrier.Join().ArriveAsync();
        var second = barrier.Join().ArriveAsync();
        Assert.False(first.IsCompleted || second.IsCompleted);

        Assert.True(barrier.Join().ArriveAsync().IsCompletedSuccessfully);
        Assert.True(first.IsCompletedSuccessfully && second.IsCompletedSuccessfully);
    }

    [Fact]
    public void Nobody_waits_for_who_left_on_the_way()
    {
        var barrier = new AsyncBarrier(2);
        var waiting = barrier.Join().ArriveAsync();

        barrier.Join().Leave();

        Assert.True(waiting.IsCompletedSuccessfully);
    }

    [Fact]
    public void Member_counts_once_however_often_it_comes_by()
    {
        var barrier = new AsyncBarrier(2);
        var member = barrier.Join();
        var waiting = member.ArriveAsync();
        _ = member.ArriveAsync();
        member.Leave();

        Assert.False(waiting.IsCompleted);
        barrier.Join().Leave();
        Assert.True(member.ArriveAsync().IsCompletedSuccessfully);
    }
}
