namespace OrleansPim.Contracts.History;

/// <summary>The number of changes of one kind in one collection.</summary>
/// <param name="Collection">The collection. For a move, the destination.</param>
/// <param name="Kind">The kind of item.</param>
/// <param name="Change">The kind of change.</param>
/// <param name="Count">The number of changes.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeCount")]
public sealed record ChangeCount(
    [property: Id(0)] CollectionId Collection, [property: Id(1)] ItemKind Kind, [property: Id(2)] ChangeKind Change, [property: Id(3)] int Count)
{
    /// <summary>Gets the stored <c>{DAV:}displayname</c> property of the collection at that time, or <see langword="null"/> if it had none.</summary>
    [Id(4)]
    public string? DisplayName { get; init; }
}
