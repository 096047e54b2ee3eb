using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Cluster;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Cluster;

/// <summary>Goal: scheduling is never on by surprise. Method: create deployments on simulated regions, and ask a second process.</summary>
public sealed class SchedulingSwitchTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 1, isFormed: false);

    [Theory]
    [InlineData("new", null, true), InlineData("new", false, false)]
    [InlineData("restored", null, false), InlineData("restored", true, true)]
    [InlineData("without key ring", null, false), InlineData("without key ring", true, false)]
    public async Task Scheduling_needs_the_key_ring_and_is_the_default_only_in_a_new_deployment(string deployment, bool? enabled, bool expected)
    {
        var stop = TestContext.Current.CancellationToken;
        var (first, second) = (NewSupervisor(_cluster.Regions, deployment != "without key ring"), NewSupervisor(_cluster.NewProcess(), encrypts: true));
        var scheduling = new SchedulingSwitch(second, Options.Create(new SchedulingOptions { Enabled = enabled }));
        var recovery = new ClusterRecovery(_cluster.Ids.NextId(), _cluster.Time.GetUtcNow(), RecoveryCause.Restored);
        await _cluster.DriveAsync(deployment == "restored" ? first.FormAsync(_cluster.Ids.NextId(), recovery, stop) : first.FormAsync(stop));
        Assert.False(scheduling.IsEnabled);

        await _cluster.DriveAsync(second.InspectAsync(stop));

        Assert.Equal((expected, expected, enabled == true && !expected), (scheduling.IsEnabled, scheduling.Report!.Enabled, scheduling.IsBlocked));
    }

    private RegionSupervisor NewSupervisor(RegionSet regions, bool encrypts) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions { FormsEncrypted = encrypts }, NullLogger.Instance);
}
