namespace OrleansPim.Client.Administration;

// The search for mass deletions.
public sealed partial class AdministrationClient
{
    /// <summary>Gets the mass deletions in one page of subscribers, except those that were undone or marked as intentional.</summary>
    /// <param name="since">The earliest start of a deletion, or <see langword="null"/> for all.</param>
    /// <param name="after">The id after which the page starts, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The page size: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<MassDeletionPage> GetMassDeletionsAsync(string? since, string? after, int limit, CancellationToken cancellationToken) =>
        SendAsync<MassDeletionPage>(
            HttpMethod.Get,
            $"admin/mass-deletions?limit={limit}&since={Uri.EscapeDataString(since ?? string.Empty)}&after={Uri.EscapeDataString(after ?? string.Empty)}",
            cancellationToken);
}
