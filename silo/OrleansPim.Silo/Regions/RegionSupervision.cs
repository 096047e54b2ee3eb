using Microsoft.Extensions.Options;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions;

/// <summary>Lets the regions be watched as long as the process runs, and compared by those who hold ledgers.</summary>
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
