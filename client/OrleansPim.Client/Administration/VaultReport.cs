namespace OrleansPim.Client.Administration;

/// <summary>The state of the backup vault, which is separate from the regions.</summary>
/// <param name="Place">The vault's folder.</param>
/// <param name="CompleteAt">
/// The time before which all acknowledged changes are in the vault, or <see langword="null"/> if that has not been established since the node started.
/// </param>
/// <param name="SecondsBehind">The maximum age of a change that is not yet in the vault, in seconds. Before the first complete run, the node's uptime.</param>
/// <param name="Packs">The number of usable packs (backup files).</param>
/// <param name="Bytes">The total size of those packs, in bytes.</param>
/// <param name="Subscribers">The number of subscribers in the vault.</param>
/// <param name="Error">The reason why the last run failed, or <see langword="null"/> if it did not fail.</param>
/// <param name="Damaged">The damaged or missing packs, each with its problem. Their data was backed up again where the regions still have it.</param>
/// <param name="Forked">The subscribers whose ledgers diverge from the vault's history.</param>
/// <param name="Postponed">Subscribers whose ledgers could not be read in the last run, with the reason.</param>
public sealed record VaultReport(
    string Place,
    DateTimeOffset? CompleteAt,
    double SecondsBehind,
    int Packs,
    long Bytes,
    int Subscribers,
    string? Error,
    IReadOnlyList<string> Damaged,
    IReadOnlyList<string> Forked,
    IReadOnlyDictionary<string, string> Postponed)
{
    /// <summary>
    /// Gets the part of <see cref="SecondsBehind"/> that concerns only the subscribers in <see cref="WaitingForPhotos"/> and <see cref="Unchecked"/>. The
    /// backup of all others is that much more recent.
    /// </summary>
    public double SecondsOfPhotoDelay { get; init; }

    /// <summary>Gets the number of subscribers whose newer changes wait until their own photos are copied.</summary>
    public int WaitingForPhotos { get; init; }

    /// <summary>Gets the number of subscribers whose earlier photos are still to be checked, after a pruning or a loss of packs.</summary>
    public int Unchecked { get; init; }

    /// <summary>
    /// Gets the number of subscribers who are still to be compared with the vault, after a start, a pruning or the rebuild of a region. Until then
    /// <see cref="SecondsBehind"/> grows, although new changes are backed up first.
    /// </summary>
    public int Unexamined { get; init; }

    /// <summary>Gets a text on the progress and the time left of a running backup or inspection of a fork, or <see langword="null"/>.</summary>
    public string? Progress { get; init; }

    /// <summary>Gets the same for the latest restore of selected subscribers while it reads the vault, or <see langword="null"/>.</summary>
    public string? ReadProgress { get; init; }

    /// <summary>Gets whether the vault's location is empty or gone. <see cref="Error"/> gives the next step.</summary>
    public bool Gone { get; init; }

    /// <summary>Gets the subscriber of the last successful restore test, or <see langword="null"/> if none has succeeded since the node started.</summary>
    public string? Rehearsed { get; init; }

    /// <summary>Gets the seconds since the last successful restore test or, before the first, the node's uptime.</summary>
    public double SecondsSinceRehearsal { get; init; }

    /// <summary>Gets whether every subscriber has had at least one restore test.</summary>
    public bool EverybodyRehearsed { get; init; }

    /// <summary>Gets the seconds within which all subscribers had a restore test or, during the first round, that round's duration so far.</summary>
    public double SecondsOfRound { get; init; }

    /// <summary>
    /// Gets the seconds within which every pack was verified or written, or <see langword="null"/> before the first run and from versions before 0.3.0.
    /// </summary>
    public double? SecondsSinceVerification { get; init; }

    /// <summary>Gets the configured seconds within which every pack is to be verified.</summary>
    public double SecondsOfVerificationInterval { get; init; }

    /// <summary>
    /// Gets the estimated seconds until a full restore would serve all phones, or <see langword="null"/> before the first restore test and from versions
    /// before 0.4.0.
    /// </summary>
    public double? SecondsToRestore { get; init; }

    /// <summary>Gets the configured seconds within which a full restore is to serve all phones.</summary>
    public double SecondsOfRestoreObjective { get; init; }

    /// <summary>Gets the number of cores for which <see cref="SecondsToRestore"/> is estimated.</summary>
    public int RestoreCores { get; init; }

    /// <summary>Gets the number of processes for which <see cref="SecondsToRestore"/> is estimated, or 0 from version 0.4.0 and earlier.</summary>
    public int RestoreShards { get; init; }

    /// <summary>
    /// Gets the fraction (0 to 1) of subscribers that have a base, a stored state from which a full restore begins. The restore replays the whole
    /// history of the others. It is <see langword="null"/> before the first restore test, and from version 0.4.0 and earlier.
    /// </summary>
    public double? BaseShare { get; init; }

    /// <summary>
    /// Gets the subscribers whose restore from the vault would differ from the regions, each with a sentence fragment that describes the problem.
    /// </summary>
    public IReadOnlyDictionary<string, string> Differing { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the subscribers whose diverging history an operator accepted, with the time and the reason.</summary>
    public IReadOnlyDictionary<string, string> Accepted { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the subscribers whose ledgers continue the vault's history, but who have a fork that only the vault has.</summary>
    public IReadOnlyList<string> AbandonedForks { get; init; } = [];

    /// <summary>Gets the id of the recovery key that locks the vault's keys and secrets, or <see langword="null"/> if there is none.</summary>
    public string? RecoveryKey { get; init; }

    /// <summary>Gets the files that were not added by the vault's own process and are therefore ignored.</summary>
    public IReadOnlyList<string> Unsealed { get; init; } = [];

    /// <summary>Gets a description of any truncation or alteration of the regions' audit log, or <see langword="null"/> if there is none.</summary>
    public string? Orders { get; init; }

    /// <summary>Gets the health findings about the vault, or <see langword="null"/> from versions before 0.6.0, which does not mean healthy.</summary>
    public IReadOnlyList<HealthFinding>? Findings { get; init; }

    /// <summary>Gets whether the last run backed up all data, that data continues the vault's history, and it restores correctly.</summary>
    /// <remarks>This is the result of a run. The vault may have other problems, such as damaged packs: see <see cref="Findings"/>.</remarks>
    public bool Healthy => Error is null && Orders is null && Forked.Count + Postponed.Count + Differing.Count == 0;
}
