using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Seals;

/// <summary>Goal: an old record with its right seal changes nothing. Method: it is put back in one region while another lags, so that the two are a quorum.</summary>
public sealed class ReplayTests
{
    private const string Head = "heads/ann";
    private readonly SimulatedCluster _cluster = new(3, seed: 51);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Old_record_in_one_region_hides_nothing_from_who_hears_the_others(bool forWriting)
    {
        var key = new BlobKey(Head);
        var leader = _cluster.NewRegister(Head);
        await leader.AcquireAsync(Stop);
        await leader.WriteAsync("v1"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        await _cluster.DriveAsync(leader.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
        var old = _cluster.Stores[0].Peek(key)!.Value.Content.ToArray();
        _cluster.Lose(1);
        await leader.WriteAsync("v2"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        await leader.DisposeAsync();
        _cluster.Heal(1);

        // The newest is in r0, whose owner puts the old one back, and in r2, which answers last.
        _cluster.Stores[0].Damage(key, _ => old);
        _cluster.Faults[2].Latency = TimeSpan.FromMilliseconds(200);
        await using var other = _cluster.NewRegister(Head, _cluster.NewProcess());
        var value = await _cluster.DriveAsync(forWriting ? other.AcquireAsync(Stop).AsTask() : other.ReadAsync(Stop).AsTask());

        Assert.Equal("v2"u8.ToArray(), value!.Payload.ToArray());
    }

    /// <summary>Goal: a silent or slow region costs the first acquisition a moment, and the others nothing. Method: count the simulated time.</summary>
    [Theory, InlineData(60_000, 60_000), InlineData(510, 490)]
    public async Task Late_region_is_not_waited_for_again(int milliseconds, int thenMilliseconds)
    {
        await using var maker = _cluster.NewRegister(Head);
        await maker.AcquireAsync(Stop);
        await maker.WriteAsync("v1"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        var regions = _cluster.NewProcess();

        _cluster.Faults[2].Latency = TimeSpan.FromMilliseconds(milliseconds);
        var first = await MeasureAsync(regions);
        _cluster.Faults[2].Latency = TimeSpan.FromMilliseconds(thenMilliseconds);
        var second = await MeasureAsync(regions);
        await _cluster.DriveAsync(Task.Delay(TimeSpan.FromSeconds(1), _cluster.Time, Stop));
        var third = await MeasureAsync(regions);

        Assert.InRange(first, TimeSpan.FromMilliseconds(100), new RegisterOptions().ReplicaTimeout);
        Assert.True(second < first / 2, $"{first} and then {second}");
        Assert.True(third < first / 2, $"{first} and then {third}");
    }

    private async Task<TimeSpan> MeasureAsync(OrleansPim.Replication.Regions.RegionSet regions)
    {
        var began = _cluster.Time.GetTimestamp();
        await using var register = _cluster.NewRegister(Head, regions);
        await _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        return _cluster.Time.GetElapsedTime(began);
    }
}
