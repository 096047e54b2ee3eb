using OrleansPim.Grains.Ledger;
using OrleansPim.Replication;

namespace OrleansPim.Grains.History;

/// <summary>Restores one after the other, to the end, whether or not somebody waits for it.</summary>
/// <remarks>
/// Much takes longer than Orleans waits for an answer, and than many a proxy does. So whoever asks is told how far it is, and whoever asks again waits for
/// the same restore. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class RestoreQueue(SubscriberLedger subscriber, HistoryRestore historyRestore) : IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private Run? _newest;

    /// <summary>How far the restore is that goes on; <see langword="null"/> if there is none.</summary>
    public RestoreUnderWay? UnderWay =>
        _newest is { Restore.IsCompleted: false } run ? new RestoreUnderWay(run.Since, historyRestore.Progress.Done, historyRestore.Progress.Total) : null;

    /// <summary>Begins a restore, or waits for it if it was ordered before.</summary>
    /// <param name="identity">Which order this is.</param>
    /// <param name="patience">After how long it is told how far it is; <see langword="null"/> to wait for its end.</param>
    /// <param name="restoreAsync">Does it.</param>
    /// <param name="cancellationToken">Stops the wait, not the restore.</param>
    public async Task<RestoreResult> RunAsync(
        RestoreIdentity identity, TimeSpan? patience, Func<CancellationToken, Task<RestoreResult>> restoreAsync, CancellationToken cancellationToken)
    {
        await AuthorizeAsync(identity, cancellationToken);
        subscriber.Readers.LeaveToDecision();
        var time = subscriber.Settings.Time;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var over = DelayAsync(patience ?? Timeout.InfiniteTimeSpan, stop.Token);
        try
        {
            while (_newest is { Restore.IsCompleted: false } other && other.Identity.Id != identity.Id)
            {
                if (await Task.WhenAny(other.Restore, over) == over)
                    return await TellAsync(over);
            }

            // What has ended while nobody waited is told to whoever asks next. Of an order without a name the history tells whether it is the same:
            // a phone may have wiped again since.
            if (_newest is not { IsTold: false } run || run.Identity.Id != identity.Id
                || (run.EndedAt is { } end && (!identity.IsNamed || time.GetUtcNow() - end > RestoreIdentity.Repetition))
                || run.Restore is { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                run = new Run(identity, time.GetUtcNow());
                run.Restore = FollowAsync(run, restoreAsync);
                _newest = run;
                subscriber.Blobs.Blobs.Background.Add(run.Restore);
            }

            if (await Task.WhenAny(run.Restore, over) == over)
                return await TellAsync(over);
            run.IsTold = true;
            return await run.Restore;
        }
        finally
        {
            stop.CancelHere();
        }
    }

    /// <summary>Ends with the activation: nothing may open its ledger any more. Whoever orders again has it gone on with.</summary>
    public void End() => _end.CancelHere();

    /// <inheritdoc/>
    public void Dispose() => _end.Dispose();

    // The result describes the data even if no entry is decided, so the credential is checked as for a read.
    private async Task AuthorizeAsync(RestoreIdentity identity, CancellationToken cancellationToken)
    {
        try
        {
            await subscriber.Readers.RequireAsync(cancellationToken);
        }
        catch (InvalidException refusal) when (refusal.Reason is InvalidReason.CredentialRevoked or InvalidReason.AccountSuspended)
        {
            // The refusal would tell the caller that nothing changed.
            CallContext.DropCredential();
            var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(ReadConsistency.Linearizable, cancellationToken);
            if (ledger.Decided.Requests.Find(identity.Id) is not null)
                throw new UnknownOutcomeException("The request was committed in part or in whole, and its credential no longer allows more.");
            throw;
        }
    }

    // A cancelled delay would continue Task.WhenAny on the thread pool, which a seeded simulation cannot repeat.
    private async Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => await Task.Delay(delay, subscriber.Settings.Time, cancellationToken);

    private async Task<RestoreResult> FollowAsync(Run run, Func<CancellationToken, Task<RestoreResult>> restoreAsync)
    {
        try
        {
            return await restoreAsync(_end.Token);
        }
        finally
        {
            run.EndedAt = subscriber.Settings.Time.GetUtcNow();
        }
    }

    private async Task<RestoreResult> TellAsync(Task over)
    {
        // Cancelled: nobody waits any more.
        await over;
        return new RestoreResult(historyRestore.BeganAfter, historyRestore.BeganAfter, 0, 0) { UnderWay = UnderWay };
    }

    private sealed class Run(RestoreIdentity identity, DateTimeOffset since)
    {
        public RestoreIdentity Identity => identity;

        public DateTimeOffset Since => since;

        public Task<RestoreResult> Restore { get; set; } = Task.FromResult(default(RestoreResult));

        public DateTimeOffset? EndedAt { get; set; }

        /// <summary>Whether somebody has heard how it ended.</summary>
        public bool IsTold { get; set; }
    }
}
