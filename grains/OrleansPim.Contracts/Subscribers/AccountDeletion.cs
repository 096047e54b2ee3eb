namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes the deletion of an account.</summary>
/// <param name="At">The time of the deletion.</param>
/// <param name="GoneAt">The time until which the account can be restored.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountDeletion")]
public sealed record AccountDeletion([property: Id(0)] DateTimeOffset At, [property: Id(1)] DateTimeOffset GoneAt)
{
    /// <summary>Creates the exception for a read or change of a deleted account.</summary>
    public static InvalidException Refusal() =>
        new(InvalidReason.AccountDeleted, "The account is deleted. An operator can restore it with `pim subscriber return`.");
}
