namespace OrleansPim.Contracts.Scheduling;

/// <summary>Blocks a sender, which also drops that sender's waiting invitations, or lifts the block. The sender is not notified.</summary>
/// <param name="Address">The sender's e-mail address.</param>
/// <param name="IsBlocked">Whether to block the sender.</param>
[GenerateSerializer, Immutable, Alias("pim.BlockSender")]
public sealed record BlockSender([property: Id(0)] string Address, [property: Id(1)] bool IsBlocked) : SchedulingChange;
