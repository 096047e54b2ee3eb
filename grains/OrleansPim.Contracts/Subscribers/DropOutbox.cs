namespace OrleansPim.Contracts.Subscribers;

/// <summary>Discards the account's waiting invitations, replies and cancellations. The events stay.</summary>
[GenerateSerializer, Immutable, Alias("pim.DropOutbox")]
public sealed record DropOutbox : AccountChange;
