using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Restoring;

/// <summary>Lists the subscribers that have a head in the regions.</summary>
internal static class RegionSubscribers
{
    /// <summary>Lists a quorum of the regions. Each chosen head is in at least one of them.</summary>
    /// <exception cref="QuorumUnavailableException">Too few regions could be listed.</exception>
    public static async Task<IReadOnlyCollection<string>> ListAsync(LedgerSettings settings, IdRange range, CancellationToken cancellationToken)
    {
        var (ids, failures) = (new HashSet<string>(StringComparer.Ordinal), new List<string>());
        var needed = settings.Regions.Quorum.Size;
        foreach (var region in settings.Regions.Regions.Where(region => region.Standing.HasVote))
        {
            try
            {
                await foreach (var page in LedgerListing.ReadPagesAsync(settings, region, LedgerKeys.HeadPrefix, cancellationToken))
                {
                    ids.UnionWith(page.Blobs.Select(blob => blob.Key.Value[LedgerKeys.HeadPrefix.Length..])
                        .Where(id => LedgerId.IsValid(id) && range.Contains(IdRange.PositionOf(id))));
                }
            }
            catch (QuorumUnavailableException exception)
            {
                failures.Add(exception.Message);
                continue;
            }

            if (--needed == 0)
                return ids;
        }

        throw new QuorumUnavailableException($"Too few regions listed their subscribers. {string.Join(' ', failures)}");
    }
}
