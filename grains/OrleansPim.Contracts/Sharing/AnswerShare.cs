namespace OrleansPim.Contracts.Sharing;

/// <summary>Records the recipient's answer to a share in the owner's ledger.</summary>
/// <param name="Pass">The share and the recipient who answers.</param>
/// <param name="State">The answer.</param>
/// <param name="Name">The name in the recipient's profile, or <see langword="null"/> if it is not disclosed.</param>
[GenerateSerializer, Immutable, Alias("pim.AnswerShare")]
public sealed record AnswerShare(
    [property: Id(0)] SharePass Pass, [property: Id(1)] ShareState State, [property: Id(2)] string? Name) : ShareChange;
