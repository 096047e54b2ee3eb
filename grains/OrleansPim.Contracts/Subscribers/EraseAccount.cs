namespace OrleansPim.Contracts.Subscribers;

/// <summary>Reduces an account to its id, if it was deleted over 30 days ago and has no items. Otherwise it changes nothing.</summary>
[GenerateSerializer, Immutable, Alias("pim.EraseAccount")]
internal sealed record EraseAccount : AccountChange;

/// <summary>Removes an erased person's name and address from the account's shares and notices.</summary>
/// <param name="Person">The erased account.</param>
[GenerateSerializer, Immutable, Alias("pim.ForgetPerson")]
internal sealed record ForgetPerson([property: Id(0)] SubscriberId Person) : AccountChange;
