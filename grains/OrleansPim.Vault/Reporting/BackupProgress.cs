namespace OrleansPim.Vault.Reporting;

/// <summary>The progress of the backups: the step of the current run, and the two backlogs that take many runs.</summary>
internal sealed class BackupProgress(TimeProvider time)
{
    /// <summary>The reading of packs, the listing of the regions, or the backup of the urgent changes.</summary>
    public WorkProgress Run { get; } = new(time);

    /// <summary>The comparison of the ledgers that are not known to have changed.</summary>
    public WorkProgress CatchUp { get; } = new(time);

    /// <summary>The subscribers whose photos are to be copied or checked.</summary>
    public WorkProgress Photos { get; } = new(time);

    /// <summary>The steps that have begun and not ended. Any thread may read them.</summary>
    public IReadOnlyList<WorkStep> Steps => [.. new[] { Run.Current, CatchUp.Current, Photos.Current }.OfType<WorkStep>()];
}
