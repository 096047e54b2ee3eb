namespace OrleansPim.Client.Administration;

/// <summary>All subscribers to which a pending or approved admin action applies.</summary>
/// <param name="Subscribers">The subscriber ids, in ordinal order.</param>
/// <param name="Unnamed">
/// The number of subscribers on the list whose ids were not sent because the command was interrupted. The action cannot be approved until they are.
/// </param>
public sealed record ApprovalSubscribers(IReadOnlyList<string> Subscribers, int Unnamed);
