using OrleansPim.Client.Administration;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.AdminApi.Keys;

/// <summary>Estimates a conversion, which reads and writes each blob once in every region. Pure.</summary>
internal static class RewriteCost
{
    /// <param name="regions">The providers of the regions. The silos are assumed to run in the first.</param>
    /// <param name="blobs">The number of blobs in one region.</param>
    /// <param name="bytes">Their bytes.</param>
    /// <param name="silos">The number of silos that share the work.</param>
    /// <param name="bytesPerSecond">What each of them may read, from all regions together.</param>
    public static RewriteEstimate Estimate(IReadOnlyList<StorePrices> regions, long blobs, long bytes, int silos, long bytesPerSecond)
    {
        var (home, gigabytes) = (regions[0], bytes / 1e9);
        var requests = regions.Sum(region => region.MillionReads + region.MillionWrites) * blobs / 1e6;

        // Each blob of another region crosses to the silo and back, and the sender pays.
        var traffic = gigabytes * regions.Skip(1).Sum(
            region => region == home ? 2 * region.GigabyteBetweenRegions : region.GigabyteToInternet + home.GigabyteToInternet);
        var versions = gigabytes * regions.Sum(region => region.GigabyteMonth * region.DaysOfOldVersions / 30);
        var seconds = Math.Max((double)bytes * regions.Count / bytesPerSecond, (double)blobs / DeepScrubCycle.MaximumBatch) / silos;
        return new RewriteEstimate(bytes * regions.Count, seconds, requests + traffic, versions);
    }
}

/// <summary>The list prices of a kind of store, in dollars, as docs/reference/bill.md assumes them.</summary>
internal sealed record StorePrices(
    double MillionReads, double MillionWrites, double GigabyteMonth, double GigabyteBetweenRegions, double GigabyteToInternet, int DaysOfOldVersions)
{
    /// <summary>An old version stays for 7 days, and then for the 30 of soft delete.</summary>
    public static StorePrices Azure { get; } = new(0.44, 5.50, 0.0208, 0.02, 0.087, 37);

    public static StorePrices S3 { get; } = new(0.40, 5.00, 0.023, 0.02, 0.09, 7);

    public static StorePrices Folder { get; } = new(0, 0, 0, 0, 0, 0);

    public static StorePrices Of(RegionOptions region) => region.Azure is not null ? Azure : region.S3 is not null ? S3 : Folder;
}
