using System.Globalization;
using System.Runtime.CompilerServices;
using OrleansPim.Cli.Output;
using OrleansPim.Client;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>Goes over all subscribers and asks which releases wrote to them.</summary>
internal static class ReleaseWalk
{
    /// <summary>Reads all subscribers, including those that cannot be checked now.</summary>
    /// <param name="client">The node.</param>
    /// <param name="since">Only from this time on; <see langword="null"/> for whole histories.</param>
    /// <param name="printer">Shows the progress; <see langword="null"/> for no output.</param>
    /// <param name="cancellationToken">Stops the walk.</param>
    public static async IAsyncEnumerable<SubscriberReleases> RunAsync(
        AdministrationClient client, string? since, Printer? printer, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var page in Paging.ReadAsync(
            (string? after) => client.GetReleasesAsync(since, after, SubscriberList.DefaultLimit, cancellationToken), page => page.After))
        {
            foreach (var subscriber in page.Subscribers)
                yield return subscriber;
            count += page.Subscribers.Count;
            if (page.After is { } last)
                printer?.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers checked: {count:N0}; up to {last} ..."));
        }
    }
}
