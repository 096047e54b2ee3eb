using System.Collections.Concurrent;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Leading;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>The registers that a rebuild has postponed, because their leaders wrote during every attempt to acquire them.</summary>
/// <remarks>
/// Invariant: the store is admitted only while this list is empty. Otherwise it could vote on a register for which it has lost a promise (rule V3). Each leader
/// pauses regularly (<see cref="LeaderPauses"/>), so the retries end. Thread-safe, with one <see cref="RetryAllAsync"/> at a time.
/// </remarks>
internal sealed class ContestedRegisters(RegionName target, RepairContext context)
{
    /// <summary>The number of registers that are retried at the same time.</summary>
    private const int Concurrency = 64;

    /// <summary>The length from which the rebuild retries the list before it continues.</summary>
    private const int MaximumCount = 1_024;

    /// <summary>Longer than the longest interval between two pauses of a leader.</summary>
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<BlobKey, bool> _keys = [];

    /// <summary>Whether the list must be retried before more registers are added.</summary>
    public bool IsFull => _keys.Count >= MaximumCount;

    /// <summary>Postpones a register.</summary>
    public void Add(BlobKey key) => _keys[key] = true;

    /// <summary>Whether a register is postponed.</summary>
    public bool Contains(BlobKey key) => _keys.ContainsKey(key);

    /// <summary>Retries the registers until the list is empty.</summary>
    /// <param name="retry">Tries one register, and calls <see cref="Add"/> again if it loses the race.</param>
    /// <param name="cancellationToken">Stops the retries.</param>
    public async Task RetryAllAsync(Func<BlobKey, Task> retry, CancellationToken cancellationToken)
    {
        var warnedAt = context.Clock.Timestamp;
        while (!_keys.IsEmpty)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var round = _keys.Keys.Order().Take(Concurrency).ToList();
            if (context.Clock.ElapsedSince(warnedAt) >= WarningInterval)
            {
                RepairLog.RebuildWaitsForLeaders(context.Logger, target, _keys.Count, round[0]);
                warnedAt = context.Clock.Timestamp;
            }

            round.ForEach(key => _keys.TryRemove(key, out _));
            await Task.WhenAll(round.Select(retry));
        }
    }
}
