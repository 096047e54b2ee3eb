using System.Collections.Concurrent;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Leading;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>The registers that a rebuild has postponed, because their leaders wrote during every attempt to acquire them.</summary>
/// <remarks>
/// Invariant: the store is admitted only after all of them are filled. Otherwise it could vote on a register for which it has lost a promise (rule V3). Each
/// leader pauses regularly (<see cref="LeaderPauses"/>), so the retries end. Thread-safe, with one <see cref="RetryAllAsync"/> at a time.
/// </remarks>
internal sealed class ContestedRegisters(RegionName target, RepairContext context)
{
    /// <summary>The length from which the rebuild retries the list before it continues.</summary>
    private const int MaximumCount = 1_024;

    /// <summary>Longer than the longest interval between two pauses of a leader.</summary>
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<BlobKey, bool> _keys = [];

    /// <summary>Whether the list must be retried before more registers are added.</summary>
    public bool IsFull => _keys.Count >= MaximumCount;

    /// <summary>The number of postponed registers.</summary>
    public int Count => _keys.Count;

    /// <summary>Empties the list. The caller becomes responsible for the returned registers.</summary>
    public IReadOnlyList<BlobKey> TakeAll()
    {
        var all = _keys.Keys.Order().ToList();
        _keys.Clear();
        return all;
    }

    /// <summary>Postpones a register.</summary>
    public void Add(BlobKey key) => _keys[key] = true;

    /// <summary>Whether a register is postponed.</summary>
    public bool Contains(BlobKey key) => _keys.ContainsKey(key);

    /// <summary>Retries the registers until the list is empty.</summary>
    /// <param name="tryFill">Tries one register, and returns <see langword="false"/> if it lost the race again.</param>
    /// <param name="cancellationToken">Stops the retries.</param>
    /// <remarks>
    /// All are retried at once, because each waits for its own leader's next pause. A retry sends about as many requests as the leader that it waits for.
    /// </remarks>
    public async Task RetryAllAsync(Func<BlobKey, Task<bool>> tryFill, CancellationToken cancellationToken)
    {
        var retries = Task.WhenAll(_keys.Keys.Order().Select(key => RetryAsync(key, tryFill, cancellationToken)));
        while (!retries.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            await context.Clock.TryWaitAsync(retries, WarningInterval, cancellationToken);
            if (!retries.IsCompleted && !cancellationToken.IsCancellationRequested && _keys.Keys.Order().ToList() is [var first, ..] waiting)
                RepairLog.RebuildWaitsForLeaders(context.Logger, target, waiting.Count, first);
        }

        await retries;
    }

    private async Task RetryAsync(BlobKey key, Func<BlobKey, Task<bool>> tryFill, CancellationToken cancellationToken)
    {
        while (!await tryFill(key))
            cancellationToken.ThrowIfCancellationRequested();
        _keys.TryRemove(key, out _);
    }
}
