namespace OrleansPim.Contracts.Changes;

/// <summary>The result of a <see cref="ChangeRequest"/>.</summary>
[GenerateSerializer, Immutable, Alias("pim.ChangeResult")]
public sealed record ChangeResult
{
    /// <summary>Gets the sequence number of the entry that contains the change, or 0 if it was refused.</summary>
    [Id(0)]
    public required long Sequence { get; init; }

    /// <summary>Gets the reason why nothing changed, or <see langword="null"/> if the change is committed, that is, durable on a quorum of regions.</summary>
    [Id(1)]
    public ChangeRefusal? Refusal { get; init; }

    /// <summary>Gets the outcome of each change, in order. The list is empty if the request was refused.</summary>
    [Id(2)]
    public IReadOnlyList<ChangeOutcome> Outcomes { get; init; } = [];

    /// <summary>Gets a value indicating whether the change is committed.</summary>
    public bool IsCommitted => Refusal is null;
}
