using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Pruning;
using static OrleansPim.Silo.AdminApi.Checks.CheckFinding;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>What the process that keeps the vault knows. Reading it sends no request.</summary>
/// <param name="Settings">The process's settings.</param>
/// <param name="Vault">The vault's status.</param>
/// <param name="Advice">The status page's findings.</param>
/// <param name="OldestPackAge">The age of the oldest pack; <see langword="null"/> if none is known.</param>
internal sealed record VaultFacts(NodeSettings Settings, VaultReport Vault, IReadOnlyList<Advice> Advice, TimeSpan? OldestPackAge)
{
    /// <summary>How long after a pack becomes due a monthly job has certainly run.</summary>
    private static readonly TimeSpan PruningDelay = TimeSpan.FromDays(35);

    public CollectorSettings Collector { get; init; } = CollectorSettings.Current;

    /// <inheritdoc cref="VaultKeeper.HasUnlockedSecrets"/>
    public bool HasUnlockedSecrets { get; init; }

    /// <summary>The time since the last successful pruning; <see langword="null"/> if none is recorded.</summary>
    public TimeSpan? SincePruning { get; init; }

    /// <inheritdoc cref="PruningStatus.HasFailedCheck"/>
    public bool HasPruningFailedCheck { get; init; }

    // The limit of the alert PimVaultNotVerified, in seconds.
    private double VerificationDeadline => (1.1 * Vault.SecondsOfVerificationInterval) + (2 * Settings.Vault.Interval.TotalSeconds);

    public static VaultFacts Read(IServiceProvider node)
    {
        var (keeper, view) = (node.GetRequiredService<VaultKeeper>(), node.GetRequiredService<StatusReader>().Read());
        var state = keeper.State;
        return new VaultFacts(node.GetRequiredService<NodeSettings>(), VaultReporter.Describe(keeper, state), Adviser.Judge(view), view.Now - state.OldestPack)
        {
            HasUnlockedSecrets = keeper.HasUnlockedSecrets,
            SincePruning = state.Pruning is { IsRecorded: true } pruning ? view.Now - pruning.Since : null,
            HasPruningFailedCheck = state.Pruning is { HasFailedCheck: true },
        };
    }

    public CheckFinding CheckBackup()
    {
        List<string?> problems =
        [
            .. Advice.Where(advice => advice.Runbook.StartsWith("PimVault", StringComparison.Ordinal)).Select(advice => advice.Finding),
            Vault.Damaged.Count > 0 ? "Packs are damaged or missing." : null,
            Vault.Unsealed.Count > 0 ? "The vault has files that its process did not write." : null,
            Vault.SecondsSinceVerification > VerificationDeadline ? "The verification of packs is overdue." : null,
        ];
        if (problems.Exists(problem => problem is not null))
            return FailOn(problems, "");
        return !Vault.Healthy ? Fail("The last backup run reported a problem.")
            : Vault.CompleteAt is null ? Unverified("No backup run has completed since the process started.")
            : Pass($"The backup is {Seconds(Vault.SecondsBehind)} behind.");
    }

    public CheckFinding CheckSeparation()
    {
        var others = StorageLocation.OfRegions(Settings.Node);
        if (Settings.Node.Role == NodeRole.All)
            others.Add(StorageLocation.OfFolder("the data folder", Settings.Node.DataPath));
        var vault = StorageLocation.OfVault(Settings);
        return StorageLocation.CheckPairs(others.Select(other => (vault, other)));
    }

    public CheckFinding CheckRecoveryKey() => Vault.RecoveryKey is null ? Fail("No recovery key is set, so anyone who can read the vault can decrypt it.")
        : Vault.CompleteAt is null ? Unverified("A key is set, but no backup run has completed since the process started.")
        : HasUnlockedSecrets ? Unverified("Files from before the key was set are still unlocked. They contain subscribers' keys or the service's secrets.") with
        {
            Step = "If others could read the vault, rotate the node token, the integrity key and the sync token key (docs/security.md). "
                + "pim vault prune deletes the files once the key is 35 days old. "
                + "If this line remains after that, check the files in keys/ and secrets/ whose names do not end in .locked.",
        }
        : Pass("The vault is locked.");

    public CheckFinding CheckRestoreTime()
    {
        if (Vault.SecondsToRestore is not { } estimate)
            return Unverified("No restore test has run since the process started, so there is no estimate.");
        var detail = $"The estimate is {Seconds(estimate)} on {Vault.RestoreCores} cores, and the objective is {Seconds(Vault.SecondsOfRestoreObjective)}.";
        return estimate > Vault.SecondsOfRestoreObjective ? Fail(detail)
            : Vault.Rehearsed is null ? Unverified("No subscriber has passed a restore test yet, so the estimate rests on no measurement.") with
            {
                Step = "Run pim check again after subscribers have been added and backed up.",
            }
            : Pass(detail);
    }

    public CheckFinding CheckPruning() => HasPruningFailedCheck
        ? Fail("A check has stopped the last pruning.") with { Step = "See the runbook PimIntegrityViolation." }
        : OldestPackAge is { } age && age > Settings.Vault.Retention + VaultPruner.Batch + PruningDelay
        ? Fail($"The oldest pack is {Ages.Duration(age)} old. No pruning ran, or a fork or damage keeps the pack.")
        : SincePruning > PruningDelay ? Fail($"The last successful pruning began {Ages.Duration(SincePruning.Value)} ago.")
        : Settings.Vault.IsFolder && SincePruning is { } since ? Pass($"The last successful pruning began {Ages.Duration(since)} ago.")
        : Settings.Vault.IsFolder ? Unverified("No pack is known to be overdue, but no pruning is recorded.")
        : Unverified("No pack is known to be overdue, but the service does not see the storage's lifecycle rules.") with
        {
            Step = "Schedule pim vault prune, and read the output of its last run. In S3, and on Azure with versioning, "
                + "a pruning frees and erases nothing without the lifecycle rule in docs/reference/vault-storage.md.",
        };

    public CheckFinding CheckCollector() => Collector switch
    {
        _ when !Collector.Corrections.Any() => Pass("The process uses the workstation garbage collector and the default large object threshold."),
        { HeapLimit: 0 } => Pass("The process has no memory limit."),
        _ => Fail(string.Create(
            CultureInfo.InvariantCulture,
            $"The process has a memory limit, the {(Collector.IsServer ? "server" : "workstation")} garbage collector, "
            + $"and a large object threshold of {Collector.LargeObjectThreshold:N0} bytes.")) with
        {
            Step = Settings.Node.Role == NodeRole.All ? $"Set {Collector.DescribeCorrections()}, and restart the node." : null,
        },
    };

    private static string Seconds(double seconds) => Ages.Duration(TimeSpan.FromSeconds(seconds));
}
