using System.Runtime.CompilerServices;
using OrleansPim.Client.Checks;
using OrleansPim.Client.Queries;

namespace OrleansPim.Client;

/// <summary>Syncs one collection by position strings, under a <see cref="SyncCheck"/>.</summary>
internal sealed class PositionSync(SubscriberClient subscriber, CallPolicy policy, CollectionId collection, DeviceId device)
{
    // Created on first use, so that a missing key fails the enumeration and not the call.
    private SyncPositions Positions => field ??= new SyncPositions(policy.Options.PositionKey, subscriber.Id, collection);

    /// <inheritdoc cref="ISubscriberClient.CatchUpAsync"/>
    public IAsyncEnumerable<ChangePage> CatchUpAsync(string? position, CancellationToken cancellationToken) =>
        CheckAsync(position, ReadPagesAsync, cancellationToken);

    /// <inheritdoc cref="ISubscriberClient.FollowAsync"/>
    public IAsyncEnumerable<ChangePage> FollowAsync(string? position, CancellationToken cancellationToken) => CheckAsync(
        position, (client, first, stop) => ChangeWatch.FollowAsync(client, first, policy.Time, stop).Select(page => Positions.ToPage(page)), cancellationToken);

    /// <inheritdoc cref="SubscriberQueries.ReadChangesAsync"/>
    public async Task<ChangePage> ReadWithBodiesAsync(string? position, CancellationToken cancellationToken)
    {
        var request = Positions.ToRequest(position, device);
        var (page, bodies) = await new BodyPages(subscriber.ForDevice, collection, memory: null).SyncAsync(request, cancellationToken).ConfigureAwait(false);
        var told = Positions.ToPage(page) with { Bodies = bodies };
        return Reports(told, page!) ? told : throw subscriber.Fail(CheckKind.Sync, "a page differs from the one that the grain returned");
    }

    private async IAsyncEnumerable<ChangePage> ReadPagesAsync(
        SubscriberClient client, SyncRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = Positions.ToPage(await client.SyncAsync(request, cancellationToken).ConfigureAwait(false));
            yield return page;
            if (!page.HasMore)
                yield break;
            request = Positions.ToRequest(page.Position, device);
        }
    }

    private async IAsyncEnumerable<ChangePage> CheckAsync(
        string? position, Func<SubscriberClient, SyncRequest, CancellationToken, IAsyncEnumerable<ChangePage>> loop,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var first = Positions.ToRequest(position, device);
        var since = position is null ? 0 : first.Since;
        var pages = SyncCheck.RunAsync(subscriber.ForDevice, since, (client, stop) => loop(client, first, stop), Reports, cancellationToken);
        await foreach (var page in pages.ConfigureAwait(false))
            yield return page;
    }

    private bool Reports(ChangePage told, SyncPage page) => page.Token == SyncTokenState.Valid && told.HasMore == page.HasMore
        && told.Changes.SequenceEqual(page.Changes) && told.Folders.SequenceEqual(page.Folders ?? [])
        && Positions.ToRequest(told.Position, device).Since == page.Sequence;
}
