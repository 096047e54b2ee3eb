namespace OrleansPim.Client.Administration;

// Lists of new subscribers.
public sealed partial class AdministrationClient
{
    /// <summary>
    /// Adds one part of the subscriber list named <paramref name="list"/>. A subscriber that already existed has neither a report nor a failure.
    /// </summary>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> AddSubscribersAsync(string list, NewSubscribers part, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, $"admin/subscribers?list={Uri.EscapeDataString(list)}", part, cancellationToken);

    /// <summary>Creates a new one-time link for each subscriber who has never had a device. Other subscribers have neither a report nor a failure.</summary>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="days">The number of days for which the links are valid.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> ReissueLinksAsync(IReadOnlyList<string> ids, int days, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, FormattableString.Invariant($"admin/reissue-links?days={days}"), ids, cancellationToken);
}
