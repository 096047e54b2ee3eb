namespace OrleansPim.Contracts.History;

/// <summary>A request for the individual changes of a span of entries, oldest first.</summary>
/// <param name="Span">The entries.</param>
/// <param name="From">The first change to return, from <see cref="DetailsPage.Next"/>. Use the default value for the first page.</param>
/// <param name="OnlyRemovals">Whether to return only removed items.</param>
[GenerateSerializer, Immutable, Alias("pim.DetailsRequest")]
public sealed record DetailsRequest([property: Id(0)] ChangeSpan Span, [property: Id(1)] ChangeId From, [property: Id(2)] bool OnlyRemovals);
