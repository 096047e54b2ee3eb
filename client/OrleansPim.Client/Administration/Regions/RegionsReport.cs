namespace OrleansPim.Client.Administration;

/// <summary>The state of the regions and of their quorum.</summary>
/// <param name="Replicas">The number of regions that count towards a quorum.</param>
/// <param name="Quorum">The number of regions that form a quorum.</param>
/// <param name="Voting">The number of regions that are available and have a vote.</param>
/// <param name="HasQuorum">Whether changes can be acknowledged.</param>
/// <param name="Healthy">Whether all regions are available and have a vote, and no repair is pending.</param>
/// <param name="Regions">The individual regions, in configuration order.</param>
public sealed record RegionsReport(int Replicas, int Quorum, int Voting, bool HasQuorum, bool Healthy, IReadOnlyList<RegionReport> Regions)
{
    /// <summary>Gets whether changes were requested in the last minute and none committed. The regions may still respond but be full or read-only.</summary>
    public bool CommitsNothing { get; init; }

    /// <summary>
    /// Gets the time since which subscribers have been on hold after a loss of the whole deployment, or <see langword="null"/> if they are not. See
    /// <see cref="RecoveryReport"/>.
    /// </summary>
    public DateTimeOffset? RecoveringSince { get; init; }

    /// <summary>Gets the progress of a full restore from the vault, or <see langword="null"/> if none is in progress.</summary>
    public RestoreProgress? Restoring { get; init; }

    /// <summary>Gets the number of subscribers with data that is missing from all regions, as far as this silo has checked.</summary>
    public int Incomplete { get; init; }

    /// <summary>
    /// Gets the state of record authentication, or <see langword="null"/> if the version does not support it or the process cannot read the regions.
    /// </summary>
    public SealReport? Seals { get; init; }

    /// <summary>Gets the encryption's state, or <see langword="null"/> unless the process is a silo of 0.5.0 or later that reads the regions.</summary>
    public EncryptionReport? Encryption { get; init; }

    /// <summary>Gets whether the upgrade is finalized or can be, or <see langword="null"/> if the process is not a silo or is older than 0.3.0.</summary>
    public UpgradeReport? Upgrade { get; init; }

    /// <summary>Gets whether invitations are delivered, or <see langword="null"/> unless the process is a silo of 0.5.0 or later.</summary>
    public SchedulingReport? Scheduling { get; init; }

    /// <summary>Gets the state and the problems of the cluster's staged rollout as text, or <see langword="null"/> if it needs no attention.</summary>
    public string? Rollout { get; init; }

    /// <summary>Gets the region replacement last requested in this process or started by another process, or <see langword="null"/> if there is none.</summary>
    public ReplacementReport? Replacement { get; init; }

    /// <summary>Gets the change of the number of regions that is in progress, or <see langword="null"/> if there is none.</summary>
    public ResizeReport? Resize { get; init; }

    /// <summary>Gets the state of the backup vault, or <see langword="null"/> if the responding process has none.</summary>
    public VaultReport? Vault { get; init; }

    /// <summary>
    /// Gets what a silo knows about a vault that another process maintains, or <see langword="null"/> if that process's address is not configured.
    /// </summary>
    public VaultContactReport? VaultElsewhere { get; init; }

    /// <summary>Gets the number of admin actions awaiting a second owner's approval.</summary>
    public int OrdersUnapproved { get; init; }

    /// <summary>Gets the serving and missing silos, or <see langword="null"/> on a single node and until the first successful check.</summary>
    public SilosReport? Silos { get; init; }

    /// <summary>
    /// Gets the serving and missing gateways, or <see langword="null"/> if the process is not a cluster's silo and until the first successful check.
    /// </summary>
    public GatewaysReport? Gateways { get; init; }

    /// <summary>Gets the number of silos connected to the responding gateway, or <see langword="null"/> if the process is not a gateway.</summary>
    public int? SilosConnected { get; init; }

    /// <summary>
    /// Gets the settings error that keeps the process from using regions that may be intact, with the next step, or <see langword="null"/> if there is none.
    /// </summary>
    public string? SettingsFault { get; init; }

    /// <summary>Gets the subscriber count, capacity and growth, or <see langword="null"/> from a gateway or a version that does not measure them.</summary>
    public RoomReport? Room { get; init; }

    /// <summary>Gets the number of mass deletions in the cluster in the last ten minutes if there are far more than usual, and otherwise 0.</summary>
    public long MassDeletions { get; init; }

    /// <summary>Gets a sentence that names the processes whose checks withheld a result in the last ten minutes, or <see langword="null"/>.</summary>
    public string? FailedChecks { get; init; }

    /// <summary>Gets the health findings, the most urgent first, or <see langword="null"/> from versions before 0.6.0, which does not mean healthy.</summary>
    public IReadOnlyList<HealthFinding>? Findings { get; init; }

    /// <summary>Gets the first of the <see cref="Findings"/>, or <see langword="null"/> if there is none.</summary>
    public AdviceReport? Advice { get; init; }

    /// <summary>Gets the cluster's silos and gateways, if the caller fetched and added them. The admin API omits this value.</summary>
    public IReadOnlyList<ProcessFigures>? Processes { get; init; }
}
