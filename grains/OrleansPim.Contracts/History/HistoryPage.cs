namespace OrleansPim.Contracts.History;

/// <summary>A page of a subscriber's history.</summary>
/// <param name="Events">
/// The events, newest first. One call reads a limited part of the history, so a page may have fewer events than requested, or none, even if more follow.
/// </param>
/// <param name="Earlier">The <see cref="HistoryRequest.Before"/> value for the next page, or <see langword="null"/> on the last page.</param>
[GenerateSerializer, Immutable, Alias("pim.HistoryPage")]
public sealed record HistoryPage([property: Id(0)] IReadOnlyList<HistoryEvent> Events, [property: Id(1)] long? Earlier);
