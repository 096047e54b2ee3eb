namespace OrleansPim.Client.Administration;

/// <summary>An admin action in the audit log.</summary>
/// <param name="Number">The entry number, starting at 1.</param>
/// <param name="At">The time of the action.</param>
/// <param name="By">The operator who requested the action.</param>
/// <param name="Role">The operator's role.</param>
/// <param name="What">A human-readable description of the action.</param>
/// <param name="Request">The admin API request.</param>
/// <param name="Why">The stated reason.</param>
/// <param name="For">The affected subscribers, as far as the request named them.</param>
/// <param name="IsLate">Whether the action was logged only after it ran, because too few regions responded.</param>
public sealed record OrderFigures(
    long Number, DateTimeOffset At, string By, string Role, string What, string Request, string? Why, IReadOnlyList<string> For, bool IsLate);
