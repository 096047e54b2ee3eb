namespace OrleansPim.Client.Queries;

/// <summary>A page of the result of an <see cref="ItemQuery"/>. It may be short or empty although more pages follow.</summary>
/// <param name="Items">The matching items with their bodies, ordered by name.</param>
/// <param name="Unreadable">The items that could not be searched.</param>
/// <param name="After">The <see cref="ItemQuery.After"/> of the next page, or <see langword="null"/> on the last page.</param>
public sealed record ItemMatches(IReadOnlyList<Item> Items, IReadOnlyList<ItemName> Unreadable, ItemName? After);
