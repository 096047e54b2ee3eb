namespace OrleansPim.Contracts.Subscribers;

/// <summary>Suspends the account. An existing suspension stays as it is, except that a person's replaces a program's.</summary>
/// <param name="Suspension">The suspension.</param>
[GenerateSerializer, Immutable, Alias("pim.SuspendAccount")]
public sealed record SuspendAccount([property: Id(0)] AccountSuspension Suspension) : AccountChange
{
    /// <summary>Gets a value indicating whether the suspension comes from the gateways' list. <see cref="ResumeAccount.Listed"/> can then cancel it.</summary>
    [Id(1)]
    public bool IsListed { get; init; }
}
