namespace OrleansPim.Client.Administration;

/// <summary>An admin action that is awaiting two-person approval or has been approved.</summary>
/// <param name="Id">The id with which to approve the action.</param>
/// <param name="By">The operator who requested the action.</param>
/// <param name="What">A human-readable description of the action.</param>
/// <param name="Whom">The only subscriber to which the action may be applied, or <see langword="null"/> if it concerns no subscriber or a list.</param>
/// <param name="Why">The stated reason.</param>
/// <param name="At">The time the action was requested.</param>
/// <param name="EndsAt">The time the request expires. After approval, the deadline for submitting the action again.</param>
/// <param name="ApprovedBy">The operator who approved the action.</param>
public sealed record ApprovalFigures(
    string Id, string By, string What, string? Whom, string? Why, DateTimeOffset At, DateTimeOffset EndsAt, string? ApprovedBy)
{
    /// <summary>Gets the first of the two owners who must approve an action requested with the node token.</summary>
    public string? FirstApprovedBy { get; init; }

    /// <summary>Gets the size of the subscriber list to which the action is restricted, or <see langword="null"/> if it has no list.</summary>
    public int? Subscribers { get; init; }

    /// <summary>Gets a sample of the subscribers on the list.</summary>
    public IReadOnlyList<string> SomeSubscribers { get; init; } = [];
}
