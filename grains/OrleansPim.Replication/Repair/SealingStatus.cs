using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Repair;

/// <summary>Represents the progress of adding MACs (seals) to the records of a deployment.</summary>
/// <param name="Stage">The level of authentication that the deployment requires.</param>
/// <param name="IsRunning">Whether this process is rewriting the records.</param>
/// <param name="Done">The number of records that it has checked.</param>
/// <param name="Failure">The reason for the last interruption, or <see langword="null"/> if there was none.</param>
public sealed record SealingStatus(SealStage Stage, bool IsRunning, long Done, string? Failure);
