using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Standing;

/// <summary>Goal: orders that take votes away never end the service, and hold in every process. Method: two processes on simulated stores, with orders at once and losses in between.</summary>
public sealed class QuarantineOrdersTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly RegionName R0 = new("r0");
    private static readonly RegionName R1 = new("r1");
    private readonly SimulatedCluster _cluster = new(3, seed: 42, isFormed: false);

    [Theory, InlineData(0), InlineData(20), InlineData(60)]
    public async Task Of_two_quarantines_at_once_the_second_is_refused(int latency)
    {
        var (first, second) = await FormAsync();
        foreach (var fault in _cluster.Faults)
            fault.Latency = TimeSpan.FromMilliseconds(latency);

        var orders = await _cluster.DriveAsync(Task.WhenAll(first.QuarantineAsync(R0, Stop), second.QuarantineAsync(R1, Stop)));
        await InspectAsync(first, second);

        Assert.Single(orders, order => order is null);
        Assert.True(first.HasQuorum && second.HasQuorum);
        await WriteAsync("v1");
    }

    [Fact]
    public async Task Quarantine_holds_in_every_process_until_the_next_order()
    {
        var (first, second) = await FormAsync();
        Assert.Null(await _cluster.DriveAsync(first.QuarantineAsync(R0, Stop)));
        var later = NewSupervisor(_cluster.NewProcess());
        for (var look = 0; look < 5; look++)
            await InspectAsync(first, second, later);

        Assert.All((RegionSupervisor[])[first, second, later], supervisor => Assert.True(supervisor.Statuses[0].Region.Standing.IsQuarantined));

        Assert.Null(second.OrderRebuild(R0, admits: true));
        await InspectAsync(second);
        await InspectAsync(first, second, later);
        Assert.All((RegionSupervisor[])[first, second, later], supervisor => Assert.True(supervisor.Statuses[0].Region.Standing.HasVote));
    }

    /// <summary>Fewer than a quorum would be left, and an order that would leave so few is refused as well.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task Quarantined_region_votes_again_when_another_one_is_lost(bool isRestarted)
    {
        var (first, _) = await FormAsync();
        await WriteAsync("v1");
        Assert.Null(await _cluster.DriveAsync(first.QuarantineAsync(R0, Stop)));
        await WriteAsync("v2");

        _cluster.Wipe(1);
        var supervisor = isRestarted ? NewSupervisor(_cluster.NewProcess()) : first;
        for (var look = 0; look < 4; look++)
            await InspectAsync(supervisor);

        Assert.All(supervisor.Statuses, status => Assert.True(status.Region.Standing.HasVote, status.Reason));
        Assert.Equal("v2", await ReadAsync(supervisor));
    }

    private async Task<(RegionSupervisor First, RegionSupervisor Second)> FormAsync()
    {
        var (first, second) = (NewSupervisor(_cluster.Regions), NewSupervisor(_cluster.NewProcess()));
        await _cluster.DriveAsync(first.FormAsync(Stop));
        for (var look = 0; look < 3; look++)
            await InspectAsync(first, second);
        return (first, second);
    }

    private async Task InspectAsync(params RegionSupervisor[] supervisors)
    {
        foreach (var supervisor in supervisors)
        {
            await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
            await _cluster.DriveAsync(supervisor.WaitForRebuildAsync());
        }
    }

    private RegionSupervisor NewSupervisor(RegionSet regions) => new(
        regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);

    private async Task WriteAsync(string text)
    {
        await using var register = _cluster.NewRegister("heads/ann");
        await _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await _cluster.DriveAsync(register.WriteAsync(Encoding.UTF8.GetBytes(text), _cluster.Ids.NextId(), Stop).AsTask());
        await _cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(10)).AsTask());
    }

    private async Task<string?> ReadAsync(RegionSupervisor supervisor)
    {
        await using var register = _cluster.NewRegister("heads/ann", new RegionSet([.. supervisor.Statuses.Select(status => status.Region)]));
        return await _cluster.DriveAsync(register.ReadAsync(Stop).AsTask()) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    }
}
