namespace OrleansPim.Contracts.History;

/// <summary>What an undo did, or would do.</summary>
/// <param name="Counts">Its own changes: what comes back is <see cref="ChangeKind.Added"/>.</param>
/// <param name="Kept">Items that were changed again since, or are there under another name, and stay as they are now.</param>
/// <param name="Span">Its entries, by which it is undone itself; <see langword="null"/> if nothing was done.</param>
[GenerateSerializer, Immutable, Alias("pim.UndoResult")]
public sealed record UndoResult([property: Id(0)] IReadOnlyList<ChangeCount> Counts, [property: Id(1)] int Kept, [property: Id(2)] ChangeSpan? Span)
{
    /// <summary>A count of up to this many changes has all of them in <see cref="Samples"/>.</summary>
    public const int MaximumListed = 20;

    /// <summary>How far it is, if it goes on; <see langword="null"/> if it has ended.</summary>
    [Id(3)]
    public RestoreUnderWay? UnderWay { get; init; }

    /// <summary>The changes of a preview, each item once: "before" is the present version. <see langword="null"/> unless contents were requested.</summary>
    /// <remarks>
    /// A count above <see cref="MaximumListed"/> has only <see cref="HistoryEvent.MaximumSamples"/>.
    /// The total is at most <see cref="DetailsPage.MaximumChanges"/>.
    /// </remarks>
    [Id(4)]
    public IReadOnlyList<ChangeDetail>? Samples { get; init; }

    /// <summary>When the first of the affected items got the state that the undo replaces; <see langword="null"/> if no item is affected.</summary>
    [Id(5)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>Collections whose shares the undo pauses and whose secret links it ends, because they receive items that were never shared.</summary>
    [Id(6)]
    public IReadOnlyList<CollectionId>? Paused { get; init; }
}
