namespace OrleansPim.Client.Administration;

/// <summary>The initial credential of an imported subscriber. It is returned only once.</summary>
/// <param name="Password">The first device's app password, or <see langword="null"/> if a link was requested.</param>
/// <param name="Link">The path of a one-time link, relative to the gateway's URL, or <see langword="null"/> if there is a password.</param>
/// <param name="Until">The time the link expires.</param>
public sealed record FirstSecret(string? Password, string? Link, DateTimeOffset? Until)
{
    /// <summary>Returns a string that omits the secret, so that it is never logged.</summary>
    public override string ToString() => nameof(FirstSecret);
}
