using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Vault;
using OrleansPim.Silo.Webhooks;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Gathers what the page and <c>pim status</c> show.</summary>
/// <remarks>Thread-safe; touches no store and no grain, so that the page can be read when neither answers.</remarks>
internal sealed class StatusReader(
    RegionSet regions,
    RegionReporter reporter,
    DiagnosisWatch diagnoses,
    ReplicationGauges gauges,
    CommitMeter meter,
    NodeHistory history,
    RecentFailedChecks checks,
    DrillRecord drills,
    Readiness readiness,
    IOptions<NodeOptions> options,
    NodeSettings settings,
    TimeProvider time,
    CertificateWatch certificates,
    IOptions<PimGrainsOptions> grains,
    LedgerSettings? ledgers = null,
    VaultKeeper? vault = null,
    ApprovalWatch? approvals = null,
    SiloWatch? silos = null,
    VaultContact? elsewhere = null,
    GatewayWatch? gateways = null,
    SiloContact? contact = null,
    CapacityWatch? room = null,
    UpgradeWatch? upgrade = null,
    SchedulingSwitch? scheduling = null,
    RolloutWatch? rollouts = null,
    MassDeletionWatch? deletions = null,
    RestartHistory? restarts = null,
    GarbageWatch? garbage = null,
    WebhookDelivery? webhooks = null,
    FolderCompaction? folders = null,
    PausedAccounts? pauses = null,
    HoldRegister? holds = null,
    VaultCatalog? catalog = null)
{
    /// <summary>Replaces facts, so that tests can inject faults that take days or need other machines.</summary>
    internal Func<StatusView, StatusView>? Injection { get; set; }

    /// <summary>Returns the node's current state.</summary>
    public StatusView Read() => Read(reporter.Report());

    /// <summary>The same for <c>pim status</c>.</summary>
    public RegionsReport Report()
    {
        var report = reporter.Report();
        var view = Read(report);
        var findings = Adviser.Judge(view);
        return report with
        {
            Vault = vault is null ? null : Describe(vault.State, findings),
            Silos = view.Cluster,
            Gateways = view.Gateways,
            SilosConnected = view.Silos,
            VaultElsewhere = view.VaultElsewhere?.Report,
            OrdersUnapproved = view.People?.Waiting ?? 0,
            Room = view.Room,
            Upgrade = view.Upgrade,
            Scheduling = scheduling?.Report,
            Encryption = view.Encryption,
            Rollout = view.Rollout is { } rollout ? string.Join(' ', [rollout.Describe(), .. rollout.Problems]) : null,
            FailedChecks = view.FailedChecks,
            MassDeletions = Adviser.WaveOfDeletions(view),
            Findings = findings,
            Advice = findings is [var first, ..] ? new AdviceReport(first.Runbook, first.Sentence, first.Step) : null,
        };
    }

    /// <summary>The report of a backup run, in a process that keeps the vault.</summary>
    public VaultReport Describe(VaultState state) => Describe(state, Adviser.Judge(Read()));

    private VaultReport Describe(VaultState state, IEnumerable<HealthFinding> findings) => VaultReporter.Describe(vault!, state) with
    {
        Findings = [.. findings.Where(finding => finding.IsAboutVault)],
        ReadProgress = catalog?.Progress,
    };

    private StatusView Read(RegionsReport report)
    {
        var plaintext = folders?.PlaintextRegions ?? [];
        var view = new StatusView(
            time.GetUtcNow(),
            history.Began,
            readiness.IsStarted,
            report.Quorum,
            report.Voting,
            [.. report.Regions.Select(Read)],
            WithPauses(ReadSafety()) with { Incomplete = report.Incomplete },
            history.Samples,
            drills.Results,
            options.Value.Role.HoldsLedgers())
        {
            Version = grains.Value.WriterRelease,
            ClusterVersions = gateways?.Versions ?? [],
            Certificates = certificates.Troubles,
            RecoveringSince = regions.Recovery?.Since,
            IsAfterTotalLoss = regions.IsAfterTotalLoss,
            MayLackAccounts = regions.Recoveries.MayLackAccounts(time.GetUtcNow()),
            IsRotating = regions.Seals.DataKeys.Ring is { IsRotating: true },
            Restoring = report.Restoring,
            Cluster = silos?.Report,
            Gateways = gateways?.Report,
            CrashLoop = restarts?.CrashLoop?.Describe(),
            FailedChecks = checks.Describe(gateways?.FailingChecks ?? []),
            HasStaleHead = ledgers?.Keeper is { HasFoundStaleHead: true },
            Silos = contact?.Count,
            SettingsFault = report.SettingsFault,
            Room = room?.Report,
            Upgrade = upgrade?.Report,
            Encryption = EncryptionReporter.WithVault(
                EncryptionReporter.WithOldData(report.Encryption, options.Value, plaintext),
                vault is null ? elsewhere?.Answer.Report.Locked : vault.RecoveryKey is not null),
            PlaintextRegions = plaintext,
            Collection = garbage?.Cursor,
            Webhook = webhooks?.Status,
            Rollout = rollouts?.Report() is { } rollout and ({ State: RolloutState.Running or RolloutState.Stopped } or { Problems.Count: > 0 })
                ? rollout
                : null,
            VaultElsewhere = elsewhere?.Answer,
            LacksVaultUrl = options.Value.Role == NodeRole.Silo && elsewhere is null && settings.Vault.Enabled,
            Vault = vault is null ? null : BackupFacts.Of(vault, time.GetUtcNow()),
            People = approvals?.Notice is { } notice ? new PeopleView(notice.NeedsTwo, notice.Waiting.Count) { OpenSpares = notice.OpenSpares } : null,
        };
        return Injection?.Invoke(view) ?? view;
    }

    private SafetyView ReadSafety() => new(
        regions.Figures.UnderReplicated,
        regions.Figures.StayingBelowQuorum(time),
        Math.Max(meter.Held, holds?.CountHolds() ?? 0),
        gauges.QueueLength,
        gauges.OldestAge,
        gauges.ViolationCount,
        meter.GuardTrips)
    {
        MassDeletions = meter.MassDeletions,
        DeletionsElsewhere = deletions?.Elsewhere ?? MassDeletionCounts.None,
    };

    private SafetyView WithPauses(SafetyView safety)
    {
        if (pauses is null)
            return safety;
        var list = pauses.Read()?.Following(regions.Recoveries.Latest?.Id) ?? PauseList.Unchecked;
        return safety with { Paused = list.Ids.Count, MayHaveMorePaused = list.UncheckedAfter is not null };
    }

    private RegionView Read(RegionReport report)
    {
        var region = regions.Regions.Single(region => region.Name.Value == report.Name);
        var diagnosis = diagnoses.Of(region.Name);
        return new RegionView(
            report.Name,
            diagnosis.Kind,
            diagnosis.Reason,
            region.Figures.Missed.Count,
            LagOf(region.Figures.Missed),
            region.Figures.LastScrub,
            region.Figures.Repairs.Counts.Sum(counted => counted.Count),
            report.Rebuild?.Done,
            report.Rebuild?.Total)
        {
            Step = diagnosis.Step,
            HasVote = report.HasVote,
            Comparison = report.Comparison,
            IsWhole = report is { Available: true, HasVote: true, Complete: true, Rebuild: null },
        };
    }

    private TimeSpan LagOf(MissedWrites missed) => missed.Oldest is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
}
