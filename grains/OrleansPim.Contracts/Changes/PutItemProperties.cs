namespace OrleansPim.Contracts.Changes;

/// <summary>Sets and removes dead properties of one item. Its body and ETag do not change.</summary>
[GenerateSerializer, Immutable, Alias("pim.PutItemProperties")]
public sealed record PutItemProperties : Change
{
    /// <summary>Gets the name of the item.</summary>
    [Id(0)]
    public required ItemName Name { get; init; }

    /// <summary>Gets the new values by expanded name (<c>{namespace}local</c>). A <see langword="null"/> value removes the property.</summary>
    [Id(1)]
    public required IReadOnlyDictionary<string, string?> Properties { get; init; }
}
