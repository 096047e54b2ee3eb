namespace OrleansPim.Replication.Recovery;

/// <summary>Represents the progress of this process in merging the data that remains in the regions.</summary>
/// <param name="IsRunning">Whether the merge is running.</param>
/// <param name="Done">The number of blobs merged.</param>
/// <param name="Failure">The reason why the merge was interrupted, or <see langword="null"/> if it was not. Repeating the command restarts it.</param>
public sealed record RecoveryWork(bool IsRunning, long Done, string? Failure);
