namespace OrleansPim.Gateway.Requests;

/// <summary>Finds where the items of a collection come from: the subscriber's ledger, or a provider.</summary>
/// <remarks>What is the subscriber's own costs no call here. Thread-safe; one for a process.</remarks>
internal sealed class CollectionDirectory(IEnumerable<ICollectionProvider> providers)
{
    private readonly ICollectionProvider[] _providers = [.. providers];

    /// <summary>The calls that serve one collection, for one request.</summary>
    public async ValueTask<SubscriberClient> OpenAsync(SubscriberClient subscriber, CollectionId id, CancellationToken cancellationToken)
    {
        if (ProviderOf(id) is not { } provider)
            return subscriber;
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        return IsOwn(info, id) ? subscriber : subscriber.With(info, provider.Open(subscriber, info, id));
    }

    /// <summary>All that is in the subscriber's homes, their own first.</summary>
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

/// <summary>Puts collections into subscribers' homes that are not in their ledgers.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal interface ICollectionProvider
{
    /// <summary>Whether one of its collections can have this address. An own one of that name comes first.</summary>
    bool Serves(CollectionId id);

    /// <summary>What is at such an address, even if that is nothing.</summary>
    ICollectionSource Open(SubscriberClient subscriber, SubscriberInfo info, CollectionId id);

    /// <summary>Those of one subscriber. What cannot be read now is among them, or devices would drop it.</summary>
    Task<IReadOnlyList<CollectionInfo>> ListAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken);
}
