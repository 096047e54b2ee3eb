using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>Mounts received shares (links) in the subscriber's own homes, because iPhones look for collections nowhere else.</summary>
internal sealed class LinkProvider(PimClient client) : ICollectionProvider
{
    public bool Serves(CollectionId id) => ShareId.Of(id) is not null;

    public ICollectionSource Open(SubscriberClient subscriber, SubscriberInfo info, CollectionId id) =>
        client.SharesOf(subscriber).AfterCheck().Open(info, id);

    public async Task<IReadOnlyList<CollectionInfo>> ListAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        if (info.Shares is not { Links: { Count: > 0 } links })
            return [];
        var accepted = links.Where(link => link.State == ShareState.Accepted);
        var shares = await client.SharesOf(subscriber).AfterCheck().ListAsync(accepted, info.Profile?.Language, cancellationToken);
        return [.. shares.Select(share => share.Collection)];
    }
}
