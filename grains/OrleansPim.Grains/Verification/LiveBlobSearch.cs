using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Verification;

/// <summary>Tells a scrub or a rebuild which blobs of a subscriber are needed (<see cref="RegionSet.FindLiveBlobsAsync"/>).</summary>
/// <param name="settings">The regions and the clock.</param>
/// <param name="getStandingAsync">Asks the subscriber's grain, which alone knows its hold and its high-water marks.</param>
/// <remarks>This type is thread-safe.</remarks>
internal sealed class LiveBlobSearch(LedgerSettings settings, Func<SubscriberId, CancellationToken, Task<SubscriberStanding>> getStandingAsync)
{
    private readonly SubscriberGarbage _garbage = new(settings) { ReadsOneCopy = true };
    private readonly AsyncLock _large = new();

    /// <inheritdoc cref="RegionSet.FindLiveBlobsAsync"/>
    public async Task<IReadOnlySet<BlobKey>?> TryFindAsync(string ledger, bool withContent, CancellationToken cancellationToken)
    {
        // During a recovery or a full restore, the head may lack entries whose blobs an operator still wants.
        if (settings.Regions.Recovery is not null || settings.Regions.Restore is not null || !SubscriberId.TryParse(ledger, out var id))
            return null;
        try
        {
            // Without a condemnation, no blob was ever deleted. During a hold, an unreferenced blob may belong to a lost change.
            if (await settings.ReadHeadAsync(new LedgerId(ledger), cancellationToken) is not { Condemnations: > 0 } head
                || await getStandingAsync(id, cancellationToken) is not { Hold: null, Sequence: { } seen })
                return null;
            return withContent
                ? await ReplayAsync(id, seen, head.LoadLength >= GarbageSchedule.LargeState, cancellationToken)
                : await FindHistoryAsync(new LedgerId(ledger), seen, cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or PimException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    // A replay is outside the memory budget, so large states take turns.
    private async Task<IReadOnlySet<BlobKey>> ReplayAsync(SubscriberId id, long seen, bool isLarge, CancellationToken cancellationToken)
    {
        if (isLarge)
            await _large.TakeAsync(cancellationToken);
        try
        {
            return await _garbage.FindLiveAsync(id, seen, cancellationToken);
        }
        finally
        {
            if (isLarge)
                _large.Release();
        }
    }

    private async Task<IReadOnlySet<BlobKey>?> FindHistoryAsync(LedgerId id, long seen, CancellationToken cancellationToken) =>
        await settings.ReadHeadAsync(id, cancellationToken) is { } head && head.Sequence >= seen
            ? await HistoryBlobs.FindAsync(settings.NewBlobs(id), head, cancellationToken)
            : null;
}
