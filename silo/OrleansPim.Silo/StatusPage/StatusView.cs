using OrleansPim.Client.Administration;
using OrleansPim.Grains.Verification;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Vault;
using OrleansPim.Silo.Webhooks;

namespace OrleansPim.Silo.StatusPage;

/// <summary>The facts behind the findings and the page, as they were at one moment. Neither may print anything about one subscriber.</summary>
/// <param name="Now">The moment.</param>
/// <param name="Began">When the node began.</param>
/// <param name="IsStarted">Whether the silo and the gateway run.</param>
/// <param name="Quorum">How many regions decide.</param>
/// <param name="Voting">How many regions answer and have a vote.</param>
/// <param name="Regions">The regions, in the order of the configuration.</param>
/// <param name="Safety">What is missing, held and repaired.</param>
/// <param name="History">The last minutes, oldest first.</param>
/// <param name="Drills">The drills that were run, newest first.</param>
/// <param name="HoldsLedgers">Whether it is a silo, which commits and compares; a gateway and the process of a vault do neither.</param>
internal sealed record StatusView(
    DateTimeOffset Now,
    DateTimeOffset Began,
    bool IsStarted,
    int Quorum,
    int Voting,
    IReadOnlyList<RegionView> Regions,
    SafetyView Safety,
    IReadOnlyList<NodeSample> History,
    IReadOnlyList<DrillResult> Drills,
    bool HoldsLedgers = true)
{
    /// <summary>The version of this process.</summary>
    public string Version { get; init; } = "unknown";

    /// <summary>The version of each silo and gateway of the cluster; empty in all but silos.</summary>
    public IReadOnlyList<string> ClusterVersions { get; init; } = [];

    /// <summary>Since when the deployment recovers from a loss; <see langword="null"/> if it does not.</summary>
    public DateTimeOffset? RecoveringSince { get; init; }

    /// <summary>Whether the deployment was started again after a total loss, and still creates accounts on hold.</summary>
    public bool IsAfterTotalLoss { get; init; }

    /// <summary>Whether a rotation of the integrity key has begun and not finished.</summary>
    public bool IsRotating { get; init; }

    /// <summary>How many silos are connected to a gateway; <see langword="null"/> of everybody else.</summary>
    public int? Silos { get; init; }

    /// <summary>How many silos of the cluster serve, and who is missing; <see langword="null"/> where it is not known.</summary>
    public SilosReport? Cluster { get; init; }

    /// <summary>How many gateways of the cluster serve, and who is missing; <see langword="null"/> where it is not known.</summary>
    public GatewaysReport? Gateways { get; init; }

    /// <summary>The process of the cluster that keeps restarting; <see langword="null"/> if there is none, and in all but silos.</summary>
    public string? CrashLoop { get; init; }

    /// <inheritdoc cref="RegionsReport.FailedChecks"/>
    public string? FailedChecks { get; init; }

    /// <summary>Whether this silo has found a kept head outdated during its term.</summary>
    public bool HasStaleHead { get; init; }

    /// <summary>Why its settings keep this process from the regions, and what to do; <see langword="null"/> if they do not.</summary>
    public string? SettingsFault { get; init; }

    /// <summary>Subscribers, room and growth; <see langword="null"/> of a gateway.</summary>
    public RoomReport? Room { get; init; }

    /// <summary>What a person should know about this process's own certificates.</summary>
    public IReadOnlyList<string> Certificates { get; init; } = [];

    /// <summary>How many subscribers are back from the vault; <see langword="null"/> unless everybody is being brought back.</summary>
    public RestoreProgress? Restoring { get; init; }

    /// <summary>The vault; <see langword="null"/> if the process keeps none.</summary>
    public BackupFacts? Vault { get; init; }

    /// <summary>What a silo knows of the vault that another process keeps; <see langword="null"/> if it was not told where that process is.</summary>
    public VaultAnswer? VaultElsewhere { get; init; }

    /// <summary>Whether the upgrade is finalized, or can be; <see langword="null"/> in all but silos.</summary>
    public UpgradeReport? Upgrade { get; init; }

    /// <summary>How far the regions are encrypted; <see langword="null"/> in all but silos.</summary>
    public EncryptionReport? Encryption { get; init; }

    /// <summary>The folder regions whose files may still have plaintext from before the encryption.</summary>
    public IReadOnlyList<string> PlaintextRegions { get; init; } = [];

    /// <summary>The progress of the garbage collection; <see langword="null"/> in all but silos, and until it has been read.</summary>
    public GarbageCursor? Collection { get; init; }

    /// <summary>The cluster's rollout, if it is running, was stopped, or has a problem.</summary>
    public RolloutReport? Rollout { get; init; }

    /// <summary>How far the webhook receiver is behind; <see langword="null"/> in all but silos that have one.</summary>
    public WebhookStatus? Webhook { get; init; }

    /// <summary>Who may do what; <see langword="null"/> where it is not known.</summary>
    public PeopleView? People { get; init; }
}
