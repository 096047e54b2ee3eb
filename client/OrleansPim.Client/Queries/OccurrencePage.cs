namespace OrleansPim.Client.Queries;

/// <summary>A page of the result of an <see cref="OccurrenceQuery"/>.</summary>
/// <param name="Occurrences">The occurrences, earliest first. Tasks without a date come before all others.</param>
/// <param name="Incomplete">The first 1,000 items whose occurrences may be missing, because they cannot be read or repeat too often.</param>
/// <param name="Next">The <see cref="OccurrenceQuery.From"/> of the next page, or <see langword="null"/> on the last page.</param>
public sealed record OccurrencePage(IReadOnlyList<ItemOccurrence> Occurrences, IReadOnlyList<ItemName> Incomplete, string? Next);
