using OrleansPim.Client.Administration;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Stops the rollout of this silo's version if the silo has discarded its own snapshot. No head names it, so no judge sees it.</summary>
internal sealed partial class SnapshotWatch(LedgerSettings ledgers, RolloutWatch watch, RolloutStore store, ILogger<SnapshotWatch> logger) : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (rollout, discarded) = (watch.Known, ledgers.DiscardedSnapshots.Reader);
        while (rollout.State != RolloutState.None && rollout.IsNew(ledgers.WriterRelease) && discarded.TryPeek(out var id))
        {
            var fault = new RolloutFault("A new silo has discarded a snapshot that read back differently.") { Subscriber = id.Value };
            await store.ChangeAsync(stored => stored.Id == rollout.Id ? stored.WithFaults([fault]) : stored, cancellationToken);
            discarded.TryRead(out _);
            LogStopped(rollout.Version, id);
        }
    }

    // The ledger stays in the queue until the record names it.
    public bool IsExpected(Exception failure) => failure is ReplicationException;

    [LoggerMessage(5454, LogLevel.Error, "This silo has stopped the rollout of version {Version}, because its snapshot of ledger {Ledger} was wrong.")]
    private partial void LogStopped(string version, LedgerId ledger);
}
