namespace OrleansPim.Contracts.Scheduling;

/// <summary>Removes a message from the inbox, without a reply. An unknown message is refused with <see cref="RefusalReason.ItemMissing"/>.</summary>
/// <param name="Id">The message.</param>
/// <param name="KeepsWaiting">Whether a waiting invitation is only hidden, because some CalDAV clients empty the inbox without asking.</param>
[GenerateSerializer, Immutable, Alias("pim.RemoveInboxMessage")]
public sealed record RemoveInboxMessage([property: Id(0)] Guid Id, [property: Id(1)] bool KeepsWaiting) : SchedulingChange;
