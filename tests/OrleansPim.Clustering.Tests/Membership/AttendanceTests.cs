using Google.Protobuf;
using OrleansPim.Clustering.Membership;
using OrleansPim.Clustering.Membership.Wire;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Clustering.Membership;

/// <summary>Goal: a dead silo is missed until it is back, and one that was stopped in peace is not. Method: the changes that Orleans makes of the table.</summary>
public sealed class AttendanceTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 57);
    private readonly MembershipWorld _world;
    private MembershipTable _table = MembershipTable.Empty;

    public AttendanceTests() => _world = new MembershipWorld(_cluster);

    [Fact]
    public void Silo_that_was_declared_dead_is_missing_since_its_last_heartbeat_until_another_is_there()
    {
        var (_, dead) = (Join(), Join());
        dead.IAmAliveTime += TimeSpan.FromMinutes(1);
        Set(dead, SiloStatus.Dead);

        Assert.Equal((1, 2), Counts());
        Assert.Equal((dead.SiloAddress, dead.IAmAliveTime), (Assert.Single(_table.Attendance.Missing).SiloAddress, _table.Attendance.Missing[0].IAmAliveTime));
        _table = _table.RemoveDefunct(_cluster.Time.GetUtcNow() + TimeSpan.FromDays(30))!;
        Assert.Equal((1, 2), Counts());

        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        Join();
        Assert.Equal((2, 2), Counts());
        Assert.Empty(_table.Attendance.Missing);
    }

    [Fact]
    public void Silo_that_was_stopped_in_peace_is_not_missing_and_an_upgrade_ends_the_wait_for_a_dead_one()
    {
        var (first, dead, third) = (Join(), Join(), Join());
        Leave(third);
        Assert.Equal((2, 2), Counts());

        Set(dead, SiloStatus.Dead);
        Assert.Equal((1, 2), Counts());
        Leave(first);
        Join();
        Assert.Equal((1, 1), Counts());
    }

    [Fact]
    public void Crash_of_another_silo_that_is_back_at_its_address_does_not_hide_the_dead_one()
    {
        var (_, crashed, dead) = (Join(), Join(), Join());
        Set(dead, SiloStatus.Dead);
        crashed.IAmAliveTime += TimeSpan.FromMinutes(1);
        Set(crashed, SiloStatus.Dead);
        var again = _world.NewEntry(SiloStatus.Joining);
        again.SiloAddress = SiloAddress.New(crashed.SiloAddress.Endpoint, crashed.SiloAddress.Generation + 1_000);
        Add(again);
        Assert.Equal((1, 3), Counts());
        Assert.Equal([dead.SiloAddress, again.SiloAddress], _table.Attendance.Missing.Select(silo => silo.SiloAddress));
        Set(again, SiloStatus.Active);

        Assert.Equal((2, 3), Counts());
        Assert.Equal(dead.SiloAddress, Assert.Single(_table.Attendance.Missing).SiloAddress);
    }

    [Fact]
    public void After_all_have_died_those_that_start_elsewhere_take_their_places_one_by_one()
    {
        var (first, second) = (Join(), Join());
        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        Join();
        Set(first, SiloStatus.Dead);
        Set(second, SiloStatus.Dead);
        Assert.Equal((1, 2), Counts());

        Join();
        Assert.Equal((2, 2), Counts());
    }

    [Fact]
    public void What_an_older_release_has_changed_makes_nobody_missing()
    {
        Join();
        Join();
        var message = TableMessage.Parser.ParseFrom(_table.ToBytes());
        message.Rows[0].Status = (int)SiloStatus.ShuttingDown;
        message.Change++;
        _table = MembershipTable.Read(message.ToByteArray());

        Assert.Equal((1, 1), Counts());
    }

    private (int Serving, int Expected) Counts() => (_table.Attendance.Serving, _table.Attendance.Expected);

    private MembershipEntry Join()
    {
        var entry = _world.NewEntry(SiloStatus.Joining);
        Add(entry);
        Set(entry, SiloStatus.Active);
        return entry;
    }

    private void Leave(MembershipEntry entry)
    {
        Set(entry, SiloStatus.ShuttingDown);
        Set(entry, SiloStatus.Dead);
    }

    private void Add(MembershipEntry entry) => _table = _table.Insert(entry, _table.Version.Next())!;

    private void Set(MembershipEntry entry, SiloStatus status)
    {
        entry.Status = status;
        _table = _table.Update(entry, _table.Find(entry.SiloAddress)!.Value.Tag, _table.Version.Next())!;
    }
}
