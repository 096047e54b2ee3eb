using System.Collections.Concurrent;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Reads the settings of each Azure region's account at the start and then hourly, for the warnings of <c>pim status</c>.</summary>
internal sealed partial class AccountWatch(ConfiguredRegions regions, TimeProvider time, ILogger<AccountWatch> logger) : IPeriodicJob
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<RegionName, long> _checkedAt = new();

    /// <summary>How soon an account that could not be reached is tried again.</summary>
    public TimeSpan Period => TimeSpan.FromMinutes(1);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
        regions.Clouds.Select(cloud => cloud.Value is AzureRegionStore azure ? CheckAsync(cloud.Key, azure, cancellationToken) : Task.CompletedTask));

    private async Task CheckAsync(RegionName region, AzureRegionStore store, CancellationToken cancellationToken)
    {
        if (_checkedAt.TryGetValue(region, out var last) && time.GetElapsedTime(last) < Interval)
            return;
        _checkedAt[region] = time.GetTimestamp();
        try
        {
            await store.InspectAccountAsync(cancellationToken);
        }
        catch (RegionUnavailableException failure)
        {
            // A credential need not have this permission.
            LogUnknown(region, failure.Message);
            if (failure.Reason != RegionFailure.Denied)
                _checkedAt.TryRemove(region, out _);
        }
    }

    [LoggerMessage(5033, LogLevel.Information, "The redundancy of region {Region}'s storage account could not be checked: {Reason}")]
    private partial void LogUnknown(RegionName region, string reason);
}
