using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Regions.Start;

/// <summary>Goal: the list of devices that are ahead of a restore survives a restart. Method: many concurrent reports, and a second instance.</summary>
public sealed class AheadDevicesTests
{
    private const int Subscribers = 500;

    [Fact]
    public async Task Devices_that_report_at_the_same_time_are_all_saved()
    {
        using var folder = new TemporaryFolder();
        var (options, time) = (new NodeOptions { DataPath = folder.Path }, new TestClock());
        await using (var before = new AheadDevices(options, time, NullLogger<AheadDevices>.Instance))
            Parallel.For(0, Subscribers, number => before.Note(SubscriberId.Parse($"s{number}"), new DeviceId("phone"), seen: 9, common: 5));

        await using var after = new AheadDevices(options, time, NullLogger<AheadDevices>.Instance);

        Assert.All(Enumerable.Range(0, Subscribers), number => Assert.Single(after.Of($"s{number}")));
    }
}
