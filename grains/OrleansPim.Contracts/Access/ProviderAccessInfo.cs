namespace OrleansPim.Contracts.Access;

/// <summary>Who can open an account through the identity provider.</summary>
/// <param name="IsLinked">Whether only one identity can. Otherwise the next one whose token names the account links it.</param>
/// <param name="LinkedAt">The first sign-in of that identity; <see langword="null"/> if there is none, or the time is unknown.</param>
/// <param name="IsBlocked">Whether everybody is refused.</param>
/// <param name="Refused">The identities that have lost their link, oldest first.</param>
[GenerateSerializer, Immutable, Alias("pim.ProviderAccessInfo")]
public sealed record ProviderAccessInfo(
    [property: Id(0)] bool IsLinked, [property: Id(1)] DateTimeOffset? LinkedAt, [property: Id(2)] bool IsBlocked,
    [property: Id(3)] IReadOnlyList<RefusedIdentity> Refused);
