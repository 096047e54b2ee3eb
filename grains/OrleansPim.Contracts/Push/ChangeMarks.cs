namespace OrleansPim.Contracts.Push;

/// <summary>The current position of every collection in a subscriber's homes. Compare two instances to find out what changed between them.</summary>
/// <param name="Sequence">The sequence number of the newest committed entry.</param>
/// <param name="Hints">The number of <see cref="LinkHint"/>s that the activation has received.</param>
/// <param name="Stamp">The <see cref="DeviceInfo.Stamp"/> of the requesting device, or <see langword="null"/> if it is signed out.</param>
/// <param name="Collections">
/// The sequence number of each collection. For a share mount, it is that of the newest hint, or 0 if the activation has received none.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.ChangeMarks")]
public sealed record ChangeMarks(
    [property: Id(0)] long Sequence,
    [property: Id(1)] long Hints,
    [property: Id(2)] long? Stamp,
    [property: Id(3)] IReadOnlyDictionary<CollectionId, long> Collections)
{
    /// <summary>Gets the ledger's epoch, within which sequence numbers never repeat. An older silo leaves it empty.</summary>
    [Id(4)]
    internal Guid Epoch { get; init; }

    /// <summary>
    /// Gets the number of all photo folders below the root, if <see cref="Collections"/> has only those that changed after the caller's sequence number.
    /// Otherwise <see langword="null"/>.
    /// </summary>
    [Id(5)]
    internal int? FolderCount { get; init; }

    /// <summary>Returns the collections that were changed, added or removed since earlier marks.</summary>
    public IEnumerable<CollectionId> ChangedSince(ChangeMarks earlier) => Collections
        .Where(now => !earlier.Collections.TryGetValue(now.Key, out var then) || (now.Value != then && now.Value != 0))
        .Select(now => now.Key)
        .Concat(earlier.Collections.Keys.Where(id => !Collections.ContainsKey(id)));
}
