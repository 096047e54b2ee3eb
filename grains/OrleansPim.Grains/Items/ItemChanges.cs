using Orleans.Concurrency;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Items;

/// <summary>Runs the changes of items and collections: validates a request, puts its content on a quorum, and commits the decision.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ItemChanges(SubscriberLedger subscriber, SubscriberChanges changes, ContentChunks chunks, InlineBodies bodies)
{
    private readonly HistoryAllowance _allowance = new(subscriber.Settings.Time);

    /// <inheritdoc cref="ISubscriberGrain.ChangeAsync"/>
    /// <param name="request">The request.</param>
    /// <param name="authorize">Returns why the author may not make the changes. It sees the same state as the decision, so a revocation cannot race.</param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    public async Task<ChangeResult> RunAsync(ChangeRequest request, Func<SubscriberState, RefusalReason?>? authorize, CancellationToken cancellationToken)
    {
        ChangeRules.Check(request);
        var arrivedAt = subscriber.Settings.Time.GetTimestamp();
        var ledger = await changes.OpenAsync(arrivedAt, cancellationToken);
        request = await bodies.KeepLimitAsync(ledger, request, cancellationToken);
        long? condemnationsSeen = null;
        if (ContentChunks.IsNamedBy(request))
        {
            ChangeRules.CheckLongContent(request, subscriber.Settings.Regions.IsUpgradeFinalized);

            // The count is read before the content is checked. The ledger refuses the entry if the collector condemns any blob after this line.
            condemnationsSeen = ledger.Head.Condemnations;
            await chunks.EnsureAsync(request, condemnationsSeen.Value, cancellationToken);
        }

        long stored = 0;
        var result = await changes.RunAsync(request.RequestId, request.Device, Decide, arrivedAt, condemnationsSeen, cancellationToken);
        _allowance.Spend(request.Device, request.Quota, stored);
        return result;

        Decision<ChangeResult> Decide(SubscriberState state, DateTimeOffset time)
        {
            var decision = ChangeDecider.Decide(state, request, time, MayStore(request), authorize?.Invoke(state));
            stored = decision.Content is { } entry ? entry.Length + ContentChunks.LengthIn(request) : 0;
            return request.Release is { Length: > 0 and <= ChangeRequest.MaximumReleaseLength } release ? decision with { SenderRelease = release } : decision;
        }
    }

    /// <summary>Whether the request's device has write allowance left.</summary>
    public bool MayStore(ChangeRequest request) => !_allowance.IsSpent(request.Device, request.Quota);

    /// <inheritdoc cref="ISubscriberGrain.WriteChunkAsync"/>
    public async Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenAsync(cancellationToken);
        return await chunks.WriteAsync(chunk.Value, ledger.Head.Condemnations, cancellationToken);
    }
}
