using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Subscribers.Garbage;

/// <summary>Runs <c>pim gc</c> one page of subscribers at a time.</summary>
/// <remarks>All silos look for garbage. Only this one deletes, because the others may lack the permission. Thread-safe.</remarks>
internal sealed partial class GarbageSweep(
    LedgerSettings settings, SubscriberGarbage garbage, SubscriberListing listing, SubscriberRound round, PimClient client, IGrainFactory grains,
    ILogger<GarbageSweep> logger)
{
    /// <summary>The number of grains that look for garbage: enough for random placement to reach every silo.</summary>
    private const int Scouts = 64;

    private static readonly RoundPace Finding = new(Parallel: 16, Patience: TimeSpan.FromMinutes(2));
    private static readonly RoundPace Collecting = new(Parallel: 8, Patience: TimeSpan.FromMinutes(30));

    private readonly GarbageCursorStore _cursors = new(settings);

    /// <summary>Handles the next page. A subscriber that fails is tried again by the next run. Only a newly failed check stops the others.</summary>
    /// <param name="after">Where the caller's previous page ended; <see langword="null"/> to begin a run, or to resume an interrupted one.</param>
    /// <param name="limit">The most subscribers in the page.</param>
    /// <param name="examinesAll">Whether every subscriber is examined. It also lets a version run again after a failed check has halted it.</param>
    /// <param name="grace">How long a blob stays condemned before it is deleted.</param>
    /// <param name="cancellationToken">Stops the page, which the next run then repeats.</param>
    /// <exception cref="UnavailableException">The subscribers cannot be listed, or the collector failed a check.</exception>
    /// <exception cref="ReplicationException">Too few regions answer.</exception>
    public async Task<GarbagePage> RunPageAsync(string? after, int limit, bool examinesAll, TimeSpan grace, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Gc);
        var (cursor, version) = await _cursors.ReadAsync(cancellationToken);
        if (cursor.HaltedRelease == settings.WriterRelease && !examinesAll)
        {
            throw new UnavailableException(
                $"The garbage collector of version {settings.WriterRelease} has deleted live blobs, so only 'pim gc --all' starts it again. "
                + "See the runbook PimIntegrityViolation.");
        }

        var (run, isStored) = cursor.Continue(after, examinesAll, garbage.HistoryLimit ?? long.MaxValue, settings.Time.GetUtcNow());
        var page = await listing.ListAsync(run.After is null ? null : SubscriberListing.Key(run.After), limit, cancellationToken);
        var found = await round.AskAsync(
            page.Subscribers, Finding, (id, stop) => FindAsync(id, run.Ask(id), stop), static (_, _) => GarbageFinding.Everything, cancellationToken);
        var findings = page.Subscribers.Zip(found).ToDictionary(StringComparer.Ordinal);
        var outcomes = await HandleAllAsync(run, page.Subscribers, findings, grace, cancellationToken);
        var recorded = run.Record(
            outcomes.Where(outcome => outcome.Failures.Count > 0).Select(outcome => outcome.Id),
            outcomes.Where(outcome => findings[outcome.Id].AwaitsErasure(outcome.Collected, outcome.Failures.Count > 0, run.Started))
                .Select(outcome => findings[outcome.Id].DeletedAt));
        var next = recorded.Advance(
            page.After,
            outcomes.Where(outcome => outcome.Failures.Count > 0 || outcome.Collected.IsTruncationPending).Select(outcome => outcome.Id),
            outcomes.Where(outcome => outcome.Collected.IsNearLimit).Select(outcome => outcome.Id));
        var unsaved = isStored ? await SaveAsync(next, version, cancellationToken) : [];
        return new GarbagePage(
            page.Subscribers.Count,
            found.Count(finding => finding.IsExamined),
            outcomes.Sum(outcome => outcome.Collected.Condemned),
            outcomes.Sum(outcome => outcome.Collected.Deleted.Copies),
            outcomes.Sum(outcome => outcome.Collected.Deleted.Bytes),
            outcomes.Sum(outcome => outcome.Collected.Waiting),
            [.. outcomes.SelectMany(outcome => outcome.Failures).Concat(unsaved).Distinct()],
            ResumedAfter: after is null ? run.After : null,
            page.After);
    }

    /// <summary>Collects the garbage of one subscriber, unless the subscriber is on hold.</summary>
    /// <exception cref="PimException">The collection is incomplete; whatever it deleted was garbage.</exception>
    public async Task<CollectedGarbage> CollectAsync(SubscriberId id, GarbageWork work, TimeSpan grace, CancellationToken cancellationToken)
    {
        try
        {
            return await CollectOneAsync(id, work, grace, cancellationToken);
        }
        catch (UnavailableException exception) when (exception.InnerException is WrongDeletionException wrong)
        {
            throw await StopAsync(id.Value, wrong, cancellationToken);
        }
    }

    private async Task<Outcome[]> HandleAllAsync(
        GarbageCursor run, IReadOnlyList<string> ids, Dictionary<string, GarbageFinding> findings, TimeSpan grace, CancellationToken cancellationToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var stopped = new TaskCompletionSource<(string Id, WrongDeletionException Failure)>();
        var handling = round.AskAsync(
            ids,
            Collecting,
            HandleOrStopAsync,
            (id, failure) => new Outcome(id, new CollectedGarbage { IsNearLimit = findings[id].IsNearLimit }, [$"{id}: {failure}"]),
            stopping.Token);
        await ((Task)handling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stopped.Task.IsCompleted)
            return await handling;
        var (subscriber, check) = await stopped.Task;
        throw await StopAsync(subscriber, check, cancellationToken);

        async Task<Outcome> HandleOrStopAsync(string id, CancellationToken stop)
        {
            try
            {
                return await HandleAsync(id, findings[id], grace, stop);
            }
            catch (UnavailableException exception) when (exception.InnerException is WrongDeletionException wrong
                && (wrong.HasDeleted || !run.IsReported(id)) && !stop.IsCancellationRequested)
            {
                if (stopped.TrySetResult((id, wrong)))
                    await stopping.CancelAsync();
                throw;
            }
        }
    }

    // Stores the failure in the shared cursor, so that every silo reports it. In a cluster, the collecting process exits when its job ends.
    private async Task<UnavailableException> StopAsync(string id, WrongDeletionException failure, CancellationToken cancellationToken)
    {
        var message = $"{id}: {failure.Message} The run has ended. See the runbook PimIntegrityViolation.";
        try
        {
            var (cursor, version) = await _cursors.ReadAsync(cancellationToken);
            await _cursors.WriteAsync(cursor.StopAt(id, failure.HasDeleted ? settings.WriterRelease : null), version, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            message += $" The failure was not saved, so it raises no alert: {exception.Message}";
        }

        return new UnavailableException(message) { IsFailedCheck = true };
    }

    private async Task<CollectedGarbage> CollectOneAsync(SubscriberId id, GarbageWork work, TimeSpan grace, CancellationToken cancellationToken)
    {
        // Blobs that only lost changes reference look like garbage, but may be needed to recover those changes.
        var standing = await client.Operator.Subscriber(id).GetStandingAsync(cancellationToken);
        if (standing.Hold is { } hold)
        {
            throw new UnavailableException(
                $"The subscriber is on hold ({hold.Reason}). Garbage is not collected, because it may help to recover the missing data.");
        }

        if (standing.IsLeaving && await garbage.ConfirmDeletionAsync(id, standing.Sequence ?? 0, cancellationToken))
            await AccountRemoval.CompleteAsync(() => client.Operator.Subscriber(id).DeleteAccountAsync(cancellationToken));
        var mayBeDue = standing.AwaitsErasure || standing.IsLeaving;
        if (mayBeDue && work == GarbageWork.Everything && await garbage.ConfirmErasureAsync(id, cancellationToken))
            await client.Operator.Subscriber(id).Access.ChangeAccountAsync(new RequestId(settings.Ids.NextId()), new EraseAccount(), cancellationToken);
        if (standing.HasExpiredUploads)
            await client.Operator.Subscriber(id).Uploads.CancelAsync(CancelUpload.Expired.Upload, cancellationToken);
        RegionTraffic.AttributeTo(TrafficCause.Gc);
        return work == GarbageWork.Collect
            ? await garbage.CollectFoundAsync(id, standing.Sequence ?? 0, grace, cancellationToken)
            : await garbage.CollectAsync(id, standing.Sequence ?? 0, grace, cancellationToken);
    }

    private async Task<GarbageFinding> FindAsync(string id, GarbageQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            var scout = grains.GetGrain<IGarbageScoutGrain>((uint)StringComparer.Ordinal.GetHashCode(id) % Scouts);
            return await scout.FindAsync(id, question, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The scout's silo may be gone. If the cause is the subscriber, the collection meets it again and reports it.
            return GarbageFinding.Everything;
        }
    }

    private async Task<Outcome> HandleAsync(string id, GarbageFinding finding, TimeSpan grace, CancellationToken cancellationToken)
    {
        try
        {
            var collected = finding.Work == GarbageWork.None
                ? new CollectedGarbage()
                : await CollectOneAsync(SubscriberId.Parse(id), finding.Work, grace, cancellationToken);
            collected.IsNearLimit |= finding.IsNearLimit;
            if (finding.HasStoppedBackup)
                await ReportStoppedBackupsAsync(SubscriberId.Parse(id), cancellationToken);
            return new Outcome(id, collected, [.. collected.Failures.Select(failure => $"{failure.Key}: {failure.Value}")]);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // The listing also shows subscribers whose creation has only begun.
            return new Outcome(id, new CollectedGarbage(), []);
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or PimException))
        {
            // A bug that one subscriber triggers must not fail the page: every later run would resume here, and never get further.
            LogFailed(exception);
            return new Outcome(id, new CollectedGarbage(), [$"{id}: {exception.Message}"]);
        }
    }

    // A failure here is no failure of the collection, and the next run tries again.
    private async Task ReportStoppedBackupsAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            await client.Operator.Subscriber(id).Access.ReportStoppedBackupsAsync(cancellationToken);
        }
        catch (PimException exception)
        {
            LogNoticeFailed(exception.Message);
        }
    }

    [LoggerMessage(5749, LogLevel.Warning, "The notice about a stopped photo backup was not created. The next garbage collection tries again: {Reason}")]
    private partial void LogNoticeFailed(string reason);

    private async Task<string[]> SaveAsync(GarbageCursor cursor, long? version, CancellationToken cancellationToken)
    {
        try
        {
            await _cursors.WriteAsync(cursor, version, cancellationToken);
            return [];
        }
        catch (ReplicationException exception)
        {
            // Full regions refuse this write too. That must not stop the collection, which frees their space.
            return [$"The progress was not saved, so the next run repeats some work: {exception.Message}"];
        }
    }

    [LoggerMessage(5743, LogLevel.Error, "Garbage collection of a subscriber failed unexpectedly. 'pim gc' names the subscriber, and its next run retries.")]
    private partial void LogFailed(Exception exception);

    private sealed record Outcome(string Id, CollectedGarbage Collected, IReadOnlyList<string> Failures);
}
