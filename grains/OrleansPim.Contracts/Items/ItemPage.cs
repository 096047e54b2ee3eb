namespace OrleansPim.Contracts.Items;

/// <summary>A page of a collection's items, ordered by name.</summary>
[GenerateSerializer, Immutable, Alias("pim.ItemPage")]
public sealed record ItemPage
{
    /// <summary>Gets the items of this page.</summary>
    [Id(0)]
    public required IReadOnlyList<Item> Items { get; init; }

    /// <summary>Gets the name after which the next page starts, or <see langword="null"/> on the last page.</summary>
    [Id(1)]
    public ItemName? After { get; init; }

    /// <summary>Gets the collection as of this page.</summary>
    [Id(2)]
    public required CollectionInfo Collection { get; init; }
}
