namespace OrleansPim.Client.Administration;

/// <summary>A deleted account.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="At">The time of the deletion.</param>
/// <param name="GoneAt">The time until which the account can be restored.</param>
public sealed record AccountDeleted(string Id, DateTimeOffset At, DateTimeOffset GoneAt);
