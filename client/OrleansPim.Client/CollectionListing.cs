using System.Runtime.CompilerServices;

namespace OrleansPim.Client;

/// <summary>Reads a whole collection page by page.</summary>
internal static class CollectionListing
{
    /// <inheritdoc cref="ISubscriberClient.ListItemsAsync"/>
    public static async IAsyncEnumerable<Item> ReadAsync(ISubscriberClient subscriber, ListRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await subscriber.ListAsync(request, cancellationToken).ConfigureAwait(false) ?? throw NoCollection(request.Collection);
            foreach (var item in page.Items)
                yield return item;
            if (page.After is not { } last)
                yield break;
            request = request with { After = last };
        }
    }

    /// <summary>Says that there is nothing to list, which is not the same as an empty list.</summary>
    public static InvalidException NoCollection(CollectionId collection) =>
        new(InvalidReason.CollectionMissing, $"The collection {collection.ToPath()} does not exist.");
}
