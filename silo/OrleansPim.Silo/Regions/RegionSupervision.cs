using Microsoft.Extensions.Options;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions;

/// <summary>Runs the region supervisor for the life of the process, and the scrubber in processes that host ledgers.</summary>
internal sealed class RegionSupervision(
    RegionSupervisor supervisor, RegionScrubber scrubber, RegionReplacer replacer, RegionResizer resizer, IOptions<NodeOptions> options)
    : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await (options.Value.Role.HoldsLedgers()
            ? Task.WhenAll(supervisor.RunAsync(stoppingToken), scrubber.RunAsync(stoppingToken))
            : supervisor.RunAsync(stoppingToken));
        await Task.WhenAll(replacer.WaitAsync(), resizer.WaitAsync());
    }
}
