namespace OrleansPim.Contracts.History;

/// <summary>The result or preview of an undo.</summary>
/// <param name="Counts">The changes that the undo itself makes. A restored item counts as <see cref="ChangeKind.Added"/>.</param>
/// <param name="Kept">The number of items that keep their current state, because they have changed again or exist under another name.</param>
/// <param name="Span">The entries that the undo wrote, which can be undone in turn, or <see langword="null"/> if nothing changed.</param>
[GenerateSerializer, Immutable, Alias("pim.UndoResult")]
public sealed record UndoResult([property: Id(0)] IReadOnlyList<ChangeCount> Counts, [property: Id(1)] int Kept, [property: Id(2)] ChangeSpan? Span)
{
    /// <summary>The largest count for which <see cref="Samples"/> lists every change.</summary>
    public const int MaximumListed = 20;

    /// <summary>Gets the progress of a running undo, or <see langword="null"/> if it has finished.</summary>
    [Id(3)]
    public RestoreUnderWay? UnderWay { get; init; }

    /// <summary>
    /// Gets the changes of a preview, one per item, where "before" is the current version. It is <see langword="null"/> unless contents were requested.
    /// </summary>
    /// <remarks>
    /// A count above <see cref="MaximumListed"/> has only <see cref="HistoryEvent.MaximumSamples"/> samples. The total is at most
    /// <see cref="DetailsPage.MaximumChanges"/>.
    /// </remarks>
    [Id(4)]
    public IReadOnlyList<ChangeDetail>? Samples { get; init; }

    /// <summary>
    /// Gets the earliest time at which an affected item got the state that the undo replaces, or <see langword="null"/> if no item is affected.
    /// </summary>
    [Id(5)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>
    /// Gets the collections whose shares the undo pauses and whose secret URLs it revokes, because they receive items that were never shared.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<CollectionId>? Paused { get; init; }

    /// <summary>Gets the number of newer photos that stay, or <see langword="null"/> without <see cref="UndoRequest.GoesBackInTime"/>.</summary>
    [Id(7)]
    public int? KeptPhotos { get; init; }

    /// <summary>Gets the items that could not be restored, or <see langword="null"/> if there are none. A preview does not look for them.</summary>
    [Id(8)]
    public ExpiredItems? Expired { get; init; }

    /// <summary>Gets the first <see cref="SkippedItem.MaximumListed"/> items that <see cref="Kept"/> counts, or <see langword="null"/> for none.</summary>
    [Id(9)]
    public IReadOnlyList<SkippedItem>? KeptItems { get; init; }

    /// <summary>Gets the number of photos that get a numbered name, because two need one name.</summary>
    [Id(10)]
    public int Numbered { get; init; }
}
