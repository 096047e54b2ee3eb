using OrleansPim.Contracts.Photos;

namespace OrleansPim.Client.Photos;

/// <summary>Selects photos in all folders by their records.</summary>
public sealed record PhotoQuery
{
    /// <summary>The maximum value of <see cref="Limit"/>.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>Gets the album that the photos must be in, or <see langword="null"/> for any.</summary>
    public AlbumId? Album { get; init; }

    /// <summary>Gets a value indicating whether to find only favorites.</summary>
    public bool OnlyFavorites { get; init; }

    /// <summary>Gets a value indicating whether to find only hidden photos. Otherwise no hidden photo is found.</summary>
    public bool OnlyHidden { get; init; }

    /// <summary>Gets the <see cref="PhotoMatches.After"/> of the previous page, or <see langword="null"/> for the first page.</summary>
    public PhotoPlace? After { get; init; }

    /// <summary>Gets the maximum number of photos in a page: 1 to <see cref="MaximumLimit"/>.</summary>
    public int Limit { get; init; } = MaximumLimit;
}
