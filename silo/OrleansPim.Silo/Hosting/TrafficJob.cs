using OrleansPim.Gateway;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Hosting;

/// <summary>Runs the gateway's <see cref="TrafficExchange"/>.</summary>
internal sealed class TrafficJob(TrafficExchange exchange) : IPeriodicJob
{
    public TimeSpan Period => TrafficExchange.Interval;

    public bool RunsAtStart => true;

    public Task RunAsync(CancellationToken cancellationToken) => exchange.RunAsync(cancellationToken);

    // No silo or quorum may be reachable, which other alerts report, or all silos may be older than 0.5.0.
    public bool IsExpected(Exception failure) => true;
}
