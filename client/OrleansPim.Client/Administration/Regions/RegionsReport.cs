namespace OrleansPim.Client.Administration;

/// <summary>The regions and what they are together capable of.</summary>
/// <param name="Replicas">How many regions are configured.</param>
/// <param name="Quorum">How many of them decide.</param>
/// <param name="Voting">How many are available and have a vote now.</param>
/// <param name="HasQuorum">Whether changes can be acknowledged.</param>
/// <param name="Healthy">Whether every region is available, has a vote, and nothing waits for repair.</param>
/// <param name="Regions">One by one, in the order of the configuration.</param>
public sealed record RegionsReport(int Replicas, int Quorum, int Voting, bool HasQuorum, bool Healthy, IReadOnlyList<RegionReport> Regions)
{
    /// <summary>Whether changes were asked for in the last minute and not one was committed, although regions may answer: they may be full, or read-only.</summary>
    public bool CommitsNothing { get; init; }

    /// <summary>Since when subscribers are held until released, after a loss of the whole deployment; <see langword="null"/> if they are not. See <see cref="RecoveryReport"/>.</summary>
    public DateTimeOffset? RecoveringSince { get; init; }

    /// <summary>How many subscribers are back from the vault; <see langword="null"/> unless everybody is being brought back.</summary>
    public RestoreProgress? Restoring { get; init; }

    /// <summary>How many subscribers need what no region holds any more, as far as this silo has looked.</summary>
    public int Incomplete { get; init; }

    /// <summary>Whether the records in the regions are sealed; <see langword="null"/> from releases that know no seals, and from a process that cannot read the regions.</summary>
    public SealReport? Seals { get; init; }

    /// <summary>Whether the upgrade is finalized, or can be; <see langword="null"/> from all but silos, and from releases before 0.3.0.</summary>
    public UpgradeReport? Upgrade { get; init; }

    /// <summary>The replacement of a region that was ordered last in this process, or was begun by another; <see langword="null"/> if there is none.</summary>
    public ReplacementReport? Replacement { get; init; }

    /// <summary>The vault; <see langword="null"/> if the process that answers keeps none.</summary>
    public VaultReport? Vault { get; init; }

    /// <summary>What a silo knows of the vault that another process keeps; <see langword="null"/> if it was not told where that process is.</summary>
    public VaultContactReport? VaultElsewhere { get; init; }

    /// <summary>How many orders wait for a second owner.</summary>
    public int OrdersUnapproved { get; init; }

    /// <summary>How many silos serve, and who is missing; <see langword="null"/> from a node that is alone, and as long as nobody could look.</summary>
    public SilosReport? Silos { get; init; }

    /// <summary>How many gateways serve, and who is missing; <see langword="null"/> from all but the silos of a cluster, and as long as nobody could look.</summary>
    public GatewaysReport? Gateways { get; init; }

    /// <summary>How many silos are connected to the gateway that answers; <see langword="null"/> from all others.</summary>
    public int? SilosConnected { get; init; }

    /// <summary>Why the settings of the process keep it from regions that may be whole, and what to do; <see langword="null"/> if they do not.</summary>
    public string? SettingsFault { get; init; }

    /// <summary>Subscribers, room and growth; <see langword="null"/> from a gateway, and from releases that do not count.</summary>
    public RoomReport? Room { get; init; }

    /// <summary>What stands first on the status page; <see langword="null"/> if all is well there.</summary>
    public AdviceReport? Advice { get; init; }

    /// <summary>The silos and gateways of the cluster, where whoever shows this has asked for them as well; the administration leaves it out.</summary>
    public IReadOnlyList<ProcessFigures>? Processes { get; init; }
}
