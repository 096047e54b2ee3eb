using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>Recognizes a removal and an addition of the same item as one move. Pure.</summary>
internal static class Moves
{
    /// <summary>Pairs items with the same body first, then items with the same UID: a move may also edit the item.</summary>
    /// <returns>The changes in their order; each move stands in the place of its addition.</returns>
    public static List<StoredChange> Pair(IEnumerable<StoredChange> changes)
    {
        var paired = changes.ToList();
        if (!paired.Exists(change => change.Removed is not null))
            return paired;
        Pair<ItemTag>(paired, version => ItemTag.Of(version.Item!));
        Pair<(CollectionKind, string)>(paired, version => version.Item!.Uid.Length > 0 ? (version.Place.Collection.Kind, version.Item.Uid) : null);
        return paired;
    }

    private static void Pair<TKey>(List<StoredChange> changes, Func<StoredVersion, TKey?> keyOf)
        where TKey : struct
    {
        var gone = changes.Where(change => change.Removed is not null).GroupBy(change => keyOf(change.Before!)).Where(same => same.Key is not null)
            .ToDictionary(same => same.Key!.Value, same => new Queue<StoredChange>(same));
        var moved = new HashSet<StoredChange>(ReferenceEqualityComparer.Instance);
        for (var index = 0; index < changes.Count; index++)
        {
            if (changes[index] is { Before: null, After: { Item: not null } added } && keyOf(added) is { } key
                && gone.GetValueOrDefault(key) is { Count: > 0 } same)
            {
                moved.Add(same.Peek());
                changes[index] = changes[index] with { Before = same.Dequeue().Before };
            }
        }

        changes.RemoveAll(moved.Contains);
    }
}
