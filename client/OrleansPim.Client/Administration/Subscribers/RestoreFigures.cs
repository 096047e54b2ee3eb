namespace OrleansPim.Client.Administration;

/// <summary>The progress of one subscriber's restore, which continues even if no caller waits for it.</summary>
/// <param name="Since">The time the restore started.</param>
/// <param name="Done">The number of items and collections processed.</param>
/// <param name="Total">The total number to process, or 0 while the history is being read.</param>
public sealed record RestoreFigures(DateTimeOffset Since, int Done, int Total);
