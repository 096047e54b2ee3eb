using OrleansPim.Contracts.Traffic;

namespace OrleansPim.Silo.Subscribers.Traffic;

/// <summary>The gateways' reports of the last minute. Not thread-safe.</summary>
internal sealed class TrafficWindow(TimeProvider time)
{
    /// <summary>A minute of 50 gateways. With more gateways, the window gets shorter.</summary>
    public const int MaximumReports = 600;

    public static readonly TimeSpan Length = TimeSpan.FromMinutes(1);

    private readonly Queue<(long At, Guid Gateway, RequestCount[] Counts)> _reports = [];

    public void Add(Guid gateway, IEnumerable<RequestCount> counts)
    {
        _reports.Enqueue((time.GetTimestamp(), gateway, [.. counts.Take(ITrafficGrain.MaximumCounts)]));
        Trim();
    }

    /// <summary>Adds up the reports, for the devices of this many subscribers. The busiest subscriber, and its busiest device, come first.</summary>
    public TrafficTotals Sum(int subscribers)
    {
        Trim();
        var devices = _reports.SelectMany(report => report.Counts).GroupBy(
            count => (count.Subscriber, count.Device),
            (key, counts) => new RequestCount(key.Subscriber, key.Device, counts.Sum(count => count.Requests), counts.Sum(count => count.Refused)));
        var busiest = devices.GroupBy(count => count.Subscriber).OrderByDescending(own => own.Sum(count => count.Requests)).Take(subscribers);
        return new TrafficTotals(
            _reports.DistinctBy(report => report.Gateway).Count(), busiest.SelectMany(own => own.OrderByDescending(count => count.Requests)).ToList());
    }

    private void Trim()
    {
        while (_reports.TryPeek(out var oldest) && (_reports.Count > MaximumReports || time.GetElapsedTime(oldest.At) >= Length))
            _reports.Dequeue();
    }
}

/// <summary>The requests of the last minute.</summary>
/// <param name="Gateways">The number of gateways that reported.</param>
/// <param name="Devices">The devices of the busiest subscribers.</param>
[GenerateSerializer, Immutable, Alias("pim.TrafficTotals")]
internal sealed record TrafficTotals([property: Id(0)] int Gateways, [property: Id(1)] IReadOnlyList<RequestCount> Devices);
