namespace OrleansPim.Contracts.Photos;

/// <summary>What a past change did to one album.</summary>
/// <param name="Before">The album before the change, or <see langword="null"/> if the change created it.</param>
/// <param name="After">The album after the change, or <see langword="null"/> if the change deleted it.</param>
[GenerateSerializer, Immutable, Alias("pim.AlbumChange")]
public sealed record AlbumChange([property: Id(0)] Album? Before, [property: Id(1)] Album? After)
{
    /// <summary>The maximum number of albums that the history lists for one change.</summary>
    public const int MaximumListed = 10;
}
