using Orleans.Concurrency;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Items;

/// <summary>Runs the changes of items and collections: validates a request, puts its content on a quorum, and commits the decision.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ItemChanges(SubscriberLedger subscriber, SubscriberChanges changes, ContentChunks chunks, InlineBodies bodies)
{
    /// <summary>The memory that is reserved for a change beyond its body.</summary>
    private const int BytesPerChange = 1024;

    private readonly HistoryAllowance _allowance = new(subscriber.Settings.Time), _photoAllowance = new(subscriber.Settings.Time);

    private SiloCapacity? Capacity => subscriber.Residency?.Capacity;

    /// <summary>Starts the scheduling step of a request that may concern guests. It returns <see langword="null"/> if the request needs none.</summary>
    public Func<ChangeRequest, ISchedulingStep?>? BeginScheduling { get; set; }

    /// <summary>The state of each device's photo backup.</summary>
    public PhotoBackups Backups { get; } = new(subscriber, changes);

    /// <summary>The resumable uploads, which share the limits of changes.</summary>
    public UploadChanges Uploads => field ??= new UploadChanges(subscriber, changes, chunks, this);

    /// <inheritdoc cref="ISubscriberGrain.ChangeAsync"/>
    /// <param name="request">The request.</param>
    /// <param name="authorize">Returns why the author may not make the changes. It sees the same state as the decision, so a revocation cannot race.</param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    public async Task<ChangeResult> RunAsync(ChangeRequest request, Func<SubscriberState, RefusalReason?>? authorize, CancellationToken cancellationToken)
    {
        var arrivedAt = subscriber.Settings.Time.GetTimestamp();
        if (LostEdits.MayApplyTo(subscriber.Id, request))
            request = await RebaseAsync(request, arrivedAt, cancellationToken);
        ISchedulingStep? scheduling = null;
        long? firstSequence = null;
        while (true)
        {
            try
            {
                var attempt = new Attempt(scheduling?.Request ?? request, request, arrivedAt, scheduling?.CondemnationsSeen);
                var result = await CommitAsync(attempt, authorize, ScheduleIfConcerned, cancellationToken);
                if (scheduling is not null)
                    await scheduling.FinishAsync(result, cancellationToken);
                return result;
            }
            catch (OutdatedPreparationException) when (scheduling is not null)
            {
                // Nothing was committed. The step limits the number of preparations.
                await scheduling.PrepareAsync(arrivedAt, cancellationToken);
            }
        }

        // This runs within the decision, so it also sees the guests that a pending entry or another activation has added.
        StoredRefusal? ScheduleIfConcerned(SubscriberState state, EntryContent entry)
        {
            firstSequence ??= state.Sequence;
            if (scheduling is null && GuestFilter.MayConcernGuests(state, request))
                scheduling = BeginScheduling?.Invoke(request);
            if (scheduling is null)
                return null;

            // Rule L4 across the attempts, as in SubscriberChanges.
            if (state.Sequence - firstSequence >= RequestId.Remembered)
                throw new FencedException("The request is too old: another activation may have executed it, and its id may no longer be remembered.");
            return scheduling.Amend(state, entry);
        }
    }

    private async Task<ChangeRequest> RebaseAsync(ChangeRequest request, long arrivedAt, CancellationToken cancellationToken)
    {
        ChangeRules.Check(request);
        var ledger = await changes.OpenAsync(arrivedAt, cancellationToken);
        if (!LostEdits.AppliesTo(ledger.Committed, request))
            return request;
        var current = await subscriber.ReadIndexAsync(ReadConsistency.Linearizable, cancellationToken);
        return LostEdits.Rebase(current, request);
    }

    private async Task<ChangeResult> CommitAsync(
        Attempt attempt, Func<SubscriberState, RefusalReason?>? authorize, Amendment amendment, CancellationToken cancellationToken)
    {
        var (request, original, arrivedAt, condemnationsSeen) = attempt;
        ChangeRules.Check(request);
        subscriber.Readers.AllowPhotoDevice(request.Changes.All(PhotoScope.Covers));
        var isDeletion = request.Changes.All(change => change is DeleteItem or DeleteCollection);
        if (isDeletion)
            CallContext.RaisePurpose(CallPurpose.Deletion);
        var ledger = await changes.OpenAsync(arrivedAt, cancellationToken);
        ChangeRules.CheckHiding(request, subscriber.Settings.Regions.RequiresReader6);
        if (!isDeletion && subscriber.Residency is { } residency)
            await residency.ReserveAsync(request.Changes.Sum(change => BytesPerChange + ((change as PutItem)?.Body?.Length ?? 0)));
        if (bodies.LengthToMoveOut(ledger, request) is > 0 and var length)
            CountUpload(length, null, request.Changes.All(IsPhoto));
        request = await bodies.KeepLimitAsync(ledger, request, cancellationToken);
        if (ContentChunks.IsNamedBy(request))
        {
            ChangeRules.CheckLongContent(request, subscriber.Settings.Regions.IsUpgradeFinalized, subscriber.Settings.Regions.RequiresReader6);

            // The count is read before the content is checked. The ledger refuses the entry if the collector condemns any blob after this line.
            condemnationsSeen ??= ledger.Condemnations;
            await chunks.EnsureAsync(request, ledger.Committed, condemnationsSeen.Value, cancellationToken);
        }

        long stored = 0, counted = 0;
        var result = await changes.RunAsync(request.RequestId, request.Device, Decide, arrivedAt, condemnationsSeen, cancellationToken);
        if (stored > 0)
            Count(ledger.Committed, request, stored - counted, result.IsCommitted);
        await Backups.TryNoteAsync(PhotoBackupDecider.FindRefused(request, result), cancellationToken);
        return result;

        Decision<ChangeResult> Decide(SubscriberState state, DateTimeOffset time)
        {
            var asked = state.Requests.Find(request.RequestId) is null ? request : original;
            var denial = authorize?.Invoke(state);
            var decision = DecideWithLimits(state, asked, time, denial, amendment);
            subscriber.Checks.ThrowIf("A change", denial is null ? DecisionCheck.FindFault(state, original, decision) : null);

            // To a share's recipient, the collection of a deleted account is missing.
            decision = denial is null ? decision : decision.EvenIfDeleted();
            (stored, counted) = (decision.Content?.Length ?? 0, UploadTable.CountedBytes(state, request));
            return request.Release is { Length: > 0 and <= ChangeRequest.MaximumReleaseLength } release ? decision with { SenderRelease = release } : decision;
        }
    }

    /// <summary>Decides a request under the device's write allowance and the silo's limit of a subscriber's size.</summary>
    public Decision<ChangeResult> DecideWithLimits(
        SubscriberState state, ChangeRequest request, DateTimeOffset time, RefusalReason? denial, Amendment? amendment = null)
    {
        var mayStore = !request.Changes.Any(change => AllowanceFor(IsPhoto(change)).IsSpent(request.Device, AllowanceOf(state, request)));
        return ChangeDecider.Decide(state, request, time, mayStore, denial, Capacity?.MaximumStateLength, Amend);

        StoredRefusal? Amend(SubscriberState before, EntryContent entry)
        {
            var objection = amendment?.Invoke(before, entry);
            if (objection is null && subscriber.Settings.Regions.RequiresReader6)
            {
                PhotoPuts.KeepRecords(before, entry);
                PhotoBackupDecider.Amend(before, request, time, entry);
            }

            return objection;
        }
    }

    private static bool IsPhoto(Change change) => change.Collection.Kind == CollectionKind.Photos;

    private HistoryAllowance AllowanceFor(bool isPhoto) => isPhoto ? _photoAllowance : _allowance;

    // Photos have allowances of their own, so that a faulty photo app cannot stop the device's contacts and calendars.
    private void Count(SubscriberState state, ChangeRequest request, long bytesBesideContent, bool isCommitted)
    {
        foreach (var kind in request.Changes.GroupBy(IsPhoto))
        {
            var contents = kind.OfType<PutItem>().Select(put => put.Content).OfType<ContentReference>().ToList();
            AllowanceFor(kind.Key).Spend(request.Device, AllowanceOf(state, request), bytesBesideContent + contents.Sum(content => content.Length));
            if (isCommitted && contents.Count > 0 && CallContext.Current.Credential is { } sender)
                Capacity?.Uploads.Release(sender, contents, arePhotos: kind.Key);
        }
    }

    /// <summary>Counts a committed change of an upload like a put, so that a device cannot store without a bound by canceling its uploads.</summary>
    public void SpendOnUpload(SubscriberState state, ChangeRequest trial, int entryLength, RecordUpload? record)
    {
        var length = record is { Chunks.Count: > 0 } ? record.Offset - ((long)record.FirstChunk * ContentReference.ChunkLength) : 0;
        _photoAllowance.Spend(trial.Device, AllowanceOf(state, trial), entryLength + length);
        if (length > 0 && CallContext.Current.Credential is { } sender)
            Capacity?.Uploads.Release(sender, [new ContentReference { Sha256 = string.Empty, Length = length, Chunks = record!.Chunks }], arePhotos: true);
    }

    // Uses the highest quota that the account ever had, so a lower plan stops no device for what it stored before. Null means no limit.
    private static long? AllowanceOf(SubscriberState state, ChangeRequest request) =>
        state.QuotaOr(request.Quota) is null ? null : state.HighestQuotaOr(request.Quota ?? 0);

    /// <inheritdoc cref="ISubscriberGrain.WriteChunkAsync"/>
    public async Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken)
    {
        CallContext.RaisePurpose(CallPurpose.Change);
        subscriber.Readers.AllowPhotoDevice();
        subscriber.Readers.AllowRecipient(CallBasis.WritableGrant);
        await subscriber.Readers.RequireRecipientAsync(cancellationToken);
        var ledger = await subscriber.OpenAsync(cancellationToken);
        CountUpload(chunk.Value?.Length ?? 0, CallContext.Current.Upload, CallContext.Current.IsForPhotos);
        return await chunks.WriteAsync(chunk.Value!, ledger.Condemnations, cancellationToken);
    }

    // A call without a credential is an operator's, and has no allowance.
    private void CountUpload(long length, UploadPosition? position, bool isPhoto)
    {
        if (CallContext.Current.Credential is { } sender && Capacity?.Uploads.TryTake(sender, length, position, isPhoto) is false)
            throw UploadAllowance.Refuse();
    }

    /// <summary>One attempt to commit a request.</summary>
    /// <param name="Request">The request to commit, whose bodies scheduling may have rewritten.</param>
    /// <param name="Original">The request as the caller sent it, by which a repeat is recognized.</param>
    /// <param name="ArrivedAt">The timestamp of the request's arrival.</param>
    /// <param name="CondemnationsSeen">See <see cref="ISchedulingStep.CondemnationsSeen"/>.</param>
    private readonly record struct Attempt(ChangeRequest Request, ChangeRequest Original, long ArrivedAt, long? CondemnationsSeen);
}

/// <summary>Adds to the entry of an accepted request, or returns a reason to refuse the request.</summary>
internal delegate StoredRefusal? Amendment(SubscriberState before, EntryContent entry);
