namespace OrleansPim.Client.Administration;

/// <summary>The service versions that wrote to one subscriber's ledger.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Releases">The versions, ordered by their first entry.</param>
/// <param name="Detail">The reason why the versions cannot be determined now, or <see langword="null"/> on success.</param>
public sealed record SubscriberReleases(string Id, IReadOnlyList<ReleaseFigures> Releases, string? Detail);
