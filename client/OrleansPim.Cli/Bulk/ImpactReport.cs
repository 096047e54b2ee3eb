using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>The subscribers that a failure affects.</summary>
/// <param name="Checked">How many were looked at.</param>
/// <param name="Held">How many are held: their phones get 503.</param>
/// <param name="UnderReplicated">How many are served and lack in a region.</param>
/// <param name="Unknown">The number of subscribers that could not be checked.</param>
/// <param name="MayBeMissing">The most acknowledged changes that may be missing, summed over the subscribers with a known bound.</param>
/// <param name="Seconds">The duration of the check.</param>
/// <param name="Subscribers">The affected subscribers.</param>
/// <param name="Regions">How the regions were when the last page was read.</param>
internal sealed record ImpactReport(
    long Checked,
    long Held,
    long UnderReplicated,
    long Unknown,
    long MayBeMissing,
    double Seconds,
    IReadOnlyList<AffectedSubscriber> Subscribers,
    RegionsReport? Regions)
{
    /// <summary>Of how many something is in no region any more.</summary>
    public int Incomplete => Subscribers.Count(one => one.State == AffectedSubscriber.Incomplete);

    /// <summary>Whether nobody is affected but in the past, everybody was looked at, no full restore is unfinished, and no region lacks data for everybody.</summary>
    public bool IsClear => Regions?.Restoring is null
        && Subscribers.All(one => one.State is AffectedSubscriber.PastIncomplete or AffectedSubscriber.DeviceAhead) && (Regions?.Regions ?? []).All(IsWhole);

    /// <summary>Whether a region answers, votes, and lacks nothing that is known of.</summary>
    public static bool IsWhole(RegionReport region) => region is { Available: true, HasVote: true, Complete: true };

    /// <summary>Looks at all subscribers, page by page.</summary>
    public static async Task<ImpactReport> CollectAsync(
        AdministrationClient client, TimeProvider time, Printer? printer, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var affected = new List<AffectedSubscriber>();
        var (count, regions) = (0L, default(RegionsReport));
        await foreach (var page in Paging.ReadAsync(
            (string? after) => client.GetImpactAsync(after, ImpactPage.MaximumLimit, cancellationToken), page => page.After))
        {
            affected.AddRange(page.Affected);
            (count, regions) = (count + page.Checked, page.Regions);
            if (page.After is { } last)
                printer?.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers checked: {count:N0}; affected: {affected.Count:N0}; up to {last} ..."));
        }

        return new ImpactReport(
            count,
            affected.Count(one => one.State == AffectedSubscriber.Held),
            affected.Count(one => one.State == AffectedSubscriber.UnderReplicated),
            affected.Count(one => one.State == AffectedSubscriber.Unknown),
            affected.Where(one => one.State == AffectedSubscriber.Held).Sum(one => one.MayBeMissing ?? 0),
            time.GetElapsedTime(start).TotalSeconds,
            affected,
            regions);
    }
}
