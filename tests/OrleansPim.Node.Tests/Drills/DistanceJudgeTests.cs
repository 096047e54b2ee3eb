using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: the drill <c>region-latency</c> passes only if it has timed cold requests under its delays. Method: flawed measurements.</summary>
public sealed class DistanceJudgeTests
{
    private static readonly int[] Delays = [20, 45, 400];
    private static readonly ColdLatency[] Local = Times(24, 133, 181);
    private static readonly ColdLatency[] Cold = Times(410, 525, 535);

    [Fact]
    public void One_wait_for_the_slowest_region_passes() =>
        Assert.Equal([true, true, true, true], DistanceJudge.Judge(Delays, Cold, Local, []).Select(check => check.Passed));

    [Fact]
    public void Several_waits_for_the_slowest_region_miss_the_deadline() =>
        Assert.Equal(FailureKind.MissedDeadline, Assert.Single(Failures(Times(410, 525, 1_757), Local)).Kind);

    [Fact]
    public void Change_of_a_subscriber_that_stayed_in_memory_fails() =>
        Assert.Contains("was in memory", Assert.Single(Failures(Times(410, 525, 60), Local)).Measured, StringComparison.Ordinal);

    [Fact]
    public void Delays_without_an_effect_fail() => Assert.NotEmpty(Failures(Local, Local));

    [Fact]
    public void Delay_that_ended_during_the_measurement_fails() =>
        Assert.Equal("no delay in gamma", Assert.Single(Failures(Cold, Local, "gamma")).Measured);

    [Fact]
    public void Requests_that_were_not_timed_fail() => Assert.Equal((3, 3), (Failures([], Local).Count, Failures(Cold, []).Count));

    [Fact]
    public void Failed_request_without_delays_does_not_raise_the_limit() =>
        Assert.Equal("no response", Assert.Single(Failures(Times(410, 525, 1_757), [.. Local[..2], new("PUT", 60_000, 60_000, "no response")])).Measured);

    private static ColdLatency[] Times(double poll, double get, double put) =>
        [new("PROPFIND", poll, poll, null), new("GET", get, get, null), new("PUT", put, put, null)];

    private static List<DrillCheck> Failures(ColdLatency[] measured, ColdLatency[] local, params string[] undelayed) =>
        [.. DistanceJudge.Judge(Delays, measured, local, undelayed).Where(check => check.Passed != true)];
}
