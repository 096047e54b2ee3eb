using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Phones;

/// <summary>What one task of a phone costs a node that does not have the subscriber in memory.</summary>
/// <param name="Reads">Reads of region stores.</param>
/// <param name="Bytes">Bytes that the stores returned for subscribers; 0 from a build without that metric.</param>
/// <param name="FileBytes">Bytes that the process read from files, which any build tells.</param>
/// <param name="Memory">Bytes of heap that stay in use.</param>
/// <param name="Milliseconds">Processor time.</param>
internal sealed record ColdCost(double Reads, double Bytes, double FileBytes, double Memory, double Milliseconds)
{
    private const int RoundTripSamples = 5;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(500);

    private static TimeProvider Time => TimeProvider.System;

    /// <summary>Runs the task once for each phone, one at a time, and subtracts what the node does while it is idle.</summary>
    public static async Task<ColdCost> MeasureAsync(PhoneNode node, PollingPhone[] phones, Func<PollingPhone, Task> task, CancellationToken cancellationToken)
    {
        await EvictAsync(node, phones, cancellationToken);
        var heap = await node.MeasureHeapAsync(cancellationToken);
        var idle = await Counters.ReadAsync(node, cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(2), Time, cancellationToken);
        var before = await Counters.ReadAsync(node, cancellationToken);
        foreach (var phone in phones)
            await task(phone);
        var after = await Counters.ReadAsync(node, cancellationToken);
        var memory = (await node.MeasureHeapAsync(cancellationToken) - heap) / phones.Length;
        var share = Time.GetElapsedTime(before.At, after.At) / Time.GetElapsedTime(idle.At, before.At);
        return new ColdCost(Each(at => at.Reads), Each(at => at.Bytes), Each(at => at.FileBytes), memory, Each(at => at.Milliseconds));

        double Each(Func<Counters, double> figure) =>
            Math.Max(0, figure(after) - figure(before) - (share * (figure(before) - figure(idle)))) / phones.Length;
    }

    /// <summary>Counts the sequential round trips to the regions, by delaying each one.</summary>
    public static async Task<double> CountRoundTripsAsync(
        PhoneNode node, PollingPhone[] all, Func<PollingPhone, Task> task, CancellationToken cancellationToken)
    {
        var phones = all.Take(RoundTripSamples).ToArray();
        await EvictAsync(node, phones, cancellationToken);
        await node.DelayRegionsAsync(RoundTrip, cancellationToken);
        var trips = new List<double>();
        foreach (var phone in phones)
        {
            var start = Time.GetTimestamp();
            await task(phone);
            trips.Add(Time.GetElapsedTime(start) / RoundTrip);
        }

        await node.DelayRegionsAsync(TimeSpan.Zero, cancellationToken);
        return trips.Order().ElementAt(trips.Count / 2);
    }

    /// <summary>Deactivates the subscribers, and gives their upkeep a moment.</summary>
    public static async Task EvictAsync(PhoneNode node, PollingPhone[] phones, CancellationToken cancellationToken)
    {
        foreach (var phone in phones)
            await node.EvictAsync(phone);
        await Task.Delay(Settling, Time, cancellationToken);
    }

    private sealed record Counters(long At, double Reads, double Bytes, double FileBytes, double Milliseconds)
    {
        public static async Task<Counters> ReadAsync(PhoneNode node, CancellationToken cancellationToken)
        {
            var metrics = await node.ReadMetricsAsync(cancellationToken);
            return new Counters(
                Time.GetTimestamp(),
                metrics.Sum("pim_replica_ops_total", "op=\"read\""),
                metrics.Sum("pim_replica_bytes_total", "op=\"read\"", "cause=\"phone\""),
                node.Process.ReadBytes,
                node.Process.ProcessorTime.TotalMilliseconds);
        }
    }
}
