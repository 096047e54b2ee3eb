namespace OrleansPim.Client.Administration;

/// <summary>The calls that find and stop a client which sends too many requests. They fail with an <see cref="AdministrationException"/>.</summary>
public static class TrafficCalls
{
    /// <summary>Gets the busiest subscribers of the cluster.</summary>
    /// <param name="client">The node.</param>
    /// <param name="limit">The number of subscribers: 1 to <see cref="TopReport.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<TopReport> GetTopAsync(this AdministrationClient client, int limit, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<TopReport>(HttpMethod.Get, $"admin/top?limit={limit}", null, cancellationToken);

    /// <summary>Gets all suspensions.</summary>
    /// <param name="client">The node.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<IReadOnlyList<SuspensionEntry>> GetSuspensionsAsync(this AdministrationClient client, CancellationToken cancellationToken)
    {
        // Version 0.5.0 ignores the cursor, and repeats its only page.
        var all = new List<SuspensionEntry>();
        await foreach (var page in Paging.ReadAsync((string? after) => ReadAsync(after), NextOf).ConfigureAwait(false))
            all.AddRange(page);
        return all;

        async Task<List<SuspensionEntry>> ReadAsync(string? after) =>
        [
            .. (await client.Calls.SendAsync<IReadOnlyList<SuspensionEntry>>(
                HttpMethod.Get, after is null ? "admin/suspensions" : $"admin/suspensions?after={Uri.EscapeDataString(after)}", null, cancellationToken)
                .ConfigureAwait(false)).Where(entry => after is null || (entry.Device is null && string.CompareOrdinal(entry.Subscriber, after) > 0)),
        ];

        static string? NextOf(List<SuspensionEntry> page) =>
            page.Where(entry => entry.Device is null).Select(entry => entry.Subscriber).ToList() is { Count: >= SubscriberList.MaximumLimit } ids
                ? ids.Max(StringComparer.Ordinal)
                : null;
    }

    /// <summary>Suspends a device or subscriber, which then gets status 429. The call may be repeated.</summary>
    /// <param name="client">The node.</param>
    /// <param name="id">The subscriber's id.</param>
    /// <param name="device">The device's label, or <see langword="null"/> for the subscriber.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The subscriber's suspensions.</returns>
    public static Task<IReadOnlyList<SuspensionEntry>> SuspendAsync(
        this AdministrationClient client, string id, string? device, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<IReadOnlyList<SuspensionEntry>>(HttpMethod.Put, PathOf(id, device), null, cancellationToken);

    /// <summary>Ends the suspension that was made with the same arguments, if it exists.</summary>
    /// <inheritdoc cref="SuspendAsync"/>
    public static Task<IReadOnlyList<SuspensionEntry>> ResumeAsync(
        this AdministrationClient client, string id, string? device, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<IReadOnlyList<SuspensionEntry>>(HttpMethod.Delete, PathOf(id, device), null, cancellationToken);

    private static string PathOf(string id, string? device) =>
        $"admin/subscribers/{Uri.EscapeDataString(id)}{(device is null ? "" : $"/devices/{Uri.EscapeDataString(device)}")}/suspension";
}
