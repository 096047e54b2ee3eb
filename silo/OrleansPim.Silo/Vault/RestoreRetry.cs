using System.Security.Cryptography;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Vault;

/// <summary>Repeats a step of a full restore that writes a register which other shards and the silos write too, and so may lose a race.</summary>
/// <param name="shard">This process's shard. The more shards there are, the longer the delays become.</param>
/// <param name="time">The clock.</param>
internal sealed class RestoreRetry(RestoreShard shard, TimeProvider time)
{
    private const int MaximumAttempts = 14;

    /// <summary>The delay is random, below a limit that doubles up to this many seconds for each shard.</summary>
    private const int SecondsPerShard = 2;

    /// <summary>Runs a step, which must be idempotent.</summary>
    /// <exception cref="ReplicationException">The last attempt failed.</exception>
    /// <exception cref="RegionUnavailableException">The last attempt failed.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await step();
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException && attempt < MaximumAttempts)
            {
                var seconds = Math.Min(1 << (attempt - 1), SecondsPerShard * shard.Count);
                await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(seconds * 1000)), time, cancellationToken);
            }
        }
    }
}
