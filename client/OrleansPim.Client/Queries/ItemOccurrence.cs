using OrleansPim.Client.Fields;

namespace OrleansPim.Client.Queries;

/// <summary>An event or a task, or one instance of a series.</summary>
/// <param name="Item">The item that contains it.</param>
/// <param name="Instance">The name of the instance within its series, for <see cref="Invitations.InvitationReply.Instance"/>; otherwise null.</param>
/// <param name="Start">The start in UTC, also of a whole day; null if a task has none.</param>
/// <param name="End">The end or due time in UTC; null if a task has none.</param>
/// <param name="Event">The fields of this instance.</param>
public sealed record ItemOccurrence(ItemInfo Item, string? Instance, DateTimeOffset? Start, DateTimeOffset? End, EventData Event);
