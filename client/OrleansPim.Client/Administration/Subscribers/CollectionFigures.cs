namespace OrleansPim.Client.Administration;

/// <summary>A collection's statistics.</summary>
/// <param name="Kind"><c>addressBook</c>, <c>calendar</c> or <c>photos</c>.</param>
/// <param name="Name">The name within the kind. Empty for the root photo folder.</param>
/// <param name="Items">The number of items.</param>
/// <param name="Sequence">The entry that last changed the collection.</param>
public sealed record CollectionFigures(string Kind, string Name, int Items, long Sequence);
