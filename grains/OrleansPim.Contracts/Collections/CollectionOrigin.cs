namespace OrleansPim.Contracts.Collections;

/// <summary>The origin of a collection that appears in a subscriber's home but is not stored in their ledger.</summary>
[GenerateSerializer, Immutable, Alias("pim.CollectionOrigin")]
public sealed record CollectionOrigin
{
    /// <summary>Gets the subscriber who shares the collection, or <see langword="null"/> if it does not belong to another subscriber.</summary>
    [Id(0)]
    public SubscriberId? Owner { get; init; }

    /// <summary>Gets a value indicating whether the items are read-only.</summary>
    [Id(1)]
    public bool IsReadOnly { get; init; }

    /// <summary>
    /// Gets the epoch of the collection's sync tokens, or <see langword="null"/> if the collection is currently unreadable and its contents are unknown.
    /// </summary>
    [Id(2)]
    public Guid? Epoch { get; init; }
}
