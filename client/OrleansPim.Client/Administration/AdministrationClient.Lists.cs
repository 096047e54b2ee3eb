namespace OrleansPim.Client.Administration;

// Lists of new subscribers.
public sealed partial class AdministrationClient
{
    /// <summary>Adds a part of a list, which the order calls <paramref name="list"/>. Who existed before has neither a report nor a failure.</summary>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> AddSubscribersAsync(string list, NewSubscribers part, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, $"admin/subscribers?list={Uri.EscapeDataString(list)}", part, cancellationToken);

    /// <summary>Makes a new one-time link for each subscriber who has never had a device. The others have neither a report nor a failure.</summary>
    /// <param name="ids">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="days">How long the links work.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>> ReissueLinksAsync(IReadOnlyList<string> ids, int days, CancellationToken cancellationToken) =>
        SendAsync<IReadOnlyList<SubscriberOutcome<FirstSecret>>>(
            HttpMethod.Post, FormattableString.Invariant($"admin/reissue-links?days={days}"), ids, cancellationToken);
}
