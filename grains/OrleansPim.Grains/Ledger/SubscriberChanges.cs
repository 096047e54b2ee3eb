using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Grains.Ledger;

/// <summary>Carries a decision into the ledger.</summary>
internal sealed class SubscriberChanges(SubscriberLedger subscriber)
{
    /// <summary>How often a request is decided anew because another activation was faster, with nothing done.</summary>
    public const int MaximumDecisions = 3;

    /// <summary>How old a request may be when it is decided: 30 s, as long as Orleans waits for an answer.</summary>
    /// <remarks>A silo that slept for longer finds requests for which nobody waits any more, and which may have been done elsewhere and forgotten since.</remarks>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromSeconds(30);

    private bool _existenceIsActive;

    /// <summary>Called after each commit; <see langword="null"/> if the silo sends no push messages.</summary>
    public CommitObserver? OnCommitted { get; set; }

    /// <summary>Decides a request and commits what it comes to.</summary>
    /// <param name="requestId">The caller's name for it.</param>
    /// <param name="device">Who asks.</param>
    /// <param name="decide">Pure: from the state and the time to the decision. The state may lack the bodies of items.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">Its kind says whether anything was done.</exception>
    public Task<TResult> RunAsync<TResult>(
        RequestId requestId, DeviceId device, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide, CancellationToken cancellationToken) =>
        RunAsync(requestId, device, decide, subscriber.Settings.Time.GetTimestamp(), null, cancellationToken);

    /// <summary>Decides a request that names content, and commits what it comes to.</summary>
    /// <param name="requestId">The caller's name for it.</param>
    /// <param name="device">Who asks.</param>
    /// <param name="decide">Pure: from the state and the time to the decision.</param>
    /// <param name="came">When the request came, before anything was awaited for it.</param>
    /// <param name="condemnationsSeen">How often blobs had been condemned when the content was looked for; see <see cref="EntryDraft.CondemnationsSeen"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">Its kind says whether anything was done.</exception>
    public async Task<TResult> RunAsync<TResult>(
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        long came,
        long? condemnationsSeen,
        CancellationToken cancellationToken)
    {
        long? known = null;
        for (var attempt = 1; ; attempt++)
        {
            var ledger = await OpenAsync(came, cancellationToken);

            // What was done elsewhere is found by its id, unless too much was written since.
            known ??= ledger.Committed.Sequence;
            if (subscriber.Settings.Time.GetElapsedTime(came) > MaximumAge || ledger.Committed.Sequence - known >= RequestId.Remembered)
                throw new FencedException("The request is too old: another activation may have executed it, and its id may no longer be remembered.");
            try
            {
                return await CommitAsync(ledger, came, requestId, device, decide, condemnationsSeen, cancellationToken);
            }
            catch (FencedException)
            {
                subscriber.Instruments.Fenced();
                if (attempt == MaximumDecisions)
                    throw;
            }
        }
    }

    /// <summary>Decides a request against an open ledger and commits what it comes to.</summary>
    /// <inheritdoc cref="RunAsync{TResult}(RequestId, DeviceId, Func{SubscriberState, DateTimeOffset, Decision{TResult}}, CancellationToken)"/>
    public Task<TResult> RunAsync<TResult>(
        Ledger<SubscriberState> ledger,
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        CancellationToken cancellationToken) =>
        CommitAsync(ledger, subscriber.Settings.Time.GetTimestamp(), requestId, device, decide, null, cancellationToken);

    /// <summary>Commits a change that no device waits for. It is loaded last under overload, and a failure is only logged: the caller tries again later.</summary>
    public void RunInBackground<TResult>(DeviceId device, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide)
    {
        subscriber.Blobs.Blobs.Background.Add(CommitLaterAsync());

        async Task CommitLaterAsync()
        {
            try
            {
                await subscriber.OpenForChangeAsync(OpenPriority.Background, CancellationToken.None);
                await RunAsync(new RequestId(subscriber.Settings.Ids.NextId()), device, decide, CancellationToken.None);
            }
            catch (Exception exception) when (exception is ReplicationException or PimException)
            {
                // Logged or counted where it failed.
            }
        }
    }

    /// <summary>The open ledger, for a change.</summary>
    /// <remarks>
    /// A change that finds no ledger to go into has failed like one that no quorum took: after its first failure a ledger is opened anew, so
    /// without this an outage would be counted once for each subscriber, and the share of changes that fail would look small.
    /// </remarks>
    /// <param name="came">When the request came, before anything was awaited for it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<Ledger<SubscriberState>> OpenAsync(long came, CancellationToken cancellationToken)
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
            subscriber.Instruments.Committed(outcome, subscriber.Settings.Time.GetElapsedTime(came));
            throw;
        }
    }

    private async Task<TResult> CommitAsync<TResult>(
        Ledger<SubscriberState> ledger,
        long came,
        RequestId requestId,
        DeviceId device,
        Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide,
        long? condemnationsSeen,
        CancellationToken cancellationToken)
    {
        var time = subscriber.Settings.Time;
        var now = time.GetUtcNow();
        var before = ledger.Decided;
        var decision = decide(before, now);
        if (decision.Content is not { } content)
        {
            // What was decided on may not be committed yet, or not be the newest any more.
            if (ledger.Committed.Requests.Find(requestId) is null)
                await ConfirmAsync(ledger, came, cancellationToken);
            return decision.Answer(0);
        }

        if (decision.NamesContent && condemnationsSeen is null)
            throw new InvalidOperationException("An entry may only refer to content that was just checked: older content may have been garbage-collected.");
        var start = time.GetTimestamp();
        try
        {
            var draft = new EntryDraft(now, device.Value, requestId.Value, content) { CondemnationsSeen = condemnationsSeen, SenderRelease = decision.SenderRelease };
            var entry = await ledger.AppendAsync(draft, cancellationToken);
            subscriber.Instruments.Committed(CommitOutcome.Committed, time.GetElapsedTime(start));
            subscriber.Note(ledger.Committed, entry.Sequence);
            OnCommitted?.Invoke(before, ledger.Committed, requestId, device, now);
            if (ledger.Committed.Deletions.Marked.Any(window => window.MarkedSequence == entry.Sequence))
            {
                subscriber.Instruments.MassDeletion();
                SubscriberLog.MassDeletion(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, entry.Sequence);
            }

            return decision.Answer(entry.Sequence);
        }
        catch (ReplicationException exception)
        {
            var outcome = ReplicationErrors.ToOutcome(exception);
            subscriber.Instruments.Committed(outcome, time.GetElapsedTime(start));
            if (exception is FencedException)
                subscriber.LeadWhenReopened();
            SubscriberLog.CommitFailed(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, outcome, exception);
            throw;
        }
    }

    // A ledger that was read after the request had come is as new as its answer has to be; where another cluster writes all the time, every
    // further look would find something newer, and no answer would ever be given.
    private async Task ConfirmAsync(Ledger<SubscriberState> ledger, long came, CancellationToken cancellationToken)
    {
        var isCommitted = !ledger.IsDropped && ReferenceEquals(ledger.Decided, ledger.Committed);

        // The age is taken last: a process that sleeps in between takes nothing for younger than it is.
        if (isCommitted && subscriber.Settings.Time.GetElapsedTime(came) > ledger.Age)
            return;
        await ledger.ConfirmAsync(cancellationToken);
    }

    // Every entry but the first stands for this: the subscriber is known to exist for ever. Otherwise a creation that broke off
    // between head and existence would let a later loss of the head look like a subscriber who never was.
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
