namespace OrleansPim.Client.Photos;

/// <summary>One page of the photos that a <see cref="PhotoQuery"/> finds, ordered by folder and name.</summary>
/// <param name="Photos">The photos. A page may be short or empty although more pages follow.</param>
/// <param name="After">The value for <see cref="PhotoQuery.After"/>, or <see langword="null"/> on the last page.</param>
public sealed record PhotoMatches(IReadOnlyList<ItemInfo> Photos, PhotoPlace? After);
