namespace OrleansPim.Contracts.Sharing;

/// <summary>The collections that a subscriber shares, and those that are shared with the subscriber.</summary>
/// <param name="Grants">The grants, oldest first.</param>
/// <param name="Links">The share mounts, oldest first.</param>
[GenerateSerializer, Immutable, Alias("pim.SharingInfo")]
public sealed record SharingInfo([property: Id(0)] IReadOnlyList<ShareGrant> Grants, [property: Id(1)] IReadOnlyList<ShareLink> Links)
{
    /// <summary>The maximum number of grants per subscriber.</summary>
    public const int MaximumGrants = 64;

    /// <summary>The maximum number of share mounts per subscriber, including invitations.</summary>
    public const int MaximumLinks = 64;

    /// <summary>Gets an instance with no grants and no share mounts.</summary>
    public static SharingInfo None { get; } = new([], []);
}
