namespace OrleansPim.Contracts.Items;

/// <summary>An item, with its body if the body is inline.</summary>
[GenerateSerializer, Immutable, Alias("pim.Item")]
public sealed record Item
{
    /// <summary>Gets the metadata of the item.</summary>
    [Id(0)]
    public required ItemInfo Info { get; init; }

    /// <summary>
    /// Gets the exact bytes of the stored body, which the caller must not modify. It is <see langword="null"/> if the body was not requested or must be read
    /// from <see cref="ItemInfo.Content"/>.
    /// </summary>
    [Id(1)]
    public byte[]? Body { get; init; }
}
