using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>The subscribers to whose ledgers one release wrote.</summary>
/// <param name="Release">The release's version.</param>
/// <param name="Checked">How many subscribers were looked at.</param>
/// <param name="Subscribers">The subscribers, each with the figures of this release only.</param>
/// <param name="Unknown">The subscribers that could not be checked.</param>
internal sealed record ReleaseReach(
    string Release, long Checked, IReadOnlyList<SubscriberReleases> Subscribers, IReadOnlyList<SubscriberReleases> Unknown)
{
    /// <summary>Finds them among all subscribers.</summary>
    /// <exception cref="CliException">No ledger has an entry of that release. The name may be shortened or misspelt.</exception>
    public static async Task<ReleaseReach> CollectAsync(
        AdministrationClient client, string release, string? since, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var (count, reached, unknown) = (0L, new List<SubscriberReleases>(), new List<SubscriberReleases>());
        await foreach (var subscriber in ReleaseWalk.RunAsync(client, since, progress, cancellationToken).ConfigureAwait(false))
        {
            count++;
            var own = subscriber.Releases.Where(one => one.Release == release).ToArray();
            if (subscriber.Detail is not null)
                unknown.Add(subscriber);
            else if (own.Length > 0)
                reached.Add(subscriber with { Releases = own });
        }

        if (reached.Count + unknown.Count == 0)
        {
            throw new CliException(
                ExitCode.NotFound,
                $"Version {release} did not write to any subscriber{(since is null ? "" : $" since {since}")} ({count} checked). "
                + $"Run `pim release list` for the full version names.");
        }

        return new ReleaseReach(release, count, reached, unknown);
    }
}
