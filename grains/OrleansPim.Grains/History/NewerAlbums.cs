using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Tells a restore which albums others have changed after <see cref="RestoreScope.LastSeen"/>. Like newer items, they stay as they are.</summary>
/// <param name="Changed">The properties that others changed before the restore began.</param>
/// <param name="AtStart">The root folder's properties when it began.</param>
/// <remarks>A property has no sequence of its own, so this reads the entries.</remarks>
internal sealed record NewerAlbums(IReadOnlySet<string> Changed, IReadOnlyDictionary<string, string> AtStart)
{
    /// <returns><see langword="null"/> if the past has no root folder.</returns>
    public static async Task<NewerAlbums?> FindAsync(
        Ledger<SubscriberState> ledger, SubscriberState past, RestoreScope scope, CancellationToken cancellationToken)
    {
        if (past.FindCollection(CollectionId.Photos) is not { } then || ledger.Committed.FindCollection(CollectionId.Photos) is not { } now)
            return null;
        var changed = new HashSet<string>(StringComparer.Ordinal);
        if (scope.LastSeen < ledger.Committed.Sequence && !PhotoRecords.In(then.Stored.Properties).SequenceEqual(PhotoRecords.In(now.Stored.Properties)))
            await ledger.AggregateAsync(Math.Max(scope.LastSeen, EntryWalk.StartOf(ledger)), DateTimeOffset.MinValue, changed, Add, cancellationToken);
        return new NewerAlbums(changed, PropertyList.ToDictionary(now.Stored.Properties));

        HashSet<string> Add(HashSet<string> found, Entry entry)
        {
            var mutations = scope.IsOfOthers(entry.Sequence) ? EntryContent.Parser.ParseFrom(entry.Content).Mutations : [];
            found.UnionWith(mutations.Select(mutation => mutation.CollectionPropertiesSet).Where(set => set?.Key.ToId() == CollectionId.Photos)
                .SelectMany(set => set.Changes).Select(change => change.Name));
            return found;
        }
    }

    /// <summary>Drops the changes of newer albums.</summary>
    /// <param name="changes">What the restore would change in the root folder.</param>
    /// <param name="present">The properties that the folder has now.</param>
    public IEnumerable<PropertyChange> LeaveOut(IEnumerable<PropertyChange> changes, StoredProperties? present)
    {
        var now = PropertyList.ToDictionary(present);
        return changes.Where(change => !PhotoPropertyNames.Contains(change.Name)
            || (!Changed.Contains(change.Name) && now.GetValueOrDefault(change.Name) == AtStart.GetValueOrDefault(change.Name)));
    }
}
