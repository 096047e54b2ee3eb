namespace OrleansPim.Contracts.Changes;

/// <summary>Deletes a collection with all its items and, for photos, its subfolders. They remain in the history.</summary>
[GenerateSerializer, Immutable, Alias("pim.DeleteCollection")]
public sealed record DeleteCollection : Change
{
    /// <summary>
    /// Gets a value indicating whether to refuse with <see cref="RefusalReason.CollectionNotEmpty"/> if the collection or a subfolder contains an item. This
    /// protects items that were added after the caller emptied the collection.
    /// </summary>
    [Id(0)]
    public bool MustBeEmpty { get; init; }
}
