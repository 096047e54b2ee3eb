namespace OrleansPim.Contracts.History;

/// <summary>Names one <see cref="ChangeCount"/> of an undo's preview, or one item of it.</summary>
/// <param name="Collection">As in the count.</param>
/// <param name="Kind">As in the count.</param>
/// <param name="Change">As in the count.</param>
/// <param name="Item">The item's name in <paramref name="Collection"/>; <see langword="null"/> for everything that the count includes.</param>
[GenerateSerializer, Immutable, Alias("pim.UndoPart")]
public sealed record UndoPart(
    [property: Id(0)] CollectionId Collection, [property: Id(1)] ItemKind Kind, [property: Id(2)] ChangeKind Change, [property: Id(3)] ItemName? Item);
