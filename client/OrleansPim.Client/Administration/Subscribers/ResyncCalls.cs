namespace OrleansPim.Client.Administration;

/// <summary>The call that makes devices fetch everything again. It fails with an <see cref="AdministrationException"/>.</summary>
public static class ResyncCalls
{
    /// <summary>Resyncs the devices of some subscribers. A deleted account has neither a report nor a failure.</summary>
    /// <param name="client">The node.</param>
    /// <param name="ids">The subscriber ids: 1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="tags">Which ETags change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<IReadOnlyList<SubscriberOutcome<ResyncReport>>> ResyncAsync(
        this AdministrationClient client, IReadOnlyList<string> ids, ResyncTags tags, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<IReadOnlyList<SubscriberOutcome<ResyncReport>>>(
            HttpMethod.Post, $"admin/resync?photos={tags == ResyncTags.RenewWithPhotos}&plainETags={tags == ResyncTags.Plain}", ids, cancellationToken);
}
