namespace OrleansPim.Contracts.History;

/// <summary>Takes back chosen changes, as new entries. Everything else stays, also what was changed later.</summary>
[GenerateSerializer, Immutable, Alias("pim.UndoRequest")]
public sealed record UndoRequest
{
    /// <summary>The most spans, and the most single changes, of one request.</summary>
    public const int MaximumChoices = 1_000;

    /// <summary>Names the order: sent again under the same id it has one effect, and the answer of the first.</summary>
    [Id(0)]
    public required RequestId Order { get; init; }

    /// <summary>Who orders it, as the history will tell; default staff.</summary>
    [Id(1)]
    public DeviceId By { get; init; } = DeviceId.Administration;

    /// <summary>The entries whose changes are taken back; 1 to <see cref="MaximumChoices"/> spans.</summary>
    [Id(2)]
    public required IReadOnlyList<ChangeSpan> Spans { get; init; }

    /// <summary>Of those changes only these; <see langword="null"/> for all.</summary>
    [Id(3)]
    public IReadOnlyList<ChangeId>? Only { get; init; }

    /// <summary>Only those in this collection and the folders below it; <see langword="null"/> for all.</summary>
    [Id(4)]
    public CollectionId? Collection { get; init; }

    /// <summary>Only those that removed something.</summary>
    [Id(5)]
    public bool OnlyRemovals { get; init; }

    /// <summary>Only those up to this time; <see langword="null"/> for all.</summary>
    [Id(6)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>Whether an item that was changed again since becomes as it was all the same; otherwise it is kept as it is now.</summary>
    [Id(7)]
    public bool Overwrites { get; init; }

    /// <summary>After how long it is told how far it is, while it goes on; <see langword="null"/> to be told only of its end.</summary>
    [Id(8)]
    public TimeSpan? Patience { get; init; }

    /// <summary>Parts of the preview that stay as they are now, at most <see cref="MaximumChoices"/>.</summary>
    /// <remarks>A silo of release 0.2 ignores this. Its previews have no <see cref="UndoResult.Samples"/>.</remarks>
    [Id(9)]
    public IReadOnlyList<UndoPart>? Except { get; init; }

    /// <summary>Whether a preview includes <see cref="UndoResult.Samples"/>.</summary>
    [Id(10)]
    public bool WithContents { get; init; }

    /// <summary>Only changes that belong to one of these mass deletions: same device, collection and time window. <see langword="null"/> for all.</summary>
    [Id(11)]
    public IReadOnlyList<MassDeletion>? Deletions { get; init; }
}
