using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Reads the settings of each Azure region's account at the start and then hourly, for the warnings of <c>pim status</c>.</summary>
internal sealed partial class AccountWatch(ConfiguredRegions regions, TimeProvider time, ILogger<AccountWatch> logger) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(regions.Clouds.Select(cloud => cloud.Value is AzureRegionStore azure ? WatchAsync(cloud.Key, azure, stoppingToken) : Task.CompletedTask));

    private async Task WatchAsync(RegionName region, AzureRegionStore store, CancellationToken cancellationToken)
    {
        while (true)
        {
            var delay = Interval;
            try
            {
                await store.InspectAccountAsync(cancellationToken);
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                // The node serves without these warnings, so no failure may end it. A credential need not have this permission.
                LogUnknown(region, failure.Message);
                delay = failure is RegionUnavailableException { Reason: not RegionFailure.Denied } ? RetryDelay : Interval;
            }

            await Task.Delay(delay, time, cancellationToken);
        }
    }

    [LoggerMessage(5033, LogLevel.Information, "The redundancy of region {Region}'s storage account could not be checked: {Reason}")]
    private partial void LogUnknown(RegionName region, string reason);
}
