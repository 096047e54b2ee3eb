using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Sync;

/// <summary>Tells a device what changed since its token, and takes the token as a witness of how far the ledger had come.</summary>
internal sealed class SyncAnswers(SubscriberLedger subscriber)
{
    /// <summary>Answers without waiting for a change.</summary>
    public async Task<SyncPage?> GiveAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var state = await ReadForAsync(request, cancellationToken);
        if (request.Epoch is { } epoch && (request.IsUnproven || FormerEpochs.IsStranger(state, epoch)))
            return await GiveUnprovenAsync(state, request, new LedgerSighting(epoch, Math.Max(request.Since, request.AtLeast)), cancellationToken);

        // The device has seen more than this memory, or another epoch: either the memory is behind, or we lost data.
        if (StateReads.IsAhead(state, FormerEpochs.Translate(state, request)))
            state = await subscriber.WitnessAsync(new LedgerSighting(request.Epoch!.Value, Math.Max(request.Since, request.AtLeast)), request.Device, cancellationToken);

        // Told once, since its next token is of the present epoch.
        if (request.Epoch is { } former && FormerEpochs.LastCommon(state, former) is { } common && request.Since > common)
        {
            SubscriberLog.WasAhead(subscriber.Settings.Logger, new LedgerId(subscriber.Id.Value), request.Since, common);
            subscriber.Witness.NoteAhead(subscriber.Id, request.Device, request.Since, common);
        }

        return StateReads.Sync(state, FormerEpochs.Translate(state, request));
    }

    private async Task<SubscriberState> ReadForAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var summary = await subscriber.ReadSummaryAsync(ReadConsistency.Bounded, cancellationToken);
            return !summary.IsSummary || StateReads.IsUnchanged(summary, request) ? summary : await subscriber.ReadAsync(ReadConsistency.Bounded, cancellationToken);
        }
        catch (UnavailableException) when (request.Epoch is not null)
        {
            // It is held, and the device may know what is missing: that is told to who decides.
            subscriber.Hear(new LedgerSighting(request.Epoch.Value, Math.Max(request.Since, request.AtLeast)), request.Device);
            throw;
        }
    }

    private async Task<SyncPage?> GiveUnprovenAsync(SubscriberState state, SyncRequest request, LedgerSighting seen, CancellationToken cancellationToken)
    {
        if (UnprovenToken.Judge(state, seen) == TokenVerdict.Hold)
            state = await subscriber.WitnessUnprovenAsync(seen, request.Device, cancellationToken);
        return UnprovenToken.Judge(state, seen) == TokenVerdict.Begin
            ? StateReads.Sync(state, request with { Epoch = null, Since = 0, AtLeast = 0 })
            : StateReads.Refuse(state, request);
    }
}
