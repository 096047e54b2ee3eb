using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Grains.Ledger;

/// <summary>Decides a request against the ledger and commits the resulting entry (rules L4 to L7). No other class appends mutations.</summary>
/// <remarks>Not thread-safe: all calls and continuations on the grain's scheduler.</remarks>
internal sealed class SubscriberChanges(SubscriberLedger subscriber)
{
    /// <summary>The most times that one call decides a request. It decides again after it was fenced, which commits nothing.</summary>
    public const int MaximumDecisions = 3;

    /// <summary>The longest time between a request's arrival and its decision: 30 s, as long as Orleans waits for a response.</summary>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromSeconds(30);

    /// <summary>The most further decisions that follow a <see cref="CompletedEntry.Prepare"/>.</summary>
    private const int MaximumPreparations = 8;

    private bool _existenceIsActive;

    /// <summary>Called after each commit; <see langword="null"/> if the silo sends no push messages.</summary>
    public CommitObserver? OnCommitted { get; set; }

    /// <summary>Called with the committed state after each commit while the subscriber is asked whether to send messages.</summary>
    public Action<SubscriberState>? OnCommittedDuringQuestion { get; set; }

    /// <summary>Called with the time before each decision. The result is disposed after the outcome has been reported.</summary>
    public Func<DateTimeOffset, IDisposable>? OnDeciding { get; set; }

    /// <summary>Called for an entry that may be committed without a call of <see cref="OnCommitted"/>, with a state close to it and the time.</summary>
    /// <remarks>That is an entry with an unknown outcome, one whose caller stopped waiting, and that of a repeated request.</remarks>
    public Action<SubscriberState, DateTimeOffset>? OnUnconfirmed { get; set; }

    /// <summary>Returns the grain of a share's recipient, whose credential <see cref="ChangeAuthorization"/> checks there.</summary>
    public Func<SubscriberId, ISubscriberGrain>? FindSubscriber { get; set; }

    /// <summary>Records pending device logins as empty entries in the author's commit, each only once. Returns whether it appended any.</summary>
    public Func<Ledger<SubscriberState>, DeviceId, DateTimeOffset, bool>? TryAppendLogins { get; set; }

    /// <summary>Completes each entry, except those for which the caller has opened the ledger.</summary>
    public EntryCompleter? CompleteEntry { get; set; }

    /// <summary>Decides a request that references no content, and commits its entry if it has one.</summary>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The author of the entry.</param>
    /// <param name="decide">A pure function of the state and the time. The state may lack the bodies of items.</param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    /// <exception cref="ReplicationException">The type of the exception says whether the entry may have been committed.</exception>
    public Task<TResult> RunAsync<TResult>(
        RequestId requestId, DeviceId device, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide, CancellationToken cancellationToken) =>
        RunAsync(requestId, device, decide, subscriber.Settings.Time.GetTimestamp(), null, cancellationToken);

    /// <summary>Decides a request that may reference content, and commits its entry if it has one.</summary>
    /// <remarks>
    /// Rule L4: the decider recognises a repeated request by its id, but the state keeps only the last <see cref="RequestId.Remembered"/> ids. While this
    /// call is delayed, the client may retry on another activation, and later requests may push the id out. So the call fails in two cases:
    /// (1) it is older than <see cref="MaximumAge"/>, for example after a pause of the silo;
    /// (2) the ledger has grown by <see cref="RequestId.Remembered"/> entries since the call's first decision.
    /// </remarks>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The author of the entry.</param>
    /// <param name="decide">A pure function of the state and the time. The state may lack the bodies of items.</param>
    /// <param name="arrivedAt">The timestamp of the request's arrival, taken before the first await.</param>
    /// <param name="condemnationsSeen">The count of condemnations before the content was checked; see <see cref="EntryDraft.CondemnationsSeen"/>.</param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    /// <exception cref="ReplicationException">The type of the exception says whether the entry may have been committed.</exception>
    public async Task<TResult> RunAsync<TResult>(
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        long arrivedAt,
        long? condemnationsSeen,
        CancellationToken cancellationToken)
    {
        await subscriber.ApplyHoldRegisterAsync(requestId, cancellationToken);
        long? firstSequence = null;
        var completion = new EntryCompletion<TResult>(decide, device, CompleteEntry);
        for (var (attempt, preparations) = (1, 0); ;)
        {
            var authorization = await ChangeAuthorization.ReadAsync(subscriber.Id, FindSubscriber, cancellationToken);
            var ledger = await OpenAsync(arrivedAt, cancellationToken);
            firstSequence ??= ledger.Committed.Sequence;
            if (subscriber.Settings.Time.GetElapsedTime(arrivedAt) > MaximumAge || ledger.Committed.Sequence - firstSequence >= RequestId.Remembered)
                throw new FencedException("The request is too old: another activation may have executed it, and its id may no longer be remembered.");
            try
            {
                var result = await CommitAsync(ledger, authorization, arrivedAt, requestId, device, completion.Decide, condemnationsSeen, cancellationToken);
                completion.Latest?.Continue?.Invoke();
                return result;
            }
            catch (UnpreparedEntryException)
            {
                if (preparations++ == MaximumPreparations)
                    throw new UnavailableException("The account kept changing while a notice was prepared. Try again.");
                await completion.Latest!.Prepare!(cancellationToken);
            }
            catch (FencedException)
            {
                subscriber.Instruments.Fenced();
                if (attempt++ == MaximumDecisions)
                    throw;
            }
        }
    }

    /// <summary>Decides a request once against a ledger that the caller has opened, and commits its entry if it has one.</summary>
    /// <inheritdoc cref="RunAsync{TResult}(RequestId, DeviceId, Func{SubscriberState, DateTimeOffset, Decision{TResult}}, CancellationToken)"/>
    public async Task<TResult> RunAsync<TResult>(
        Ledger<SubscriberState> ledger,
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        CancellationToken cancellationToken)
    {
        var authorization = await ChangeAuthorization.ReadAsync(subscriber.Id, FindSubscriber, cancellationToken);
        return await CommitAsync(ledger, authorization, subscriber.Settings.Time.GetTimestamp(), requestId, device, decide, null, cancellationToken);
    }

    /// <summary>Commits a change that no device waits for, at the lowest admission priority. A failure is ignored: the caller tries again later.</summary>
    public void RunInBackground<TResult>(DeviceId device, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide)
    {
        subscriber.Blobs.Blobs.Background.Add(CommitLaterAsync());

        async Task CommitLaterAsync()
        {
            // The service makes this change, not the caller whose request caused it.
            CallContext.DropCredential();
            try
            {
                await subscriber.OpenForChangeAsync(OpenPriority.Background, CancellationToken.None);
                await RunAsync(new RequestId(subscriber.Settings.Ids.NextId()), device, decide, CancellationToken.None);
            }
            catch (Exception exception) when (exception is ReplicationException or PimException)
            {
                // Logged or counted where it was thrown.
            }
        }
    }

    /// <summary>Opens the ledger for a change, and counts a failed opening as a failed commit.</summary>
    /// <remarks>During an outage most changes fail here, because a failed commit can drop the ledger. Uncounted, they would hide the failure rate.</remarks>
    /// <param name="arrivedAt">The timestamp of the request's arrival.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<Ledger<SubscriberState>> OpenAsync(long arrivedAt, CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await subscriber.OpenForChangeAsync(OpenPriority.Write, cancellationToken);
            await EnsureExistenceAsync(ledger, cancellationToken);
            return ledger;
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException)
        {
            var outcome = exception is ReplicationException failure ? ReplicationErrors.ToOutcome(failure) : CommitOutcome.Unavailable;
            subscriber.Instruments.Committed(outcome, subscriber.Settings.Time.GetElapsedTime(arrivedAt));
            throw;
        }
    }

    // Proof of rule L5. The decision is made against ledger.Decided, which may be stale and may include uncommitted entries. It is returned in three cases:
    // 1. It has an entry, and a quorum has stored that entry. The entry is chained to all earlier ones, and a stale head would have been fenced (rule B5).
    // 2. It has no entry, and the committed state contains the request id. The request is a repeat, and its result is final.
    // 3. It has no entry, and ConfirmAsync has shown that the state is committed and was current at some time after the request arrived.
    private async Task<TResult> CommitAsync<TResult>(
        Ledger<SubscriberState> ledger,
        ChangeAuthorization authorization,
        long arrivedAt,
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        long? condemnationsSeen,
        CancellationToken cancellationToken)
    {
        var time = subscriber.Settings.Time;
        using var deciding = OnDeciding?.Invoke(time.GetUtcNow());
        var now = time.GetUtcNow();
        var before = ledger.Decided;
        var decision = authorization.Decide(before, now, requestId, device, decide);
        decision = ApplyAccountRules(before, now, requestId, decision);
        if (decision.Content is not { } content)
        {
            if (ledger.Committed.Requests.Find(requestId) is null)
                await ConfirmAsync(ledger, arrivedAt, cancellationToken);
            else
                OnUnconfirmed?.Invoke(ledger.Committed, now);
            return decision.Answer(0);
        }

        if (decision.ReferencesContent && condemnationsSeen is null)
            throw new InvalidOperationException("An entry may only refer to content that was just checked: older content may have been garbage-collected.");

        // Appended logins take the next sequences. A decision may contain the sequence of its entry, so it is then made again.
        if (TryAppendLogins?.Invoke(ledger, device, now) is true)
            return await CommitAsync(ledger, authorization, arrivedAt, requestId, device, decide, condemnationsSeen, cancellationToken);

        // The work that a commit starts, such as push messages, is the service's own.
        CallContext.DropCredential();
        var start = time.GetTimestamp();
        try
        {
            var entry = await ledger.AppendAsync(
                new EntryDraft(now, device.Value, requestId.Value, content) { CondemnationsSeen = condemnationsSeen, SenderRelease = decision.SenderRelease },
                after => subscriber.Checks.ThrowIf("An entry", TransitionCheck.FindFault(before, decision.Mutations, after)),
                cancellationToken);
            subscriber.Instruments.Committed(CommitOutcome.Committed, time.GetElapsedTime(start));
            subscriber.Marks.Record(ledger.Committed, entry.Sequence);
            subscriber.Instruments.Changed(ItemEffects.Of(before, decision.Mutations));
            OnCommitted?.Invoke(before, ledger.Committed, requestId, device, now);
            ReportDuringQuestion(before, ledger.Committed);
            ReportMassDeletion(ledger.Committed, entry.Sequence);
            return decision.Answer(entry.Sequence);
        }
        catch (ReplicationException exception)
        {
            ReportFailure(exception, time.GetElapsedTime(start), before, now);
            throw;
        }
        catch (OperationCanceledException) when (OnUnconfirmed is not null)
        {
            subscriber.Blobs.Blobs.Background.Add(ReportWhenSettledAsync(ledger, before, now));
            throw;
        }
    }

    private Decision<TResult> ApplyAccountRules<TResult>(SubscriberState state, DateTimeOffset time, RequestId requestId, Decision<TResult> decision)
    {
        decision = DeletedAccount.Check(state, subscriber.Id, requestId, decision);
        decision = SuspendedAccount.Check(state, subscriber.Id, requestId, decision);
        return subscriber.Settings.Regions.RequiresReader7 ? DeletionWindowMarker.Add(state, time, decision) : decision;
    }

    private void ReportDuringQuestion(SubscriberState before, SubscriberState committed)
    {
        if (before.FindNotice(NoticeKind.QuestionWaits) is not null)
            OnCommittedDuringQuestion?.Invoke(committed);
    }

    private void ReportMassDeletion(SubscriberState state, long sequence)
    {
        if (!state.Deletions.Marked.Any(window => window.MarkedSequence == sequence))
            return;

        // The alert looks for many subscribers, and one person's cleanup may empty many folders.
        if (state.Deletions.BeginsIncident(sequence))
            subscriber.Instruments.MassDeletion();
        SubscriberLog.MassDeletion(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, sequence);
    }

    private void ReportFailure(ReplicationException exception, TimeSpan duration, SubscriberState before, DateTimeOffset now)
    {
        var outcome = ReplicationErrors.ToOutcome(exception);
        subscriber.Instruments.Committed(outcome, duration);
        if (exception is FencedException)
            subscriber.Loader.LeadNextOpening();
        else if (exception is not QuorumUnavailableException)
            OnUnconfirmed?.Invoke(before, now);
        SubscriberLog.CommitFailed(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, outcome, exception);
    }

    // The commit continues without its caller. A report before its end could make a device sync too early, and miss the change.
    private async Task ReportWhenSettledAsync(Ledger<SubscriberState> ledger, SubscriberState before, DateTimeOffset now)
    {
        using var deciding = OnDeciding?.Invoke(now);
        try
        {
            await ledger.ConfirmAsync(CancellationToken.None);
        }
        catch (ReplicationException)
        {
            // The entry may be committed all the same.
        }

        OnUnconfirmed?.Invoke(before, now);
    }

    // Cases 2 and 3 of SubscriberLedger.TryOpenUncheckedAsync, with the same order of clock readings. Case 2 also requires that no entry is pending.
    private async Task ConfirmAsync(Ledger<SubscriberState> ledger, long arrivedAt, CancellationToken cancellationToken)
    {
        var isCommitted = !ledger.IsDropped && ReferenceEquals(ledger.Decided, ledger.Committed);
        if (isCommitted && subscriber.Settings.Time.GetElapsedTime(arrivedAt) > ledger.Age)
            return;
        await ledger.ConfirmAsync(cancellationToken);
    }

    // Invariant, for rule L3: Sequence > 1 implies that the existence record is Active. A provisioning may stop after its first entry. If later entries
    // were committed without this step, a loss of the head would make the subscriber look unknown.
    private async Task EnsureExistenceAsync(Ledger<SubscriberState> ledger, CancellationToken cancellationToken)
    {
        if (_existenceIsActive || ledger.Committed.Sequence > 1)
            return;
        if (await subscriber.Existence.ReadAsync(cancellationToken) != ExistenceStage.Active)
            await subscriber.Existence.ReachAsync(ExistenceStage.Active, cancellationToken);
        _existenceIsActive = true;
    }
}

/// <summary>Receives a committed entry, on the grain's scheduler.</summary>
/// <param name="before">The state that the entry was decided against.</param>
/// <param name="after">The committed state, which may include later entries.</param>
/// <param name="requestId">The entry's request.</param>
/// <param name="author">The entry's device.</param>
/// <param name="time">The entry's time.</param>
internal delegate void CommitObserver(SubscriberState before, SubscriberState after, RequestId requestId, DeviceId author, DateTimeOffset time);
