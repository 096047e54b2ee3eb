namespace OrleansPim.Contracts.History;

/// <summary>Identifies the change that one entry made to one item or collection.</summary>
/// <param name="Sequence">The sequence number of the entry.</param>
/// <param name="Index">The zero-based index of the change in the entry.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeId")]
public readonly record struct ChangeId([property: Id(0)] long Sequence, [property: Id(1)] int Index);
