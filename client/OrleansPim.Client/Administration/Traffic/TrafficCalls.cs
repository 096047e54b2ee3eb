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
    public static Task<IReadOnlyList<SuspensionEntry>> GetSuspensionsAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<IReadOnlyList<SuspensionEntry>>(HttpMethod.Get, "admin/suspensions", null, cancellationToken);

    /// <summary>Makes all gateways refuse a device or subscriber with status 429. The call may be repeated.</summary>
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
