using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Reports;

/// <summary>Computes request counts and latencies for each second of a drill.</summary>
internal static class Timeline
{
    /// <summary>A slower request is assumed to have waited for a silo's failover. The tests of such faults use the same threshold.</summary>
    public const double SlowMilliseconds = 2_000;

    /// <summary>Returns the statistics of each second up to the last response.</summary>
    public static IReadOnlyList<DrillSecond> Of(IReadOnlyList<RequestRecord> requests)
    {
        var bySecond = requests.ToLookup(request => (int)(request.End / 1000));
        var count = requests.Count == 0 ? 0 : bySecond.Max(second => second.Key) + 1;
        return [.. Enumerable.Range(0, count).Select(second => Count(second, [.. bySecond[second]]))];
    }

    /// <summary>Returns a latency quantile of the acknowledged writes, in milliseconds; <see langword="null"/> if there are none.</summary>
    public static double? Quantile(IEnumerable<RequestRecord> requests, double share)
    {
        var times = requests.Where(request => request.IsAcknowledged).Select(request => request.Milliseconds).Order().ToList();
        return times.Count == 0 ? null : Math.Round(times[Math.Min(times.Count - 1, (int)(times.Count * share))], 2);
    }

    /// <summary>Finds the time from which 99 % of the requests in every second are answered within <see cref="SlowMilliseconds"/>.</summary>
    /// <param name="requests">All requests.</param>
    /// <param name="from">The start of the examined period, in milliseconds.</param>
    /// <param name="to">The end of the examined period, in milliseconds.</param>
    /// <returns>
    /// Seconds after <paramref name="from"/>; <see langword="null"/> if the last second still fails. A second without requests counts as failed.
    /// </returns>
    public static double? ServedAgain(IReadOnlyList<RequestRecord> requests, double from, double to)
    {
        var bySecond = requests.Where(request => request.At >= from && request.At < to).ToLookup(request => (int)((request.At - from) / 1000));
        var whole = (int)((to - from) / 1000);
        var lastBad = Enumerable.Range(0, whole).LastOrDefault(second => !IsServed([.. bySecond[second]]), -1);
        return lastBad == whole - 1 ? null : lastBad + 1;
    }

    // A response that had to wait for a failover counts as a failure, because the client noticed the fault.
    private static bool IsServed(IReadOnlyList<RequestRecord> requests) =>
        requests.Count > 0 && requests.Count(request => request.IsAnswered && request.Milliseconds < SlowMilliseconds) >= 0.99 * requests.Count;

    private static DrillSecond Count(int second, IReadOnlyList<RequestRecord> requests) => new(
        second,
        requests.Count(request => request.IsAcknowledged),
        requests.Count(request => !request.IsWrite && request.IsAnswered),
        requests.Count(request => !request.IsAnswered),
        Quantile(requests, 0.5),
        Quantile(requests, 0.99));
}
