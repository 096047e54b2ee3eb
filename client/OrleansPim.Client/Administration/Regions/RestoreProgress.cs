namespace OrleansPim.Client.Administration;

/// <summary>The progress of a full restore from the vault. Subscribers that are already restored are served meanwhile.</summary>
/// <param name="Back">The number of subscribers restored, as of a few seconds ago.</param>
/// <param name="Total">The total number of subscribers to restore.</param>
public sealed record RestoreProgress(long Back, long Total);
