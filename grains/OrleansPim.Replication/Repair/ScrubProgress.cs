namespace OrleansPim.Replication.Repair;

/// <summary>Represents the progress of a scrub that an operator requested.</summary>
/// <param name="Stage">The current stage.</param>
/// <param name="Done">The number of blob replicas read in full.</param>
/// <param name="Total">The known total number of blob replicas.</param>
/// <param name="Completed">The number of blobs that were missing or outdated in some region.</param>
/// <param name="Damaged">The number of replicas found damaged.</param>
/// <param name="Failed">The number of those that remain unrepaired.</param>
/// <param name="Elapsed">The time that the scrub has been running.</param>
public sealed record ScrubProgress(ScrubStage Stage, long Done, long Total, long Completed, long Damaged, long Failed, TimeSpan Elapsed)
{
    /// <summary>Gets the number of ledgers that need a blob that no region has any more.</summary>
    public int Incomplete { get; init; }

    /// <summary>Gets the number of blob replicas that the comparison has reached, while that is the stage.</summary>
    internal long Compared { get; init; }
}
