namespace OrleansPim.Client.Administration;

/// <summary>The mass deletions in one page of subscribers.</summary>
/// <param name="Checked">The number of subscribers on the page.</param>
/// <param name="Subscribers">Those that have mass deletions or could not be read, in ordinal order.</param>
/// <param name="After">The value to pass as <c>after</c> for the next page, or <see langword="null"/> on the last page.</param>
public sealed record MassDeletionPage(int Checked, IReadOnlyList<SubscriberMassDeletions> Subscribers, string? After);
