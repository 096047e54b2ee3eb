using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>The copies of one ledger's immutable blobs in the regions, with their versions.</summary>
/// <remarks>A region is listed completely or not at all, because the garbage collector's rule G2 takes a blob's absence as proof that no copy exists.</remarks>
internal sealed class LedgerListing
{
    private readonly Dictionary<Region, Dictionary<BlobKey, BlobInfo>> _regions = [];

    private LedgerListing()
    {
    }

    /// <summary>The blobs that at least one region stores, each with the length of its longest copy.</summary>
    public IReadOnlyDictionary<BlobKey, long> Blobs => _regions.Values.SelectMany(region => region.Values)
        .GroupBy(blob => blob.Key).ToDictionary(blob => blob.Key, blob => blob.Max(copy => copy.Length));

    /// <summary>The copies in each region that was listed.</summary>
    public IReadOnlyDictionary<Region, Dictionary<BlobKey, BlobInfo>> Regions => _regions;

    /// <summary>Why each of the other regions was not listed.</summary>
    public Dictionary<Region, string> Unlisted { get; } = [];

    /// <summary>Lists all regions.</summary>
    /// <exception cref="QuorumUnavailableException">A region cannot be listed or has no vote, so its contents are unknown.</exception>
    public static Task<LedgerListing> ReadAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken) =>
        ReadAsync(settings, id, tolerated: 0, cancellationToken);

    /// <summary>Lists the regions that vote and respond.</summary>
    /// <exception cref="QuorumUnavailableException">Those are fewer than a quorum.</exception>
    public static Task<LedgerListing> ReadQuorumAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken) =>
        ReadAsync(settings, id, settings.Regions.Quorum.Tolerated, cancellationToken);

    private static async Task<LedgerListing> ReadAsync(LedgerSettings settings, LedgerId id, int tolerated, CancellationToken cancellationToken)
    {
        var listing = new LedgerListing();
        foreach (var region in settings.Regions.Regions)
        {
            try
            {
                if (!region.Standing.HasVote)
                    throw new QuorumUnavailableException($"Region {region.Name} currently has no vote: {region.Standing.Reason}");
                Dictionary<BlobKey, BlobInfo> blobs = [];
                foreach (var prefix in CondemnedBlobs.Prefixes)
                    await ReadAsync(settings, region, $"{prefix}{id.Value}/", blobs, cancellationToken);
                listing._regions[region] = blobs;
            }
            catch (QuorumUnavailableException exception) when (listing.Unlisted.Count < tolerated)
            {
                listing.Unlisted[region] = exception.Message;
            }
        }

        return listing;
    }

    /// <summary>Adds the immutable blobs that one region stores under a prefix to <paramref name="blobs"/>. Other keys are strays, and are ignored.</summary>
    /// <exception cref="QuorumUnavailableException">The region cannot be listed now.</exception>
    public static async Task ReadAsync(
        LedgerSettings settings, Region region, string prefix, Dictionary<BlobKey, BlobInfo> blobs, CancellationToken cancellationToken)
    {
        await foreach (var page in ReadPagesAsync(settings, region, prefix, cancellationToken))
        {
            foreach (var blob in page.Blobs.Where(blob => LedgerKeys.IsImmutable(blob.Key)))
                blobs[blob.Key] = blob;
        }
    }

    /// <summary>Lists all pages of a region's blobs under a prefix.</summary>
    /// <exception cref="QuorumUnavailableException">The region cannot be listed now.</exception>
    public static IAsyncEnumerable<BlobPage> ReadPagesAsync(LedgerSettings settings, Region region, string prefix, CancellationToken cancellationToken) =>
        RegionListing.ReadPagesAsync(after => ReadPageAsync(settings, region, prefix, after, cancellationToken));

    /// <summary>Lists one page of a region's blobs under a prefix.</summary>
    /// <exception cref="QuorumUnavailableException">The region cannot be listed now.</exception>
    public static async Task<BlobPage> ReadPageAsync(
        LedgerSettings settings, Region region, string prefix, BlobKey? after, CancellationToken cancellationToken)
    {
        try
        {
            return await settings.NewStore(region).ListAsync(prefix, after, IRegionStore.MaximumPageSize, cancellationToken);
        }
        catch (Exception exception) when (exception is RegionUnavailableException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new QuorumUnavailableException($"Region {region.Name} cannot currently be listed: {exception.Message}");
        }
    }
}
