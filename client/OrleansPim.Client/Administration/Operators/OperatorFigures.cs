namespace OrleansPim.Client.Administration;

/// <summary>An operator who has been issued an admin API token.</summary>
/// <param name="Name">The operator's name.</param>
/// <param name="Role"><c>program</c>, <c>viewer</c>, <c>support</c>, <c>operator</c> or <c>owner</c>.</param>
/// <param name="IsValid">Whether the token is currently valid.</param>
/// <param name="NamedAt">The time the token was issued.</param>
/// <param name="NamedBy">The issuer of the token.</param>
/// <param name="EndsAt">The time the token expires.</param>
/// <param name="RevokedAt">The time the token was revoked.</param>
public sealed record OperatorFigures(
    string Name, string Role, bool IsValid, DateTimeOffset NamedAt, string NamedBy, DateTimeOffset EndsAt, DateTimeOffset? RevokedAt)
{
    /// <summary>The <see cref="Role"/> of a break-glass (spare) token, which belongs to no operator.</summary>
    public const string Spare = "spare";

    /// <summary>The <see cref="NamedBy"/> value of an SSO owner, who has no token from this service.</summary>
    public const string Company = "the company's sign-in";

    /// <summary>Gets the time a break-glass token was first used, or <see langword="null"/> if it is unused.</summary>
    public DateTimeOffset? OpenedAt { get; init; }

    /// <summary>Gets the <see cref="ProgramShare.Accounts"/> of a program, or <see langword="null"/> for a person.</summary>
    public int? Share { get; init; }
}
