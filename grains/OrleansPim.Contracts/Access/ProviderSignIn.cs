using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Contracts.Access;

/// <summary>What a validated token of an OpenID Connect provider says about a person.</summary>
/// <param name="Issuer">The provider's URL.</param>
/// <param name="Subject">The claim <c>sub</c>, which the provider never gives to another person.</param>
/// <param name="IssuedAt">The claim <c>iat</c>. A token that is over five minutes older than the account is refused.</param>
/// <param name="AuthenticatedAt">
/// The claim <c>auth_time</c>, or else <see cref="DateTimeOffset.UnixEpoch"/>. An authentication before the account's latest revocation is refused.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.ProviderSignIn")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProviderSignIn(
    [property: Id(0)] string Issuer,
    [property: Id(1)] string Subject,
    [property: Id(2)] DateTimeOffset IssuedAt,
    [property: Id(3)] DateTimeOffset AuthenticatedAt)
{
    /// <summary>The maximum length of a subject, in characters (OpenID Connect Core 1.0, section 2).</summary>
    public const int MaximumSubjectLength = 255;

    /// <summary>Gets the name of an app's device, which then gets a password with data rights. It is <see langword="null"/> for a browser.</summary>
    [Id(4)]
    public string? DeviceName { get; init; }

    /// <summary>Gets the id of an app's request. A repeated request returns the same password, so the id must be kept secret.</summary>
    [Id(5)]
    public RequestId Attempt { get; init; }

    /// <summary>Returns the hash of the issuer and the subject, which an account stores in their place.</summary>
    public Guid GetIdentity() => new(SHA256.HashData(Encoding.UTF8.GetBytes($"{Issuer}\n{Subject}")).AsSpan(0, 16));
}
