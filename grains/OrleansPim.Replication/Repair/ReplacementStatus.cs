using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair;

/// <summary>Represents the progress of a region replacement in this process.</summary>
/// <param name="Change">The outgoing region and its replacement.</param>
/// <param name="Stage">The current or most recent stage.</param>
/// <param name="Relabelled">The number of records processed in the outgoing store.</param>
/// <param name="Rebuild">The progress of filling the new store, or <see langword="null"/> if that has not started.</param>
/// <param name="Failure">The reason for the last interruption, or <see langword="null"/> if there was none.</param>
public sealed record ReplacementStatus(RegionChange Change, ReplacementStage Stage, long Relabelled, RebuildProgress? Rebuild, string? Failure)
{
    /// <summary>Gets the number of records in the outgoing store, once they have been listed.</summary>
    public long Records { get; init; }

    /// <summary>Gets a value indicating whether the replacement is running. One that is interrupted after it has started resumes automatically.</summary>
    public bool IsRunning { get; init; }
}
