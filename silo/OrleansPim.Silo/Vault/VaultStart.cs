using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>A single node's last step before it serves: if its data folder is older than the vault, it recovers from the vault (rule F5).</summary>
/// <remarks>A vault that cannot be read stops the start only if it is known to be newer. Otherwise the backups compare each ledger later.</remarks>
internal sealed partial class VaultStart(
    NodeSettings settings, IVaultStore vault, RegionSupervisor supervisor, LedgerSettings regions, ILedgerWitness witness, VaultHolds holds,
    AuditLogRepair auditLog, ILogger<VaultStart> logger)
{
    /// <summary>How long the comparison waits for each answer of the vault.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly ComparedPacks _compared = new(settings.Node);

    /// <summary>Compares, and recovers if necessary.</summary>
    /// <exception cref="StartRefusedException">The data folder is older than the vault, and could not be continued from it.</exception>
    public async Task RunAsync(TextWriter console, CancellationToken cancellationToken)
    {
        if (!supervisor.HasQuorum || regions.Regions.Recovery is { IsFromVault: true })
            return;
        var marks = await FindMarksAsync(cancellationToken);

        // If the node's own marks are as new as the vault's, only regions were rolled back, and those marks place the holds.
        var isOldCopy = marks.Any(mark => !IsWitnessed(mark));
        var isInterrupted = regions.Regions.Recovery is not null && _compared.IsUnfinished;
        if (!isOldCopy && !isInterrupted)
        {
            TryRecord(_compared.ClearBehind);
            return;
        }

        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = supervisor.RunAsync(done.Token);
        try
        {
            if (isOldCopy)
                await BeginAsync(cancellationToken);
            await console.WriteLineAsync(
                "RECOVERING: the vault has later changes than the data folder, which is an old copy. Continuing from the vault.", CancellationToken.None);
            await ContinueAsync(console, cancellationToken);
        }
        finally
        {
            await done.CancelAsync();
            await watching;
        }
    }

    private static bool IsExpected(Exception exception) =>
        exception is VaultUnavailableException or VaultRefusedException or ReplicationException or IOException or UnauthorizedAccessException;

    private bool IsWitnessed(VaultMark mark) => SubscriberId.TryParse(mark.Subscriber, out var id) && witness.Recall(id) is { } own && mark.IsCoveredBy(own);

    private async Task<IReadOnlyList<VaultMark>> FindMarksAsync(CancellationToken cancellationToken)
    {
        var locked = (LockedVault)vault;
        var store = locked.Through(new ImpatientVault(locked.Storage, Patience, regions.Time));
        var hasEvidence = false;
        try
        {
            hasEvidence = _compared.IsBehind;
            var identity = await VaultIdentity.ReadAsync(store, cancellationToken);
            var isOwn = identity is not null && identity.Deployment == supervisor.Configuration?.Deployment;
            if (!isOwn && hasEvidence)
                throw Refuse($"There is no vault of this deployment in {vault.Place}.", cause: null);
            if (!isOwn)
                return [];
            var newest = new NewestEntries(regions, store);
            var lacking = new List<LedgerId>();
            await foreach (var ledger in newest.FindLackingAsync(_compared.Read() ?? DateTimeOffset.UnixEpoch, cancellationToken))
            {
                // This start may fail or be killed, and the next one may not reach the vault.
                if (!hasEvidence)
                    TryRecord(_compared.RecordBehind);
                hasEvidence = true;
                lacking.Add(ledger);
            }

            return await newest.FindMarksAsync(lacking, cancellationToken);
        }
        catch (Exception exception) when (exception is TimeoutException || IsExpected(exception))
        {
            if (hasEvidence)
                throw Refuse(exception.Message, exception);
            LogNotCompared(exception.Message);
            return [];
        }
    }

    private void TryRecord(Action record)
    {
        try
        {
            record();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogNotRecorded(exception.Message);
        }
    }

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        LogOldCopy(vault.Place);
        try
        {
            _compared.BeginCatchUp();
            await holds.HoldAllAsync(cancellationToken);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            throw new StartRefusedException(
                NodeExitCode.Failed,
                $"The vault has later changes than the data folder, and the recovery could not begin: {exception.Message} Fix the cause, then start again.",
                exception);
        }
    }

    // A running node would let an operator lift the holds, and so give up the changes that the vault has.
    private async Task ContinueAsync(TextWriter console, CancellationToken cancellationToken)
    {
        try
        {
            using var scratch = ScratchSpace.ForJob(settings.Vault.ScratchPath);
            await using var reader = await VaultReader.OpenAsync(vault, scratch, IdRange.All, cancellationToken);
            var report = new CatchUpReport(console);
            var running = new DeploymentCatchUp(regions, reader, report.Add) { KeepsForks = true }.RunAsync(cancellationToken);
            await new RestoreAllReport(console).WaitAsync(running, report.DescribeProgress, regions.Time, cancellationToken);
            await TryRepairAuditLogAsync(console, cancellationToken);
            report.End(await VaultAudit.RunAsync(vault, reader, IdRange.All, regions.Time.GetUtcNow(), cancellationToken));
            _compared.EndCatchUp();
            await console.WriteLineAsync(
                "All subscribers are on hold. If the newer data folder still exists, put it back. Otherwise `pim recover --all` serves them.",
                CancellationToken.None);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            throw Refuse(exception.Message, exception);
        }
    }

    private async Task TryRepairAuditLogAsync(TextWriter console, CancellationToken cancellationToken)
    {
        try
        {
            await auditLog.RunAsync(console, cancellationToken);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            LogAuditLogNotRepaired(exception.Message);
        }
    }

    private StartRefusedException Refuse(string reason, Exception? cause) => new(
        NodeExitCode.Failed,
        $"The vault has later changes than the data folder, and the node could not continue from it: {reason} Fix the cause, then start again. "
            + $"If the vault is lost, give up its changes: configure another location for it, and delete {NodeFiles.ComparedPacks(settings.Node)}.",
        cause);

    [LoggerMessage(5350, LogLevel.Warning, "The data folder was not compared with the vault at this start. The backups will compare each subscriber. {Reason}")]
    private partial void LogNotCompared(string reason);

    [LoggerMessage(5351, LogLevel.Error, "The vault {Place} has later changes than the data folder. A recovery begins: see `pim recover`.")]
    private partial void LogOldCopy(string place);

    [LoggerMessage(5352, LogLevel.Error, "The audit log was not continued from the vault. Fix the cause, and run `pim vault repair --audit-log`. {Reason}")]
    private partial void LogAuditLogNotRepaired(string reason);

    [LoggerMessage(5354, LogLevel.Warning, "The data folder could not record how it compares with the vault, so the next start needs the vault. {Reason}")]
    private partial void LogNotRecorded(string reason);
}
