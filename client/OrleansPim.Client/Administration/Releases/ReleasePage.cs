namespace OrleansPim.Client.Administration;

/// <summary>The service versions that wrote to one page of subscribers.</summary>
/// <param name="Subscribers">All subscribers on the page, in ordinal order.</param>
/// <param name="After">The value to pass as <c>after</c> for the next page, or <see langword="null"/> on the last page.</param>
public sealed record ReleasePage(IReadOnlyList<SubscriberReleases> Subscribers, string? After);
