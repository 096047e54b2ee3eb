using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>Goes over all subscribers and asks which releases wrote to them.</summary>
internal static class ReleaseWalk
{
    /// <summary>Reads all subscribers, including those that cannot be checked now.</summary>
    /// <param name="client">The node.</param>
    /// <param name="since">Only from this time on; <see langword="null"/> for whole histories.</param>
    /// <param name="progress">Shows the progress.</param>
    /// <param name="cancellationToken">Stops the walk.</param>
    public static IAsyncEnumerable<SubscriberReleases> RunAsync(
        AdministrationClient client, string? since, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var pages = progress.WalkAsync(
            after => client.GetReleasesAsync(since, after, SubscriberList.DefaultLimit, cancellationToken),
            page => (page.Subscribers.Count, page.After),
            cancellationToken);
        return pages.SelectMany(page => page.Subscribers);
    }
}
