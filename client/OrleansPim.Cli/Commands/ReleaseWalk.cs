using System.Globalization;
using System.Runtime.CompilerServices;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary>Goes over all subscribers and asks which releases wrote to them.</summary>
internal static class ReleaseWalk
{
    /// <summary>All subscribers, also those of whom nothing can be told now.</summary>
    /// <param name="client">The node.</param>
    /// <param name="since">Only from this time on; <see langword="null"/> for whole histories.</param>
    /// <param name="printer">Shows how far it is; <see langword="null"/> where nobody watches.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async IAsyncEnumerable<SubscriberReleases> RunAsync(
        AdministrationClient client, string? since, Printer? printer, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (count, after) = (0L, (string?)null);
        do
        {
            var page = await client.GetReleasesAsync(since, after, SubscriberList.DefaultLimit, cancellationToken).ConfigureAwait(false);
            foreach (var subscriber in page.Subscribers)
                yield return subscriber;
            (count, after) = (count + page.Subscribers.Count, page.After);
            if (after is not null)
                printer?.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers checked: {count:N0}; up to {after} ..."));
        }
        while (after is not null);
    }
}
