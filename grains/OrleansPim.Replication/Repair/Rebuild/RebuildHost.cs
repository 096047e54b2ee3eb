using System.Collections.Concurrent;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>What a silo contributes to rebuilds. A process without one does all the work itself, and keeps its progress in memory.</summary>
/// <param name="cluster">Names this process, and detects dead ones.</param>
/// <remarks>This type is thread-safe.</remarks>
internal sealed class RebuildHost(ClusterView cluster)
{
    private readonly ConcurrentDictionary<long, bool> _workers = [];
    private long _lastWorker;

    /// <summary>The name of this process.</summary>
    public string Self => cluster.Self;

    /// <summary>Returns the content of a ledger that is copied before any photo.</summary>
    public Func<LedgerId, CancellationToken, Task<IReadOnlyList<BlobKey>>>? FindBodiesAsync { get; init; }

    /// <summary>Takes part in filling a store that is not among this process's regions, if the configuration calls for that.</summary>
    public Func<ClusterConfiguration, CancellationToken, Task>? HelpStandbyAsync { get; set; }

    /// <summary>Registers a worker. Its claims end with <see cref="EndWorker"/>.</summary>
    public long BeginWorker()
    {
        var worker = Interlocked.Increment(ref _lastWorker);
        _workers[worker] = true;
        return worker;
    }

    /// <summary>Removes a worker.</summary>
    public void EndWorker(long worker) => _workers.TryRemove(worker, out _);

    /// <summary>Whether the owner of a claim is known to have ended.</summary>
    public bool HasEnded(string process, long worker) => process == Self ? !_workers.ContainsKey(worker) : cluster.IsDead(process);
}
