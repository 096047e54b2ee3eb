using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Stops the rollout of this silo's version if any check of the silo fails. Many of them withhold no result, so no judge sees them.</summary>
internal sealed partial class OwnCheckWatch(
    LedgerSettings ledgers, RolloutWatch watch, RolloutStore store, ILogger<OwnCheckWatch> logger, ChangeInstruments? library = null) : IPeriodicJob
{
    private long _seenFailures;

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

        var failures = ledgers.Regions.Violations[IntegrityViolation.Response] + (library?.Checks.Count ?? 0);
        var reason = ledgers.Keeper is { HasFoundStaleHead: true } ? "A new silo has found that a head which it kept was outdated."
            : failures > _seenFailures ? "A result of a new silo failed a check, and was withheld."
            : null;
        if (reason is not null && rollout.State == RolloutState.Running && rollout.IsNew(ledgers.WriterRelease))
        {
            var fault = new RolloutFault(reason) { Misled = MisledDevices.Cohort };
            await store.ChangeAsync(stored => stored.Id == rollout.Id ? stored.WithFaults([fault]) : stored, cancellationToken);
            LogCheckFailed(rollout.Version, reason);
        }

        _seenFailures = failures;
    }

    // The ledger stays in the queue until the record names it.
    public bool IsExpected(Exception failure) => failure is ReplicationException;

    [LoggerMessage(5454, LogLevel.Error, "This silo has stopped the rollout of version {Version}, because its snapshot of ledger {Ledger} was wrong.")]
    private partial void LogStopped(string version, LedgerId ledger);

    [LoggerMessage(5455, LogLevel.Error, "This silo has stopped the rollout of version {Version}. {Reason}")]
    private partial void LogCheckFailed(string version, string reason);
}
