using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary><c>pim vault repair</c>: copies from a vault the data that ledgers refer to but no region has, while phones are served.</summary>
/// <remarks>If it runs for all subscribers during an unfinished full restore, it acts as that restore's second phase, and shares its progress.</remarks>
internal sealed class RepairRun(
    NodeSettings settings, PersonOptions options, IVaultStore vault, RegionSupervisor supervisor, RegionRecoverer recoverer, DocumentPool documents,
    LedgerSettings regions, IOptions<GatewayOptions> gateway, AuditLogRepair auditLog, DirectOrder order)
{
    /// <summary>From this many bytes on, a repair of all subscribers says how much it reads.</summary>
    private const long NotableBytes = 1L << 30;

    private readonly SortedSet<string> _unknown = new(StringComparer.Ordinal);
    private long _chunks;
    private long _histories;
    private long _lacking;
    private long _leftOut;

    /// <summary>Runs the repair, and prints what it copied and what is still missing.</summary>
    /// <exception cref="StartRefusedException">It failed, or something is still missing; the message says what to do.</exception>
    public async Task RunAsync(TextWriter console, CancellationToken cancellationToken)
    {
        var (shard, report, ids) = (RestoreShard.Parse(options.Shard), new RestoreAllReport(console), ParseIds());
        if (options.AuditLog)
        {
            await RestoreFailures.RunAsync("repair", () => RepairAuditLogAsync(console, cancellationToken), console, regions.Time, cancellationToken);
            return;
        }

        await RestoreFailures.RunAsync("repair", () => RepairAsync(ids, shard, report, cancellationToken), console, regions.Time, cancellationToken);
        await console.WriteLineAsync(
            string.Create(CultureInfo.InvariantCulture, $"Copied from the vault: parts of photos or large items: {_chunks:N0}; histories: {_histories:N0}."),
            CancellationToken.None);
        if (_chunks > 0)
            await console.WriteLineAsync("If pim status still reports missing data, run pim scrub, which checks again.", CancellationToken.None);
        if (_unknown.Count > 0)
        {
            throw new StartRefusedException(
                NodeExitCode.DataMissing,
                $"The regions have no subscriber {DamagedFiles.Name([.. _unknown])}. Check the id. pim vault restore brings back a lost subscriber.");
        }

        if (_lacking + _leftOut > 0)
        {
            throw new StartRefusedException(NodeExitCode.Incomplete, _lacking > 0
                ? RestoreAllReport.DescribePending(_lacking)
                : "The result is INCOMPLETE. No photo or history is pending, but a repair does not restore the subscribers or changes that are listed above.");
        }

        await console.WriteLineAsync(
            $"{(ids.Count > 0 || shard.Count > 1 ? "For these subscribers, the" : "The")} regions lack nothing.", CancellationToken.None);
    }

    private List<LedgerId> ParseIds()
    {
        var ids = options.Subscriber.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return ids.FirstOrDefault(id => !SubscriberId.TryParse(id, out _)) is { } invalid
            ? throw new StartRefusedException(NodeExitCode.WrongSetting, $"'{invalid}' is not a valid subscriber id. Nothing was changed.")
            : [.. ids.Select(id => new LedgerId(SubscriberId.Parse(id).Value)).Distinct()];
    }

    private async Task RepairAuditLogAsync(TextWriter console, CancellationToken cancellationToken)
    {
        await RequireQuorumAsync(cancellationToken);
        var identity = await VaultIdentity.ReadAsync(vault, cancellationToken) ?? throw new VaultRefusedException($"There is no vault in {vault.Place}.");
        RefuseForeign(identity);
        var before = await AuditLog.ReadNewestAsync(documents, cancellationToken);
        await auditLog.RunAsync(console, cancellationToken);
        var what = FormattableString.Invariant($"merge the audit log with its backup; the log in the regions ended at entry {before.Last}");
        await order.NoteAsync(what, "pim vault repair --audit-log", cancellationToken);
        await console.WriteLineAsync("The next backup run ends the finding. To start it now: pim vault run", CancellationToken.None);
    }

    private void RefuseForeign(VaultIdentity identity)
    {
        if (identity.Deployment != supervisor.Configuration?.Deployment)
            throw new VaultRefusedException($"The vault {vault.Place} belongs to another deployment than the regions. Nothing was changed.");
    }

    private async Task RequireQuorumAsync(CancellationToken cancellationToken)
    {
        await supervisor.InspectAsync(cancellationToken);
        if (!supervisor.HasQuorum)
        {
            throw new StartRefusedException(
                NodeExitCode.Failed,
                "Too few regions vote, so nothing can be repaired. Specify the node's data folder (--data) or the regions (Pim__Regions__...). "
                + string.Join(' ', supervisor.Statuses.Select(status => status.Reason).Distinct(StringComparer.Ordinal)));
        }
    }

    private async Task RepairAsync(List<LedgerId> ids, RestoreShard shard, RestoreAllReport report, CancellationToken cancellationToken)
    {
        (_lacking, _leftOut) = (0, 0);
        await RequireQuorumAsync(cancellationToken);
        using var scratch = ScratchSpace.ForJob(settings.Vault.ScratchPath);
        await using var reader = await VaultReader.OpenAsync(vault, scratch, ids is [var one] ? IdRange.Of(one.Value) : shard.Range, cancellationToken);
        RefuseForeign(reader.View.Identity);

        // The supervisor keeps watching, because silos run meanwhile, and a region may lose or gain its vote.
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = supervisor.RunAsync(done.Token);
        try
        {
            await (ids.Count > 0 ? RepairSomeAsync(reader, ids, report, cancellationToken) : RepairAllAsync(reader, shard, report, cancellationToken));
        }
        finally
        {
            await done.CancelAsync();
            await watching;
        }
    }

    private async Task RepairSomeAsync(VaultReader reader, List<LedgerId> ids, RestoreAllReport report, CancellationToken cancellationToken)
    {
        var repair = new SubscriberRepair(regions, reader.Packs) { ReadsContent = true, HistoryLimit = gateway.Value.SubscriberQuota };
        foreach (var id in ids)
        {
            if (await repair.RunAsync(await reader.ReadWholeAsync(id, cancellationToken), includesPast: true, cancellationToken) is not { } result)
            {
                _unknown.Add(id.Value);
                continue;
            }

            Count(result);
            if (result.Describe(id) is { } lack)
                Tell(report, lack);
        }
    }

    private async Task RepairAllAsync(VaultReader reader, RestoreShard shard, RestoreAllReport report, CancellationToken cancellationToken)
    {
        var restore = regions.Regions.Restore;
        if (restore is { Cause: RecoveryCause.Restored } or { Outlook: null })
            throw new VaultRefusedException("A full restore has not restored all subscribers yet. Resume it with pim vault restore --all, which also repairs.");
        if (restore is null)
            await TellVolumeAsync(reader.View, shard, report, cancellationToken);
        var attempt = new RestoreAttempt(restore?.Id ?? regions.Ids.NextId(), restore?.Since ?? regions.Time.GetUtcNow());
        var retry = new RestoreRetry(shard, report, regions.Ids, regions.Time);
        var shared = restore is null ? null : new RestoreBoard(documents, recoverer, attempt, shard, retry);
        var listener = new RestoreListener(lack => TellLeftOut(report, lack)) { Pending = lack => Tell(report, lack), Repaired = Count };
        var writeBack = new DeploymentWriteBack(regions, reader, attempt, listener)
        {
            IsOnlyRepair = restore is null,
            HistoryLimit = gateway.Value.SubscriberQuota,
        };
        var repair = new ShardRestore(reader, writeBack, shared ?? (IRestoreBoard)new MemoryRestoreBoard(), shard.Range, regions);
        var running = repair.RepairAsync(cancellationToken);
        await Task.WhenAll(
            report.WaitAsync(running, Describe, regions.Time, cancellationToken), shared?.KeepAliveAsync(running, cancellationToken) ?? Task.CompletedTask);
        if (shared is null || !repair.State.IsComplete())
            return;
        await shared.EndAsync(repair.State, cancellationToken);
        new RestoreFolder(settings.Node).Release();

        string Describe() => shared is null
            ? string.Create(CultureInfo.InvariantCulture, $"Subscribers checked: {repair.State.History.Subscribers:N0}.")
            : RestoreAllReport.DescribeProgress(repair.State, repair.Phase, regions.Time.GetUtcNow());
    }

    // The repair needs the listing of all days anyway.
    private static async Task TellVolumeAsync(VaultView view, RestoreShard shard, RestoreAllReport report, CancellationToken cancellationToken)
    {
        await view.ListFromAsync(DateOnly.MinValue, cancellationToken);
        var bytes = view.Listing.Days.Sum(day => day.Length) / shard.Count;
        if (bytes >= NotableBytes)
            await report.TellVolumeAsync(bytes);
    }

    private void Count(RepairResult result)
    {
        Interlocked.Add(ref _chunks, result.Chunks);
        Interlocked.Add(ref _histories, result.HasAddedHistory ? 1 : 0);
    }

    private void TellLeftOut(RestoreAllReport report, string lack)
    {
        Interlocked.Increment(ref _leftOut);
        report.TellLack(lack);
    }

    private void Tell(RestoreAllReport report, string lack)
    {
        Interlocked.Increment(ref _lacking);
        report.TellLack(lack);
    }
}
