using OrleansPim.Grains.Items;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Subscribers;

/// <summary>What a subscriber shares, and what others do with it.</summary>
internal sealed partial class SubscriberGrain
{
    private ShareRateLimit? _shareRateLimit;

    private SharedReads SharedReads => new(_ledger, _bodies, _syncs);

    private ShareRateLimit ShareRateLimit => _shareRateLimit ??= new ShareRateLimit(_ledger.Settings.Time);

    /// <inheritdoc/>
    public async Task<ShareResult> ShareAsync(RequestId requestId, DeviceId device, ShareChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        ShareDecider.Check(_ledger.Id, change);
        var fresh = new ShareId(_ledger.Settings.Ids.NextId());
        return await _changes.RunAsync(requestId, device, Decide, cancellationToken);

        Decision<ShareResult> Decide(SubscriberState state, DateTimeOffset time)
        {
            var decision = ShareDecider.Decide(state, _ledger.Id, requestId, change, fresh, time);
            if (decision.Content is null || ShareDecider.SenderOf(change) is not { } sender || ShareRateLimit.TryTake(sender, ShareRateLimit.Entries, 1))
                return decision;

            // An offer is dropped silently: an error would tell its sender that this account exists.
            return change is OfferLink ? Decision<ShareResult>.Nothing(new ShareResult(RefusalReason.LimitReached)) : throw ShareRateLimit.Entries.Refuse();
        }
    }

    /// <inheritdoc/>
    public async Task<SharedAnswer> ReadSharedAsync(SharedRead read, CancellationToken cancellationToken)
    {
        CheckLimit(read.List?.Limit ?? Math.Max(1, read.Names?.Count ?? 0), ListRequest.MaximumLimit);
        if (read.Trial is not null || read.UploadLength > 0)
            return await AdmitUploadAsync(read, cancellationToken);
        if (read.Sync is not { } request)
            return await SharedReads.GiveAsync(read, cancellationToken);
        Check(request);
        SharedAnswer? last = null;
        await _wait.RunAsync(request, async (next, stop) => (last = await SharedReads.GiveAsync(read with { Sync = next }, stop)).Sync, cancellationToken);
        return last!;
    }

    /// <inheritdoc/>
    public async Task<ChangeResult> ChangeSharedAsync(SharePass pass, ChangeRequest request, CancellationToken cancellationToken)
    {
        ChangeRules.Check(request.RequestId, request.Device);
        await SharedReads.CatchUpAsync(pass, cancellationToken);
        var result = await ChangeAsync(SharedChanges.Sign(pass, request), state => SharedChanges.FindBar(state, pass, request), cancellationToken);
        if (result.IsCommitted)
            ShareRateLimit.Return(pass.Holder, ShareRateLimit.Uploads, ContentChunks.LengthIn(request));
        return result;
    }

    private async Task<SharedAnswer> AdmitUploadAsync(SharedRead read, CancellationToken cancellationToken)
    {
        var answer = await SharedReads.GiveAsync(read, cancellationToken);
        if (read.UploadLength > 0 && answer.Grant?.Access == ShareAccess.ReadWrite
            && !ShareRateLimit.TryTake(read.Pass.Holder, ShareRateLimit.Uploads, read.UploadLength))
        {
            throw ShareRateLimit.Uploads.Refuse();
        }

        if (read.Trial is not { } trial)
            return answer;
        var request = SharedChanges.Sign(read.Pass, trial);
        ChangeRules.Check(request);
        var state = await _ledger.ReadAsync(ReadConsistency.Bounded, cancellationToken);
        var mayStore = !_allowance.IsSpent(request.Device, request.Quota);
        var decision = ChangeDecider.Decide(state, request, _ledger.Settings.Time.GetUtcNow(), mayStore, SharedChanges.FindBar(state, read.Pass, trial));

        // The refusal of a repeated request has to be committed, so that is left to the request itself.
        return decision.Content is null ? answer with { TrialRefusal = decision.Answer(0).Refusal } : answer;
    }
}
