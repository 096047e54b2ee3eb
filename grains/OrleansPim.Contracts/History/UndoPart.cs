namespace OrleansPim.Contracts.History;

/// <summary>Identifies one <see cref="ChangeCount"/> of an undo preview, or one item in it.</summary>
/// <param name="Collection">The collection of the count.</param>
/// <param name="Kind">The item kind of the count.</param>
/// <param name="Change">The change kind of the count.</param>
/// <param name="Item">The item's name in <paramref name="Collection"/>; <see langword="null"/> for everything that the count includes.</param>
[GenerateSerializer, Immutable, Alias("pim.UndoPart")]
public sealed record UndoPart(
    [property: Id(0)] CollectionId Collection, [property: Id(1)] ItemKind Kind, [property: Id(2)] ChangeKind Change, [property: Id(3)] ItemName? Item);
