namespace OrleansPim.Replication.Repair;

/// <summary>Specifies how regions are monitored and repaired.</summary>
public sealed class SupervisorOptions
{
    /// <summary>Gets or sets the interval between inspections of all markers. The range is 100 ms to 60 s; the default is 1 s.</summary>
    public TimeSpan InspectionInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets or sets the interval at which the rollback detection counters advance. The range is 100 ms to 60 s; the default is 2 s. A rollback to a copy that
    /// is younger than two intervals plus two inspections may go undetected.
    /// </summary>
    public TimeSpan WitnessInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets or sets a value indicating whether a quarantined store is recreated and rebuilt automatically. The default is true, because embedded stores need no
    /// operator approval.
    /// </summary>
    public bool RebuildsByItself { get; set; } = true;

    /// <summary>
    /// Gets or sets the interval between periodic scrubs, which run in addition to those triggered by events. The range is 1 min to 30 d; the default is 24 h.
    /// </summary>
    public TimeSpan ScrubInterval { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Gets or sets the interval within which the content of every blob is read and verified. The range is 1 min to 365 d; the default is
    /// <see langword="null"/>, which means <see cref="ScrubInterval"/>.
    /// </summary>
    public TimeSpan? VerificationInterval { get; set; }

    /// <summary>
    /// Gets or sets the average number of bytes per second that this process may read for periodic verification, from all regions together. The minimum is 1;
    /// the default is 64 MiB.
    /// </summary>
    public long VerificationBytesPerSecond { get; set; } = 64 * 1024 * 1024;

    /// <summary>
    /// Gets or sets a value indicating whether a new deployment writes the newest format from the start. If not, older versions can use the deployment until it
    /// is finalized.
    /// </summary>
    public bool FormsFinalized { get; set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether a new deployment is encrypted from its first blob, which versions before 0.5.0 cannot read. It applies only to
    /// a finalized deployment. Without an integrity key, encryption begins once the deployment is sealed. The default is false.
    /// </summary>
    public bool FormsEncrypted { get; set; }

    /// <summary>Gets or sets a value indicating whether a new deployment records that it replaces one that was lost without a backup.</summary>
    internal bool FormsAfterTotalLoss { get; set; }

    /// <summary>Gets or sets a value indicating whether old photos are verified once a year, in stores whose listings have modification times.</summary>
    internal bool ReadsPhotosInTurns { get; set; }

    /// <summary>Gets or sets a value indicating whether this process updates the key ring. A process that only reads the regions does not.</summary>
    internal bool KeepsKeyRing { get; set; } = true;

    /// <summary>
    /// Gets the period within which a scrub may skip a register or ledger that looks unchanged, or <see langword="null"/> if it skips nothing. The scrub that
    /// follows the end of a period is still within the verification interval.
    /// </summary>
    internal TimeSpan? SkipPeriod => VerificationInterval - ScrubInterval is { TotalSeconds: >= 1 } period ? period : null;
}
