namespace OrleansPim.Contracts.Items;

/// <summary>A request for a page of a collection.</summary>
[GenerateSerializer, Immutable, Alias("pim.ListRequest")]
public sealed record ListRequest
{
    /// <summary>The maximum number of items in a page.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>The maximum total size of the bodies in a page, in bytes. A page ends early if the next body would exceed it.</summary>
    public const int MaximumPageBytes = 4 * 1024 * 1024;

    /// <summary>Gets the collection to list.</summary>
    [Id(0)]
    public required CollectionId Collection { get; init; }

    /// <summary>Gets the name after which the page starts, or <see langword="null"/> to start at the beginning.</summary>
    [Id(1)]
    public ItemName? After { get; init; }

    /// <summary>Gets the maximum number of items: 1 to <see cref="MaximumLimit"/>.</summary>
    [Id(2)]
    public int Limit { get; init; } = MaximumLimit;

    /// <summary>Gets a value indicating whether to include inline bodies.</summary>
    [Id(3)]
    public bool WithBodies { get; init; }
}
