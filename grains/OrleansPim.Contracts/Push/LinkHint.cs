namespace OrleansPim.Contracts.Push;

/// <summary>Notifies a subscriber that a collection shared by another subscriber has changed.</summary>
/// <param name="Address">The address of the share mount in the subscriber's home.</param>
/// <param name="Sequence">The sequence number that the owner's ledger had reached.</param>
/// <param name="Omission">The devices that need no notification, if the subscriber made the change.</param>
[GenerateSerializer, Immutable, Alias("pim.LinkHint")]
public sealed record LinkHint([property: Id(0)] CollectionId Address, [property: Id(1)] long Sequence, [property: Id(2)] PushOmission? Omission);
