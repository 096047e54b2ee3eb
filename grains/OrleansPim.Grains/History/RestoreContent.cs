using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.History;

/// <summary>Checks that the regions still have the content which a restore needs.</summary>
/// <param name="chunks">The subscriber's chunks.</param>
/// <param name="condemnationsSeen">The ledger's count of condemnations before any content was looked up.</param>
internal sealed class RestoreContent(ContentChunks chunks, long condemnationsSeen)
{
    /// <summary>Describes the items that <see cref="LeaveOutExpiredAsync"/> has left out; <see langword="null"/> if there are none.</summary>
    public static ExpiredItems? Describe(RestoreScope scope)
    {
        if (scope.Expired.Count == 0)
            return null;
        var names = scope.Expired.Select(place => $"{place.Collection.Name}/{place.Item}".TrimStart('/')).Order(StringComparer.Ordinal);
        return new ExpiredItems(scope.Expired.Count, [.. names.Take(ExpiredItems.MaximumNames)]);
    }

    /// <summary>Leaves out the items whose content is gone, so that the others can be restored.</summary>
    /// <exception cref="InvalidException">No other item would change.</exception>
    public async Task<RestoreScope> LeaveOutExpiredAsync(SubscriberState now, SubscriberState past, RestoreScope scope, CancellationToken cancellationToken)
    {
        var differences = await new RestoreWork(past, scope).CompareAsync(now, cancellationToken);
        var missing = await FindMissingAsync(now, past, differences, cancellationToken);
        var gone = await FindGoneAsync(now, missing, cancellationToken);
        if (gone.Count == 0)
            return scope;
        var expired = missing.Where(one => SubscriberState.ChunksOf(one.Item.Content).Any(gone.Contains))
            .Select(one => new RestoreDifference(one.Collection, one.Item.Name)).ToHashSet();
        var changesOthers = differences.Any(difference => difference.Item is not null && !expired.Contains(difference));
        return changesOthers ? scope with { Expired = expired } : throw Refusal();
    }

    /// <summary>Ensures that the content of all restored items is on a quorum.</summary>
    /// <returns>The items whose bodies must be restored.</returns>
    /// <exception cref="InvalidException">Some content is gone.</exception>
    public async Task<IReadOnlyList<(CollectionId Collection, StoredItem Item)>> EnsureAsync(
        SubscriberState now, SubscriberState past, IReadOnlyList<RestoreDifference> differences, CancellationToken cancellationToken)
    {
        var missing = await FindMissingAsync(now, past, differences, cancellationToken);
        var gone = await FindGoneAsync(now, missing, cancellationToken);
        return gone.Count == 0 ? missing : throw Refusal();
    }

    private static InvalidException Refusal() => new(
        InvalidReason.ContentMissing, "A photo or long item of that time has been garbage-collected. Choose a later time, or restore from the vault.")
    {
        IsContentGone = true,
    };

    private static async Task<IReadOnlyList<(CollectionId Collection, StoredItem Item)>> FindMissingAsync(
        SubscriberState now, SubscriberState past, IReadOnlyList<RestoreDifference> differences, CancellationToken cancellationToken)
    {
        var missing = new List<(CollectionId Collection, StoredItem Item)>();
        await Slices.ForEachAsync(differences, Add, cancellationToken);
        return missing;

        void Add(RestoreDifference difference)
        {
            var (id, name) = difference;
            if (name is not null && past.FindCollection(id)?.Items.Find(name) is { } item
                && (now.FindCollection(id)?.Items.Find(name) is not { } present || ItemTag.Of(present) != ItemTag.Of(item)))
                missing.Add((id, item));
        }
    }

    // Chunks that a current item references are not checked: they exist, or are already known to be lost.
    private async Task<HashSet<BlobHash>> FindGoneAsync(
        SubscriberState now, IReadOnlyList<(CollectionId Collection, StoredItem Item)> missing, CancellationToken cancellationToken)
    {
        var wanted = missing.SelectMany(one => SubscriberState.ChunksOf(one.Item.Content)).ToHashSet();
        if (wanted.Count > 0)
            await Slices.ForEachAsync(now.Chunks(), chunk => wanted.Remove(chunk), cancellationToken);
        var gone = new HashSet<BlobHash>();
        await foreach (var chunk in chunks.FindGoneAsync(wanted, condemnationsSeen, cancellationToken))
            gone.Add(chunk);
        return gone;
    }
}
