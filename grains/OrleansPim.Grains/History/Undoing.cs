using OrleansPim.Contracts.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Undoes chosen changes. An undo is a restore: it uses the same queue, takes effect once for each request id, and can itself be undone.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class Undoing(SubscriberLedger subscriber, SubscriberChanges changes, HistoryRestore restore, RestoreQueue restores)
{
    private const int MaximumCachedOffers = 8;

    // Cached previews of undoing mass deletions: pages ask on every view, and each replays history. A preview is valid until the next entry.
    // A closed one (nothing is left to undo, and the deletion's time window is over) is valid until the next restore.
    private readonly List<(UndoRequest Request, UndoResult Result, bool IsClosed)> _offers = [];
    private (Guid Epoch, long Sequence) _offersAt;

    // The planned result of the newest undo, for the caller that waits for its end.
    private (RequestId Order, UndoResult? Result) _newest;

    public Task<UndoResult> RunAsync(Caller caller, UndoRequest request, CancellationToken cancellationToken) =>
        RunAsync(caller, request, share: null, cancellationToken);

    public Task<UndoResult> PreviewAsync(Caller caller, UndoRequest request, CancellationToken cancellationToken) =>
        PreviewAsync(caller, request, share: null, cancellationToken);

    public async Task<UndoResult> RunAsync(Caller caller, UndoRequest request, ShareScope? share, CancellationToken cancellationToken)
    {
        Check(request);
        var identity = new RestoreIdentity(request.Order, IsNamed: true) { By = request.By, Share = share };
        var result = await restores.RunAsync(
            caller, identity, request.Patience, (undoer, stop) => BringBackAsync(undoer, request, identity, stop), cancellationToken);
        if (result.UnderWay is { } underWay)
            return new UndoResult([], 0, Span: null) { UnderWay = underWay };
        var told = _newest.Order == request.Order ? _newest.Result : null;
        if (told is null)
        {
            var undoer = caller.WithinChange();
            var ledger = await subscriber.OpenFreshAsync(undoer, ReadConsistency.Linearizable, cancellationToken);
            told = await DescribeAsync(undoer, ledger, request, share, withContents: false, cancellationToken);
        }

        return result.Sequence > result.Before ? told with { Span = new ChangeSpan(result.Before + 1, result.Sequence, request.By) } : told with { Counts = [] };
    }

    public async Task<UndoResult> PreviewAsync(Caller caller, UndoRequest request, ShareScope? share, CancellationToken cancellationToken)
    {
        Check(request);
        var ledger = await subscriber.OpenFreshAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        DropOutdatedOffers(ledger.Committed);
        var (at, time) = (_offersAt, subscriber.Settings.Time.GetUtcNow());
        if (_offers.Find(offer => AreSame(offer.Request, request)).Result is { } cached)
            return cached;
        var result = await DescribeAsync(caller, ledger, request, share, request.WithContents, cancellationToken);
        if (request is { Deletions: not null, WithContents: false } && _offersAt == at)
        {
            if (_offers.Count == MaximumCachedOffers)
                _offers.RemoveAt(0);

            // The extra window covers entries that were not committed yet, and other silos' clocks.
            _offers.Add((request, result, result is { Counts: [], Kept: 0 } && time > request.Until + MassDeletion.Window));
        }

        return result;

        static bool AreSame(UndoRequest offer, UndoRequest other) =>
            offer with { Order = other.Order, Spans = other.Spans, Deletions = other.Deletions } == other
            && offer.Spans.SequenceEqual(other.Spans) && offer.Deletions!.SequenceEqual(other.Deletions ?? []);
    }

    /// <summary>Notes that mass deletions were on purpose, or that they may not have been after all.</summary>
    public Task<bool> SettleAsync(
        Caller caller, RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return changes.RunAsync(caller, requestId, device, Decide, cancellationToken);

        Decision<bool> Decide(SubscriberState state, DateTimeOffset time)
        {
            var known = state.Deletions.Reported.Select(window => window.BeforeSequence).Distinct();
            List<long> meant = [.. known.Where(before => deletions.Contains(before) ? isOnPurpose : state.Stored.DeletionsOnPurpose.Contains(before))];
            if (meant.SequenceEqual(state.Stored.DeletionsOnPurpose))
                return Decision<bool>.Nothing(false);
            var stored = AccountRecord.Copy(state);
            stored.DeletionsOnPurpose.Clear();
            stored.DeletionsOnPurpose.AddRange(meant);
            return Decision<bool>.Commit(AccountRecord.ToEntry(stored), _ => true);
        }
    }

    private static void Check(UndoRequest request)
    {
        ChangeRules.Check(request.Order, request.By);
        if (request.Spans is not { Count: > 0 and <= UndoRequest.MaximumChoices } || request.Only?.Count > UndoRequest.MaximumChoices
            || request.Except?.Count > UndoRequest.MaximumChoices || request.Deletions?.Count > UndoRequest.MaximumChoices
            || request.Spans.Any(span => span.First < 1 || span.First > span.Last))
        {
            throw new InvalidException(
                InvalidReason.Argument,
                $"An undo must specify 1 to {UndoRequest.MaximumChoices} entry ranges (first and last entry), and at most as many individual changes.");
        }
    }

    // Only a restore or an undo can reopen a closed offer. If more entries have passed than requests are remembered, there may have been one.
    private void DropOutdatedOffers(SubscriberState state)
    {
        if (_offers.Count > 0 && _offersAt != (state.Epoch, state.Sequence))
        {
            var mayReopen = _offersAt.Epoch != state.Epoch || state.Sequence - _offersAt.Sequence is < 0 or >= RequestId.Remembered
                || state.Requests.Since(_offersAt.Sequence).Any(request => request.Kind == RequestKind.Restore);
            _offers.RemoveAll(offer => mayReopen || !offer.IsClosed);
        }

        _offersAt = (state.Epoch, state.Sequence);
    }

    private async Task<RestoreResult> BringBackAsync(Caller caller, UndoRequest request, RestoreIdentity identity, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        var condemnationsSeen = ledger.Condemnations;
        using var replay = await subscriber.StartRestoreAsync(ledger);
        var plan = await PlanAsync(caller, ledger, request, identity.Share, cancellationToken);
        if ((request.Quota is not null || identity.Share is not null) && ledger.Committed.QuotaOr(request.Quota) is { } quota && plan.Exceeds(quota))
            throw new InvalidException(InvalidReason.QuotaExceeded, "The undo would exceed the storage quota of the collection's owner.");
        var scope = await restore.LeaveOutExpiredAsync(ledger.Committed, plan.Past, plan.Scope, condemnationsSeen, cancellationToken);
        var result = await restore.BringBackAsync(caller, ledger, plan.Past, scope, condemnationsSeen, identity, cancellationToken);
        _newest = (request.Order, plan.ToResult(scope, result.IsRepeated ? [] : restore.LeftOut));
        return result;
    }

    private async Task<UndoResult> DescribeAsync(
        Caller caller, Ledger<SubscriberState> ledger, UndoRequest request, ShareScope? share, bool withContents, CancellationToken cancellationToken)
    {
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: share is not null, cancellationToken);
        return (await PlanAsync(caller, ledger, request, share, cancellationToken)).ToResult(withContents);
    }

    private async Task<UndoPlan> PlanAsync(
        Caller caller, Ledger<SubscriberState> ledger, UndoRequest request, ShareScope? share, CancellationToken cancellationToken)
    {
        var now = SubscriberLedger.StateOf(caller, ledger);
        var (first, start) = (Math.Max(request.Spans.Min(span => span.First), (share?.View ?? 0) + 1), EntryWalk.StartOf(ledger));

        // An undo that was begun before is planned against the state of that time, so that it has the same effect and the same answer.
        var seen = new RestoreIdentity(request.Order, IsNamed: true).FindEarlier(now, subscriber.Settings.Time.GetUtcNow())?.Restore.SeenSequence;
        if (first <= start)
            throw new InvalidException(InvalidReason.HistoryLost, $"The history was pruned: individual changes are only available from entry {start + 1} on.");
        if (seen is { } then)
            now = await HistoryGap.ExplainAsync(ledger, () => ledger.ReplayAsync(then, cancellationToken), cancellationToken);
        var trace = new UndoTrace(request);
        var last = share is null ? Math.Min(request.Spans.Max(span => span.Last), now.Sequence) : now.Sequence;
        await EntryWalk.RunAsync(ledger, first - 1, last, Follow, cancellationToken);
        if (last < now.Sequence && trace.NeedsTrail(now))
            await HistoryGap.ExplainAsync(ledger, FollowPhotosAsync, cancellationToken);
        return trace.Plan(now);

        Task<PhotoTrail> FollowPhotosAsync() =>
            ledger.AggregateAsync(last, now.Sequence, DateTimeOffset.MinValue, trace.Trail, static (trail, entry) => trail.Follow(entry), cancellationToken);

        void Follow(EntryChanges entry)
        {
            if (share is null || entry.ShareView == share.View)
                trace.Follow(entry);
            else
                trace.FollowOther(entry);
        }
    }
}
