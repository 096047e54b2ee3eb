using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Gateway;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Periodically counts each region's contents and caches the result. The interval grows with the number of blobs.</summary>
/// <remarks>Concurrent reads are safe; runs must not overlap.</remarks>
internal sealed partial class CensusTaker(
    RegionSet regions, SharedCensus shared, NodeSettings settings, IOptions<GatewayOptions> gateway, TimeProvider time, ILogger<CensusTaker> logger)
    : IPeriodicJob
{
    /// <summary>The target for the average listing rate per region.</summary>
    private const double BlobsPerSecond = 100;

    /// <summary>The share of new subscribers that outdates a count.</summary>
    private const double OutdatingGrowth = 0.5;

    /// <summary>The minimum interval between counts of folders, and the delay after a failed count.</summary>
    private static readonly TimeSpan FolderGap = TimeSpan.FromSeconds(5);

    /// <summary>The minimum interval for cloud stores, which charge for listings.</summary>
    private static readonly TimeSpan ContainerGap = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestGap = TimeSpan.FromDays(1);

    /// <summary>How often the result is read while another silo is counting.</summary>
    private static readonly TimeSpan SharedPoll = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _bytes = new();
    private volatile CensusReport? _report;
    private long _blobs;

    public TimeSpan Period => FolderGap;

    /// <summary>The subscriber statistics; <see langword="null"/> before the first count.</summary>
    public CensusReport? Report => _report;

    /// <summary>The number of blobs in a region; 0 before the first count.</summary>
    public long Blobs => Interlocked.Read(ref _blobs);

    private bool ArePaidFor => settings.Node.Regions.Any(region => !region.IsFolder);

    /// <summary>A region's bytes at its last complete count; <see langword="null"/> before the first.</summary>
    public long? BytesOf(RegionName region) => _bytes.TryGetValue(region.Value, out var bytes) ? bytes : null;

    /// <summary>The wait after a count of so many blobs.</summary>
    public static TimeSpan GapAfter(long blobs, bool arePaidFor) =>
        TimeSpan.FromSeconds(Math.Clamp(blobs / BlobsPerSecond, (arePaidFor ? ContainerGap : FolderGap).TotalSeconds, LongestGap.TotalSeconds));

    /// <summary>The wait after a count. It is shorter while subscribers are added quickly, because estimates rest on their number.</summary>
    public static TimeSpan GapAfter(CensusResult result, bool arePaidFor)
    {
        var (shortest, usual) = (GapAfter(0, arePaidFor).TotalSeconds, GapAfter(result.Blobs, arePaidFor).TotalSeconds);
        var untilOutdated = result.NewSubscribersPerSecond > 0 ? OutdatingGrowth * result.Report.Subscribers / result.NewSubscribersPerSecond : usual;
        return TimeSpan.FromSeconds(Math.Clamp(untilOutdated, shortest, usual));
    }

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Survey);
        await Task.Delay(await shared.GetAsync(CountAsync, cancellationToken) is { } result ? Publish(result) : FolderGap, time, cancellationToken);
    }

    // Returns the wait until the next count. A result that another silo stored may be old.
    private TimeSpan Publish(CensusResult result)
    {
        Interlocked.Exchange(ref _blobs, result.Blobs);
        foreach (var region in regions.Regions.Select(region => region.Name.Value).Where(result.Bytes.ContainsKey))
            _bytes[region] = result.Bytes[region];
        _report = result.Report;
        var gap = GapAfter(result, ArePaidFor);
        var remaining = gap - (time.GetUtcNow() - result.Report.At);
        return TimeSpan.FromTicks(Math.Clamp(remaining.Ticks, Math.Min(gap.Ticks, SharedPoll.Ticks), gap.Ticks));
    }

    private async Task<CensusResult?> CountAsync(CancellationToken cancellationToken)
    {
        var bytes = new Dictionary<string, long>();
        var (quota, startedAt, counts) = (gateway.Value.SubscriberQuota, time.GetTimestamp(), new List<RegionCensus>());

        // The contents of a region without a vote are unreliable.
        foreach (var region in regions.Regions.Where(region => region.Standing.HasVote))
        {
            try
            {
                var census = new RegionCensus(quota, ArePaidFor ? RegionCensus.PaidPageLength : RegionCensus.PageLength);
                await census.TakeAsync(region.Store, time, cancellationToken);
                bytes[region.Name.Value] = census.Bytes;
                counts.Add(census);
            }
            catch (Exception exception) when (exception is RegionUnavailableException or TimeoutException)
            {
                // The region keeps its previous count. Its diagnosis reports the failure.
                LogUncounted(region.Name, exception.Message);
            }
        }

        if (counts.MaxBy(census => (census.Subscribers, census.Blobs)) is not { } fullest)
            return null;
        var seconds = Math.Round(time.GetElapsedTime(startedAt).TotalSeconds / counts.Count, 3);
        var report = new CensusReport(time.GetUtcNow(), seconds, fullest.Subscribers, quota, fullest.NearQuota, fullest.LargestBytes);
        return new CensusResult(report with { Nearest = fullest.Nearest }, fullest.Blobs, bytes) { NewSubscribersPerSecond = GrowthUntil(report) };
    }

    private double GrowthUntil(CensusReport report) =>
        _report is { } before && report.At > before.At ? (report.Subscribers - before.Subscribers) / (report.At - before.At).TotalSeconds : 0;

    [LoggerMessage(5521, LogLevel.Debug, "The census of region {Region} failed: {Reason}")]
    private partial void LogUncounted(RegionName region, string reason);
}
