using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>All releases that wrote to anybody.</summary>
/// <param name="Checked">How many subscribers were looked at.</param>
/// <param name="Releases">In the order of their first entries.</param>
/// <param name="Unknown">The subscribers that could not be checked.</param>
internal sealed record ReleaseOverview(long Checked, IReadOnlyList<ReleaseTotal> Releases, IReadOnlyList<SubscriberReleases> Unknown)
{
    /// <summary>Sums the histories of all subscribers.</summary>
    public static async Task<ReleaseOverview> CollectAsync(
        AdministrationClient client, string? since, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var (count, unknown) = (0L, new List<SubscriberReleases>());
        var totals = new Dictionary<string, ReleaseTotal>(StringComparer.Ordinal);
        await foreach (var subscriber in ReleaseWalk.RunAsync(client, since, progress, cancellationToken).ConfigureAwait(false))
        {
            count++;
            if (subscriber.Detail is not null)
                unknown.Add(subscriber);
            foreach (var one in subscriber.Releases)
            {
                var sofar = totals.GetValueOrDefault(one.Release, new ReleaseTotal(one.Release, 0, 0, one.FirstAt, one.LastAt));
                totals[one.Release] = new ReleaseTotal(
                    one.Release,
                    sofar.Subscribers + 1,
                    sofar.Entries + one.Entries,
                    one.FirstAt < sofar.FirstAt ? one.FirstAt : sofar.FirstAt,
                    one.LastAt > sofar.LastAt ? one.LastAt : sofar.LastAt);
            }
        }

        return new ReleaseOverview(count, [.. totals.Values.OrderBy(total => total.FirstAt)], unknown);
    }
}

/// <summary>The writes of one release, summed over all subscribers.</summary>
/// <param name="Release">The release's version.</param>
/// <param name="Subscribers">To how many subscribers.</param>
/// <param name="Entries">How many entries.</param>
/// <param name="FirstAt">When the first of them was made.</param>
/// <param name="LastAt">When the last of them was made.</param>
internal sealed record ReleaseTotal(string Release, long Subscribers, long Entries, DateTimeOffset FirstAt, DateTimeOffset LastAt);
