using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>What a lifecycle rule, a retention job or a stranger does who deletes the same in all regions.</summary>
internal static class LostBlobs
{
    /// <summary>Deletes whatever begins so.</summary>
    /// <returns>How many copies were deleted.</returns>
    public static async Task<int> DeleteEverywhereAsync(RunningNode node, string prefix)
    {
        var deleted = 0;
        foreach (var region in node.Node.Services.GetRequiredService<RegionSet>().Regions)
        {
            var page = await region.Store.ListAsync(prefix, null, IRegionStore.MaximumPageSize, CancellationToken.None);
            Assert.Null(page.After);
            foreach (var blob in page.Blobs)
                deleted += await region.Store.TryDeleteAsync(blob.Key, blob.Version, CancellationToken.None) ? 1 : 0;
        }

        return deleted;
    }
}
