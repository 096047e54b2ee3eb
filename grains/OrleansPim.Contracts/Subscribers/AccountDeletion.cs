namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes the deletion of an account.</summary>
/// <param name="At">The time of the deletion.</param>
/// <param name="GoneAt">The time until which the account can be restored.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountDeletion")]
public sealed record AccountDeletion([property: Id(0)] DateTimeOffset At, [property: Id(1)] DateTimeOffset GoneAt);
