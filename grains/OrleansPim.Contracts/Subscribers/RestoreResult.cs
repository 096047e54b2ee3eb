using OrleansPim.Contracts.History;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>The result of a restore.</summary>
/// <param name="Before">The newest entry before the restore. Restoring to this sequence number undoes the restore.</param>
/// <param name="Sequence">The newest entry after the restore. It equals <paramref name="Before"/> if there was nothing to do.</param>
/// <param name="Restored">The number of missing or changed items that were restored.</param>
/// <param name="Removed">The number of items that were deleted because they did not exist at the restore point.</param>
[GenerateSerializer, Immutable, Alias("pim.RestoreResult")]
public readonly record struct RestoreResult(
    [property: Id(0)] long Before, [property: Id(1)] long Sequence, [property: Id(2)] int Restored, [property: Id(3)] int Removed)
{
    /// <summary>Gets the progress of a running restore, or <see langword="null"/> if it has finished.</summary>
    /// <remarks>While the restore runs, <see cref="Sequence"/> is the newest entry before it began, or 0 from an older silo.</remarks>
    [Id(4)]
    public RestoreUnderWay? UnderWay { get; init; }

    /// <summary>
    /// Gets a value indicating whether the request was a retry of a completed restore. If so, nothing changed, and this is the original result.
    /// </summary>
    [Id(5)]
    public bool IsRepeated { get; init; }

    /// <summary>Gets the items that could not be restored, or <see langword="null"/> if there are none.</summary>
    [Id(7)]
    public ExpiredItems? Expired { get; init; }

    /// <summary>Gets the number of items that were left out, because they have changed again or exist under another name.</summary>
    [Id(8)]
    public int Kept { get; init; }

    /// <inheritdoc cref="UndoResult.KeptItems"/>
    [Id(9)]
    public IReadOnlyList<SkippedItem>? KeptItems { get; init; }

    /// <summary>Gets the number of photos that got a numbered name, because two needed one name. A retry does not count those of earlier attempts.</summary>
    [Id(10)]
    public int Numbered { get; init; }
}
