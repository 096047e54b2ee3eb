namespace OrleansPim.Client.Testing;

/// <summary>Holds and expired positions. These calls ignore an injected outage.</summary>
internal sealed partial class MemorySubscriber
{
    private static readonly RequestIdSource RequestIds = new();

    // Positions issued before this entry have expired. Used only on the grain's scheduler.
    private long _syncFloor;

    /// <summary>Presents a position ahead of the ledger, on which the real grain puts the subscriber on hold.</summary>
    public Task HoldAsync(CancellationToken cancellationToken) => TakeTurnAsync(async grain =>
    {
        try
        {
            var info = await grain.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
            var ahead = new SyncRequest { Collection = CollectionId.Contacts, Epoch = info.Epoch, Since = info.Sequence + int.MaxValue };
            return await grain.SyncAsync(ahead, cancellationToken);
        }
        catch (UnavailableException)
        {
            // In memory, only a hold makes the grain unavailable.
            return null;
        }
    });

    public Task LiftHoldAsync(CancellationToken cancellationToken) => TakeTurnAsync(grain => grain.AcceptLossAsync(cancellationToken));

    public Task ExpirePositionsAsync(CancellationToken cancellationToken) => TakeTurnAsync(async grain =>
    {
        // The recorded refusal is an entry that changes no item. It separates the positions before it from those after it.
        var refused = new CreateCollection { Collection = CollectionId.Contacts };
        var request = new ChangeRequest { RequestId = RequestIds.Next(), Device = DeviceId.Administration, Changes = [refused], IsRepeated = true };
        await grain.ChangeAsync(request, cancellationToken);
        return _syncFloor = (await grain.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken)).Sequence;
    });

    private bool IsExpired(SyncRequest request) => request is { Epoch: not null, IsUnproven: false } && Math.Max(request.Since, request.AtLeast) < _syncFloor;

    private SyncRequest WithoutWaitIfExpired(SyncRequest request) => IsExpired(request) ? request with { Wait = TimeSpan.Zero } : request;

    private SyncPage? ApplyExpiry(SyncRequest request, SyncPage? page) => page switch
    {
        not { Token: SyncTokenState.Valid } => page,
        _ when IsExpired(request) => page with { Token = SyncTokenState.TooOld, Changes = [], Folders = null, HasMore = false },
        { HasMore: false } => page with { Sequence = Math.Max(page.Sequence, Math.Min(_syncFloor, page.LedgerSequence)) },
        _ => page,
    };
}
