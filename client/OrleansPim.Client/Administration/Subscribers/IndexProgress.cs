namespace OrleansPim.Client.Administration;

/// <summary>The progress of a node's index of subscribers, on which searches and the list of suspensions wait.</summary>
/// <param name="Read">The number of subscribers that the running update has read, or <see langword="null"/> if none runs.</param>
internal sealed record IndexProgress(long? Read);
