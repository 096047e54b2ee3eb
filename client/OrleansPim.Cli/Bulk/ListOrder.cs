using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>Applies one action to a list of subscribers, in batches.</summary>
internal static class ListOrder
{
    /// <summary>Calls the node for one part after the other. Each call names the whole list, so that a second person approves it once.</summary>
    /// <param name="client">The node.</param>
    /// <param name="ids">The subscriber ids. Their order does not affect the approval.</param>
    /// <param name="size">How many subscribers are named in one call.</param>
    /// <param name="call">Makes one call.</param>
    /// <exception cref="AdministrationException">
    /// A call failed. The calls after a refused call are still made, so that the approver sees the whole list.
    /// </exception>
    public static async Task GiveAsync(
        AdministrationClient client, IEnumerable<string> ids, int size, Func<AdministrationClient, IReadOnlyList<string>, Task> call)
    {
        var refusals = new HashSet<string>(StringComparer.Ordinal);
        foreach (var parts in ids.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Chunk(size).Chunk(ListDigest.MaximumParts))
        {
            var whole = client.ForList([.. parts.Select(ListDigest.Of)]);
            foreach (var part in parts)
            {
                try
                {
                    await call(whole, part).ConfigureAwait(false);
                }
                catch (AdministrationException exception) when (exception.Error == AdministrationError.Refused)
                {
                    refusals.Add(exception.Message);
                }
            }
        }

        if (refusals.Count > 0)
            throw new AdministrationException(AdministrationError.Refused, string.Join(' ', refusals));
    }

    /// <summary>Lists the subscribers for whom nothing was done.</summary>
    public static string Name(IReadOnlyCollection<string> ids)
    {
        var first = ids.Min(StringComparer.Ordinal);
        return ids.Count > 1 ? string.Create(CultureInfo.InvariantCulture, $"{first} and {ids.Count - 1:N0} more") : first ?? "nobody";
    }
}
