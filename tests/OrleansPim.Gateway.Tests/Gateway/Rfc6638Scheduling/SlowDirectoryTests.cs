using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: a pause of the test machine defers no invitation. Method: stall all regions for longer than a node's lookup waits.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class SlowDirectoryTests(SchedulingHost world)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    [Fact]
    public async Task The_test_host_finds_a_new_recipient_after_a_pause()
    {
        var stop = TestContext.Current.CancellationToken;
        var guest = await world.NewPersonAsync();
        var directory = world.Host.Services.GetRequiredService<EmailDirectory>();

        // The regions' clock stands still, so any latency stalls them.
        SetLatency(Tick);
        var lookup = directory.FindRecipientAsync(guest.Address, age: TimeSpan.Zero, stop);
        await Task.Delay(SubscriberSearch.Patience * 1.25, TimeProvider.System, stop);
        SetLatency(TimeSpan.Zero);
        world.Host.Cluster.Time.Advance(Tick);

        Assert.Equal([guest.Id], await lookup);
    }

    private void SetLatency(TimeSpan latency)
    {
        foreach (var region in world.Host.Cluster.Faults)
            region.Latency = latency;
    }
}
