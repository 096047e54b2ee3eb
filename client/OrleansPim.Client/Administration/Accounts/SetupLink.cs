namespace OrleansPim.Client.Administration;

/// <summary>A one-time link at which a subscriber gets the account password.</summary>
/// <param name="Path">The path, relative to the gateway's URL. It is a secret, and is shown only once.</param>
/// <param name="Until">When it expires.</param>
public sealed record SetupLink(string Path, DateTimeOffset Until);
