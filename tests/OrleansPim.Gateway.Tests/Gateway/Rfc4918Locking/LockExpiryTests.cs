using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Rfc4918Locking;

public sealed class LockExpiryTests
{
    [Fact]
    public void Expired_locks_of_subscribers_who_never_return_are_dropped()
    {
        var clock = new TestClock();
        var table = new LockTable(clock);
        var wanted = new ActiveLock("", "/dav/photos/a", IsExclusive: true, IsDeep: false, "", TimeSpan.FromMinutes(5), default);
        table.TryTake(SubscriberId.Parse("ann"), wanted, out _);
        table.TryTake(SubscriberId.Parse("bob"), wanted with { Timeout = LockTable.MaximumTimeout }, out _);

        clock.Advance(TimeSpan.FromMinutes(6));
        table.TryTake(SubscriberId.Parse("cleo"), wanted, out _);

        Assert.Equal(2, table.Subscribers);
        Assert.Single(table.Of(SubscriberId.Parse("bob")));
    }
}
