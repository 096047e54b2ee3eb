namespace OrleansPim.Contracts.History;

/// <summary>A page of individual changes.</summary>
/// <param name="Changes">At most <see cref="MaximumChanges"/>, oldest first.</param>
/// <param name="Next">The start of the next page, or <see langword="null"/> on the last page.</param>
[GenerateSerializer, Immutable, Alias("pim.DetailsPage")]
public sealed record DetailsPage([property: Id(0)] IReadOnlyList<ChangeDetail> Changes, [property: Id(1)] ChangeId? Next)
{
    /// <summary>The maximum number of changes in a page.</summary>
    public const int MaximumChanges = 200;
}
