using System.Net;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Monitoring.Metrics;

/// <summary>Goal: every process learns the mass deletions of all other silos, each counted once. Method: reports to the grain, on a fake clock.</summary>
public sealed class MassDeletionTallyTests
{
    [Fact]
    public async Task Each_process_gets_the_sum_of_the_other_silos_until_their_reports_are_old()
    {
        var clock = new TestClock();
        var tally = new MassDeletionTallyGrain(clock);

        Assert.Equal(0, await ExchangeAsync(1, 3));
        Assert.Equal(0, await ExchangeAsync(1, 6));
        Assert.Equal(6, await ExchangeAsync(2, 5));
        Assert.Equal(11, await ExchangeAsync(null, 0));
        clock.Advance(NodeHistory.Length);
        Assert.Equal(6, await ExchangeAsync(2, 1));
        clock.Advance(NodeHistory.Interval);
        Assert.Equal(1, await ExchangeAsync(null, 0));

        async Task<long> ExchangeAsync(int? silo, long recent) => (await tally.ExchangeAsync(
            silo is { } port ? SiloAddress.New(IPAddress.Loopback, port, 1) : null, new(recent, recent), TestContext.Current.CancellationToken)).Recent;
    }
}
