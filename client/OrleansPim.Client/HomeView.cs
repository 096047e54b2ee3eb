namespace OrleansPim.Client;

/// <summary>A subscriber's home with one collection from another source.</summary>
internal sealed record HomeView(SubscriberInfo Info, ICollectionSource Source)
{
    public async Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        await Source.DescribeAsync(consistency, cancellationToken).ConfigureAwait(false) is { } collection
            ? Info with { Collections = [.. Info.Collections, collection] }
            : Info;

    public async Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) =>
        (await GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false)).Collections;

    public bool Touches(ChangeRequest request) => request.Changes.Any(change => change.Collection == Source.Id);
}
