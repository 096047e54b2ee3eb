namespace OrleansPim.Replication.Repair;

/// <summary>Describes a blob that differs between regions.</summary>
/// <param name="Key">The key of the blob, with its owner shown as an alias.</param>
/// <param name="What">A description of the difference, for operators.</param>
public sealed record ReplicaDifference(string Key, string What);
