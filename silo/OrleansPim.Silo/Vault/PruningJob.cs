using System.Globalization;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Vault;

/// <summary>Does the work of <c>pim vault prune</c> every four weeks, on a single node whose operator has enabled that.</summary>
/// <remarks>The note in the vault decides when a pruning is due, so the schedule survives restarts, and a pruning by an operator counts too.</remarks>
internal sealed partial class PruningJob(VaultPruning pruning, VaultKeeper keeper, RegionSet regions, TimeProvider time, ILogger<PruningJob> logger)
    : IPeriodicJob
{
    private readonly MaintenanceSchedule _schedule = new("pruning", TimeSpan.FromDays(28), keeper.Options.Retention, time, logger);

    public TimeSpan Period => MaintenanceSchedule.CheckInterval;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // After a loss, the vault may hold the only copy, and a full restore stops if a pack disappears.
        if (regions.Recovery is not null || regions.Restore is not null)
            return;

        // A pruning knows only the forks that a backup has found, and only a backup checks that the vault belongs to this deployment.
        // After a failed check, only an operator prunes.
        var state = keeper.State;
        if (state is not { Error: null, CompleteAt: not null, Pruning: { HasFailedCheck: false } status })
            return;
        var isChecking = state is { HasMore: true, Unchecked: > 0 } or { Unexamined: > 0 };
        if (isChecking || !_schedule.TryBegin(status.Since))
            return;
        await using var output = new StringWriter(CultureInfo.InvariantCulture);
        try
        {
            await pruning.RunAsync(output, progress: TextWriter.Null, cancellationToken);
            LogPruned(output);
        }
        catch (StartRefusedException refusal)
        {
            LogFailed(refusal.Message);
        }

        // The backup reads the new note, and takes again any content that the pruning gave up (rule P5).
        await keeper.RunAsync().WaitAsync(cancellationToken);
    }

    [LoggerMessage(5327, LogLevel.Information, "The scheduled pruning has finished. {Result}")]
    private partial void LogPruned(StringWriter result);

    [LoggerMessage(5328, LogLevel.Error, "The scheduled pruning failed, and is retried in an hour unless it failed a check. {Reason}")]
    private partial void LogFailed(string reason);
}
