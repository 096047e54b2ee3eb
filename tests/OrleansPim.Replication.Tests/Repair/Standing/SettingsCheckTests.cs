using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Stores;

namespace OrleansPim.Tests.Replication.Repair.Standing;

/// <summary>
/// Goal: the formed configuration says how many regions decide, never the settings of a process. Method: processes whose settings name fewer, more or other regions than there are.
/// </summary>
public sealed class SettingsCheckTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly BlobKey Head = new("heads/ann");

    [Fact]
    public async Task Process_that_names_three_of_five_regions_serves_nothing_and_says_which_there_are()
    {
        var cluster = await FormAsync(5);
        cluster.Lose(0);
        cluster.Lose(1);
        await WriteAsync(cluster, "v2");
        cluster.Heal(0);
        cluster.Heal(1);

        var later = await InspectAsync(cluster, new RegionSet([.. Of(cluster, 0, 1, 2)]));

        Assert.False(later.HasQuorum);
        Assert.Contains("has the regions r0, r1, r2, r3, r4, but the settings list r0, r1, r2.", later.SettingsFault, StringComparison.Ordinal);
        Assert.Contains("\"Change the number of regions\"", later.SettingsFault, StringComparison.Ordinal);
        Assert.Equal("v2", await ReadAsync(cluster, cluster.Regions));
    }

    /// <summary>A quorum of three does not reach the newest configuration; what it settled would be an older one, under a higher ballot.</summary>
    [Fact]
    public async Task Process_with_too_few_regions_brings_back_no_older_configuration()
    {
        var cluster = await FormAsync(5);
        cluster.Lose(0);
        var supervisor = NewSupervisor(cluster, cluster.Regions);
        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        Assert.Null(await cluster.DriveAsync(supervisor.QuarantineAsync(new RegionName("r4"), Stop)));
        var version = supervisor.Configuration!.Version;
        cluster.Heal(0);
        cluster.Lose(2);
        var ballots = Ballots(cluster);

        await InspectAsync(cluster, new RegionSet([.. Of(cluster, 0, 1, 2)]));

        Assert.Equal(ballots, Ballots(cluster));
        cluster.Heal(2);
        Assert.Equal(version, (await InspectAsync(cluster, cluster.NewProcess())).Configuration!.Version);
    }

    [Fact]
    public async Task Process_that_names_five_regions_of_a_deployment_of_three_uses_the_three_and_makes_none()
    {
        var cluster = await FormAsync(3);
        var (fourth, fifth) = (new SimulatedRegionStore(), new SimulatedRegionStore());
        var five = new RegionSet([.. Of(cluster, 0, 1, 2), new Region(new RegionName("r3"), fourth), new Region(new RegionName("r4"), fifth)]);

        var later = NewSupervisor(cluster, five);
        await cluster.DriveAsync(later.FormAsync(Stop));
        await cluster.DriveAsync(later.InspectAsync(Stop));

        Assert.Equal((null, new Quorum(3)), (later.SettingsFault, five.Quorum));
        Assert.Equal([true, true, true, false, false], five.Regions.Select(region => region.Standing.HasVote));
        cluster.Lose(0);
        Assert.Equal("v1", await ReadAsync(cluster, five));
        Assert.Null(fourth.TakeSnapshot());
        Assert.Null(fifth.TakeSnapshot());
    }

    [Fact]
    public async Task Process_that_names_a_region_that_there_never_was_serves_nothing()
    {
        var cluster = await FormAsync(3);
        var other = new RegionSet([.. Of(cluster, 0, 1), new Region(new RegionName("typo"), cluster.Faults[2])]);

        var later = await InspectAsync(cluster, other);

        Assert.False(later.HasQuorum);
        Assert.Contains("but the settings list r0, r1, typo", later.SettingsFault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Process_whose_settings_lead_two_regions_to_one_store_serves_nothing_and_deletes_nothing()
    {
        var cluster = await FormAsync(3);
        var twice = new RegionSet([.. Of(cluster, 0, 1), new Region(new RegionName("r2"), cluster.Faults[0])]);

        var later = await InspectAsync(cluster, twice);

        Assert.False(later.HasQuorum);
        Assert.Contains("regions r2 and r0 to the same store", later.SettingsFault, StringComparison.Ordinal);
        Assert.Equal("v1", await ReadAsync(cluster, cluster.Regions));
    }

    /// <summary>What one region's owner writes there costs that region.</summary>
    [Fact]
    public async Task Single_store_that_names_other_regions_stops_nobody()
    {
        var cluster = await FormAsync(3);
        var larger = await FormAsync(5);
        cluster.Stores[0].Restore(larger.Stores[0].TakeSnapshot());

        var later = await InspectAsync(cluster, cluster.NewProcess());

        Assert.True(later.HasQuorum, later.SettingsFault);
        Assert.Equal(3, later.Configuration!.Incarnations.Count);
    }

    private static async Task<SimulatedCluster> FormAsync(int regions)
    {
        var cluster = new SimulatedCluster(regions, seed: 70 + regions, isFormed: false);
        await cluster.DriveAsync(NewSupervisor(cluster, cluster.Regions).FormAsync(Stop));
        await WriteAsync(cluster, "v1");
        return cluster;
    }

    private static async Task<RegionSupervisor> InspectAsync(SimulatedCluster cluster, RegionSet regions)
    {
        var supervisor = NewSupervisor(cluster, regions);
        for (var look = 0; look < 3; look++)
            await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        return supervisor;
    }

    private static IEnumerable<Region> Of(SimulatedCluster cluster, params int[] regions) =>
        regions.Select(index => new Region(new RegionName($"r{index}"), cluster.Faults[index]));

    private static List<Ballot?> Ballots(SimulatedCluster cluster) =>
        [.. Enumerable.Range(0, 5).Select(region => cluster.RecordAt(region, ConfigurationRegister.Name.Key.Value)?.Promised)];

    private static RegionSupervisor NewSupervisor(SimulatedCluster cluster, RegionSet regions) => new(
        regions, cluster.Ids, cluster.Time, cluster.Options, new SupervisorOptions { RebuildsByItself = false }, NullLogger.Instance);

    private static async Task WriteAsync(SimulatedCluster cluster, string text)
    {
        await using var register = cluster.NewRegister(Head.Value);
        await cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await cluster.DriveAsync(register.WriteAsync(Encoding.UTF8.GetBytes(text), cluster.Ids.NextId(), Stop).AsTask());
        await cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(10)).AsTask());
    }

    private static async Task<string?> ReadAsync(SimulatedCluster cluster, RegionSet regions)
    {
        await using var register = cluster.NewRegister(Head.Value, regions);
        return await cluster.DriveAsync(register.ReadAsync(Stop).AsTask()) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    }
}
