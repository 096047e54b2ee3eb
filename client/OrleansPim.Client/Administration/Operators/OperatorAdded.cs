namespace OrleansPim.Client.Administration;

/// <summary>An operator who has just been issued an admin API token.</summary>
/// <param name="Name">The operator's name.</param>
/// <param name="Role">The operator's role.</param>
/// <param name="Token">The token. It cannot be retrieved again.</param>
/// <param name="Days">The token's lifetime in days, or 0 for a break-glass token, which is valid until revoked.</param>
public sealed record OperatorAdded(string Name, string Role, string Token, int Days);
