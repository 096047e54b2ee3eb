namespace OrleansPim.Client.Administration;

/// <summary>A request for a <see cref="SetupLink"/>.</summary>
/// <param name="Days">The lifetime of the link, in days.</param>
public sealed record SetupLinkRequest(int Days);
