using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Vault;

/// <summary>Repeats a step of a full restore that writes a register which other shards and the silos write too, and so may lose a race.</summary>
/// <param name="shard">This process's shard. The more shards there are, the longer the delays become.</param>
/// <param name="report">Names each failure at once, because a lasting one stops the process only after minutes.</param>
/// <param name="ids">The source of the random delays, which a test can replay.</param>
/// <param name="time">The clock.</param>
/// <remarks>
/// While other shards create the regions, even a missing container or a corrupt register can be temporary. A refused credential is not, and a busy store is
/// waited for by <see cref="Replication.Pacing.StorePace"/>.
/// </remarks>
internal sealed class RestoreRetry(RestoreShard shard, RestoreAllReport report, IIdSource ids, TimeProvider time)
{
    private const int MaximumAttempts = 14;

    /// <summary>The delay is random, below a limit that doubles up to this many seconds for each shard.</summary>
    private const int SecondsPerShard = 2;

    /// <summary>Runs a step, which must be idempotent.</summary>
    /// <exception cref="ReplicationException">The last attempt failed.</exception>
    /// <exception cref="RegionUnavailableException">The last attempt failed.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken) =>
        await Retry.RunAsync(() => new ValueTask<T>(step()), PauseAfter, time, cancellationToken);

    private TimeSpan? PauseAfter(Exception failure, int failures)
    {
        if (failure is not (ReplicationException or RegionUnavailableException { Reason: not RegionFailure.Denied }) || failures + 1 == MaximumAttempts)
            return null;
        report.TellRetry(failures + 1, MaximumAttempts, failure);
        return TimeSpan.FromSeconds(Math.Min(1 << failures, SecondsPerShard * shard.Count)) * ids.NextFraction();
    }
}
