namespace OrleansPim.Contracts.Subscribers;

/// <summary>An operator's change of an account's status or plan. No restore or undo reverses it.</summary>
[GenerateSerializer, Immutable, Alias("pim.AccountChange")]
public abstract record AccountChange;
