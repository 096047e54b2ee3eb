using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Running.Alerts;
using OrleansPim.Drills.Workload;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: a fault ends early only when nothing that the drill expects is missing. Method: made-up histories of a fault from second 10 to 20.</summary>
public sealed class FaultEvidenceTests
{
    private static readonly (double From, double To) Fault = (10_000, 20_000);
    private static readonly RequestRecord[] Steady = [.. Writes("ann", 0, 20), .. Writes("ben", 0, 20)];

    [Fact]
    public void Every_device_needs_its_writes_during_the_fault()
    {
        Assert.True(FaultEvidence.IsComplete(Parse("disk-full", 10), Steady, Fault, isNoticed: false, alerts: null));
        Assert.False(FaultEvidence.IsComplete(Parse("disk-full", 11), Steady, Fault, isNoticed: false, alerts: null));
        Assert.False(FaultEvidence.IsComplete(Parse("disk-full", 1), [.. Writes("ann", 0, 20), .. Writes("ben", 0, 10)], Fault, isNoticed: true, alerts: null));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Fault_that_must_be_detected_lasts_until_then(bool isNoticed) =>
        Assert.Equal(isNoticed, FaultEvidence.IsComplete(Parse("fsync-failure", 1), Steady, Fault, isNoticed, alerts: null));

    [Theory, InlineData(16, true), InlineData(17, false)]
    public void Failover_lasts_until_a_second_without_a_slow_request_is_certain(int slowSecond, bool ends)
    {
        RequestRecord[] requests = [.. Steady, Steady[slowSecond] with { Milliseconds = 2_500 }];

        Assert.Equal(ends, FaultEvidence.IsComplete(Parse("silo-hang", 1), requests, Fault, isNoticed: false, alerts: null));
    }

    [Fact]
    public void Pending_alert_is_not_enough_if_it_must_fire()
    {
        var pending = new ObservedAlerts([], ["PimRegionUnavailable"], [], LongestGapSeconds: 1);
        var firing = pending with { Fired = [new("PimRegionUnavailable", "ticket", 5)] };

        Assert.False(FaultEvidence.IsComplete(Parse("region-blackhole", 1), Steady, Fault, isNoticed: true, pending));
        Assert.True(FaultEvidence.IsComplete(Parse("region-blackhole", 1), Steady, Fault, isNoticed: true, firing));
    }

    [Theory, InlineData("disk-full", 0), InlineData("region-wipe", 1)]
    public void Invalid_use_of_enough_writes_is_refused(string name, int writes) => Assert.Throws<JsonException>(() => Parse(name, writes));

    private static DrillDefinition Parse(string name, int writes)
    {
        var drill = JsonNode.Parse(DrillCatalog.Text(name))!;
        drill["injection"]!["enoughWrites"] = writes;
        return DrillCatalog.Parse(drill.ToJsonString());
    }

    private static IEnumerable<RequestRecord> Writes(string subscriber, int from, int to) => Enumerable.Range(from, to - from).Select(second =>
        new RequestRecord(1_000 * second, 5, subscriber, "phone", "dav", "gateway", "a.vcf", true, Guid.Empty, 1, 204, false, second, Guid.Empty, Guid.Empty));
}
