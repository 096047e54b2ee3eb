using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Security;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Silo.Vault;

/// <summary>Stores the progress of a full restore in the regions, and copies a summary into their configuration, where every silo sees it.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RestoreBoard(DocumentPool documents, RegionRecoverer recoverer, RestoreAttempt attempt, RestoreShard shard, RestoreRetry retry)
    : IRestoreBoard
{
    private static readonly TimeSpan HeartbeatInterval = RecoveryReporter.LongestSilence / 4;

    private readonly SharedDocument<RestoreState> _progress = new(documents, "restore/progress", RestoreState.Empty);

    /// <summary>Runs before each change of the progress. A resumed restore skips the ranges that are done, so their findings must be on disk first.</summary>
    public Action? SaveFindings { get; init; }

    /// <inheritdoc/>
    public Task<RestoreState> ChangeAsync(Func<RestoreState, RestoreState> change, CancellationToken cancellationToken)
    {
        SaveFindings?.Invoke();
        return retry.RunAsync(() => ReportAsync(change, cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ReadWaitingAsync(RestorePhase phase, CancellationToken cancellationToken) =>
        WaitingPhones.In(documents, phase).ReadAsync(cancellationToken);

    /// <summary>Reports the progress as a heartbeat until a task ends, because one range of subscribers with many photos can take hours.</summary>
    public async Task KeepAliveAsync(Task running, CancellationToken cancellationToken)
    {
        while (await Task.WhenAny(running, Task.Delay(HeartbeatInterval, documents.Time, cancellationToken)) is { IsCanceled: false } first && first != running)
        {
            try
            {
                await ReportAsync(state => state.Renew(shard.Range, documents.Time.GetUtcNow()), cancellationToken);
            }
            catch (ReplicationException)
            {
                // A missed heartbeat affects only the status. A lasting failure also stops the restore, which reports it.
            }
        }
    }

    /// <summary>Ends the restore, and forgets which subscribers waited.</summary>
    /// <param name="complete">The progress that shows that nothing is missing.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">It has not ended, or the outcome is unknown.</exception>
    public async Task EndAsync(RestoreState complete, CancellationToken cancellationToken)
    {
        if (!await retry.RunAsync(() => recoverer.EndRestoreAsync(attempt.Id, complete.Recovery, cancellationToken), cancellationToken))
            throw new QuorumUnavailableException("A recovery began just before the end, so the subscribers must be checked again.");
        foreach (var phase in new[] { RestorePhase.Current, RestorePhase.Photos })
        {
            await retry.RunAsync(
                () => WaitingPhones.In(documents, phase).ChangeAsync(static ids => ids.Count == 0 ? ids : [], cancellationToken), cancellationToken);
        }
    }

    // A retry repeats both writes, so that it does not report a state that other shards have since advanced.
    private async Task<RestoreState> ReportAsync(Func<RestoreState, RestoreState> change, CancellationToken cancellationToken)
    {
        var state = (await _progress.ChangeAsync(change, cancellationToken))!;
        var (now, areAllServed) = (documents.Time.GetUtcNow(), state.Current.Covers(IdRange.All));
        var unfinished = state.FindUnfinished(areAllServed ? RestorePhase.History : RestorePhase.Current, shard.Count);
        var servedAt = areAllServed ? null : now + state.Current.EstimateRemaining(now);
        var completeAt = now + (state.Photos.Covers(IdRange.All) ? state.History : state.Photos).EstimateRemaining(now);
        var outlook = new RestoreOutlook(state.History.Subscribers, servedAt, completeAt, shard.Count > 1 ? shard.Name(unfinished) : string.Empty, now)
        {
            WithPhotos = state.Photos.Subscribers,
            Lacking = state.CountLacking(),
        };
        await recoverer.ReportRestoreAsync(
            attempt.Id, areAllServed ? state.Recovery : null, state.Current.Subscribers, state.CountAll(), outlook, cancellationToken);
        return state;
    }
}
