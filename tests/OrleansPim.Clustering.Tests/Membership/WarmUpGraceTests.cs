using OrleansPim.Clustering.Membership;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Clustering.Membership;

/// <summary>Goal: a slow silo survives its warm-up, and a dead one is still removed. Method: votes as Orleans writes them, on a test clock.</summary>
public sealed class WarmUpGraceTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 54);
    private readonly MembershipWorld _voter;
    private readonly MembershipWorld _suspect;

    public WarmUpGraceTests() => (_voter, _suspect) = (new MembershipWorld(_cluster), new MembershipWorld(_cluster));

    [Fact]
    public async Task Silo_that_misses_probes_while_it_joins_is_declared_dead_only_after_a_long_silence()
    {
        await JoinAsync(seconds: 0);

        Assert.False(await VoteAsync(_voter, SiloStatus.Dead));
        _cluster.Time.Advance(WarmUpGrace.LongestGrace - TimeSpan.FromSeconds(1));
        Assert.False(await VoteAsync(_voter, SiloStatus.Dead));
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await VoteAsync(_voter, SiloStatus.Dead));
    }

    [Fact]
    public async Task Silo_that_started_slowly_is_not_declared_dead_until_its_warm_up_is_over()
    {
        await StartAsync(seconds: 200);

        for (var passed = TimeSpan.Zero; passed < WarmUpGrace.WarmUp; passed += TimeSpan.FromSeconds(15))
        {
            Assert.False(await VoteAsync(_voter, SiloStatus.Active));
            Assert.False(await VoteAsync(_voter, SiloStatus.Dead));
            _cluster.Time.Advance(TimeSpan.FromSeconds(15));
            await _suspect.BeatAsync(new MembershipEntry { SiloAddress = _suspect.Self, IAmAliveTime = _cluster.Time.GetUtcNow().UtcDateTime });
        }

        Assert.True(await VoteAsync(_voter, SiloStatus.Dead));
    }

    /// <summary>The probes have allowed 4 s before the first vote.</summary>
    [Theory, InlineData(200, 16), InlineData(3_600, 30)]
    public async Task Silo_that_dies_while_it_warms_up_is_declared_dead_after_a_limited_silence(int start, int grace)
    {
        await StartAsync(start);

        Assert.False(await VoteAsync(_voter, SiloStatus.Dead));
        _cluster.Time.Advance(TimeSpan.FromSeconds(grace - 1));
        Assert.False(await VoteAsync(_voter, SiloStatus.Dead));
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await VoteAsync(_voter, SiloStatus.Dead));
    }

    /// <summary>A negative duration stands for a clock that was set back during the start.</summary>
    [Theory, InlineData(40), InlineData(-3_600)]
    public async Task Silo_that_started_quickly_gets_no_extra_time(int start)
    {
        await StartAsync(start);

        Assert.True(await VoteAsync(_voter, SiloStatus.Dead));
    }

    [Fact]
    public async Task Silo_that_warms_up_may_declare_itself_dead()
    {
        await StartAsync(seconds: 200);

        Assert.True(await VoteAsync(_suspect, SiloStatus.Dead));
    }

    private async Task StartAsync(int seconds) => await _suspect.SetStatusAsync(await JoinAsync(seconds), SiloStatus.Active);

    private async Task<MembershipEntry> JoinAsync(int seconds)
    {
        var entry = _suspect.NewEntry(SiloStatus.Joining);
        entry.SiloAddress = _suspect.Self;
        entry.StartTime = entry.IAmAliveTime.AddSeconds(-seconds);
        Assert.True(await _suspect.InsertAsync(entry, (await _suspect.ReadAsync()).Version.Next()));
        return entry;
    }

    private async Task<bool> VoteAsync(MembershipWorld voter, SiloStatus status)
    {
        var table = await voter.ReadAsync();
        var (entry, tag) = table.TryGet(_suspect.Self)!;
        entry.AddSuspector(voter.Self, _cluster.Time.GetUtcNow().UtcDateTime);
        entry.Status = status;
        return await voter.UpdateAsync(entry, tag, table.Version.Next());
    }
}
