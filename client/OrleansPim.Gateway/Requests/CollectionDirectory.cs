namespace OrleansPim.Gateway.Requests;

/// <summary>Finds where the items of a collection come from: the subscriber's ledger, or a provider.</summary>
/// <remarks>An id that no provider serves needs no grain call here. Thread-safe; one for a process.</remarks>
internal sealed class CollectionDirectory(IEnumerable<ICollectionProvider> providers)
{
    private readonly ICollectionProvider[] _providers = [.. providers];

    /// <summary>Returns the client through which one request accesses a collection.</summary>
    public async ValueTask<SubscriberClient> OpenAsync(SubscriberClient subscriber, CollectionId id, CancellationToken cancellationToken)
    {
        if (ProviderOf(id) is not { } provider)
            return subscriber;
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        return IsOwn(info, id) ? subscriber : subscriber.With(info, provider.Open(subscriber, info, id));
    }

    /// <summary>Lists all collections in the subscriber's homes, the subscriber's own first.</summary>
    public async ValueTask<IReadOnlyList<CollectionInfo>> ListAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        var others = await Task.WhenAll(_providers.Select(provider => provider.ListAsync(subscriber, info, cancellationToken)));
        return [.. info.Collections, .. others.SelectMany(some => some).Where(other => !IsOwn(info, other.Id))];
    }

    private static bool IsOwn(SubscriberInfo info, CollectionId id) => info.Collections.Any(collection => collection.Id == id);

    private ICollectionProvider? ProviderOf(CollectionId id)
    {
        foreach (var provider in _providers)
        {
            if (provider.Serves(id))
                return provider;
        }

        return null;
    }
}

/// <summary>Mounts collections that are not stored in a subscriber's ledger, such as shares and feeds, in that subscriber's homes.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal interface ICollectionProvider
{
    /// <summary>Whether the id can belong to this provider. The subscriber's own collection with the same id takes precedence.</summary>
    bool Serves(CollectionId id);

    /// <summary>Opens the source for such an id. It returns a source even if the collection does not exist.</summary>
    ICollectionSource Open(SubscriberClient subscriber, SubscriberInfo info, CollectionId id);

    /// <summary>Lists the provider's collections for a subscriber. It must include unavailable ones, or devices would delete their copies.</summary>
    Task<IReadOnlyList<CollectionInfo>> ListAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken);
}
