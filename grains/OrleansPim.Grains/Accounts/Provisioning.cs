using OrleansPim.Grains.Access;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Accounts;

/// <summary>Makes a subscriber: first that a creation has begun, then the ledger, then that the subscriber exists for ever.</summary>
/// <remarks>
/// A creation may break off anywhere; whoever provisions next finishes it. Nothing is acknowledged before the last step, so what
/// breaks off earlier was never promised to anybody. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class Provisioning(SubscriberLedger subscriber, SubscriberChanges changes)
{
    private readonly AsyncLock _turn = new();

    /// <summary>Provisions the subscriber, or tells that there is one.</summary>
    /// <exception cref="Replication.Errors.ReplicationException">Its kind says whether anything was done.</exception>
    public async Task<ProvisionResult> RunAsync(ProvisionRequest request, CancellationToken cancellationToken)
    {
        if (request.LinkLifetime is { } lifetime)
            LinkDecider.Check(lifetime);
        await _turn.TakeAsync(cancellationToken);
        try
        {
            if (await MayBeNewAsync(request, cancellationToken))
            {
                await using var creation = subscriber.Existence.NewCreation();
                if (await creation.BeginAsync(cancellationToken))
                    return await CreateAsync(request, creation, cancellationToken);
            }

            return await changes.RunAsync(request.RequestId, request.Device, Decide(request), cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    // Those of a list are nearly all new, so they are not looked for first. That is as if somebody had looked long ago and slept since, which every
    // creation has to be safe against. Only a look judges what is known apart from the regions.
    private async ValueTask<bool> MayBeNewAsync(ProvisionRequest request, CancellationToken cancellationToken) =>
        (request.Run is not null && subscriber.IsUnheardOf) || await subscriber.TryOpenAsync(cancellationToken) is null;

    private async Task<ProvisionResult> CreateAsync(ProvisionRequest request, LedgerExistence.Creation creation, CancellationToken cancellationToken)
    {
        var ledger = await Ledger<SubscriberState>.OpenOrCreateAsync(subscriber.Settings, new LedgerId(subscriber.Id.Value), cancellationToken);
        var isFirst = ledger.Committed.Sequence == 0;
        ProvisionResult result;
        try
        {
            // Another attempt was faster, and may have broken off: every entry but the first stands for a subscriber who is known to exist.
            if (!isFirst)
                await creation.CompleteAsync(StoredProfiles.NoteOf(ledger.Committed), cancellationToken);
            result = await changes.RunAsync(ledger, request.RequestId, request.Device, Decide(request), cancellationToken);
        }
        catch
        {
            await ledger.DisposeAsync();
            throw;
        }

        // Only now: a ledger without its first entry must not be taken for an empty subscriber.
        await subscriber.AdoptAsync(ledger);
        if (isFirst)
            await creation.CompleteAsync(StoredProfiles.NoteOf(ledger.Committed), cancellationToken);

        // A list is told of once, as an order.
        if (request.Run is null)
            SubscriberLog.Provisioned(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id);
        return result;
    }

    private Func<SubscriberState, DateTimeOffset, Decision<ProvisionResult>> Decide(ProvisionRequest request) => (state, _) =>
    {
        var (ids, recovery) = (subscriber.Settings.Ids, subscriber.Settings.Regions.Recovery);
        if (DeviceDecider.IsOvertaken(state, request))
            return Decision<ProvisionResult>.Nothing(new ProvisionResult { Created = false });
        return request.LinkLifetime is { } lifetime
            ? LinkDecider.Decide(state, request, AccountAccess.NewLink(subscriber, lifetime), ids.NextId(), recovery)
            : DeviceDecider.Decide(state, request, AppPassword.Generate(ids), ids.NextId(), recovery);
    };
}
