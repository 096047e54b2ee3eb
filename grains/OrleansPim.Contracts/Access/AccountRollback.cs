namespace OrleansPim.Contracts.Access;

/// <summary>The account continues from an earlier state, after a full restore or an accepted loss.</summary>
/// <remarks>The lost changes are unknown. A device that was signed out in them, or a recovery code that was used, works again.</remarks>
/// <param name="At">When the account was rolled back.</param>
/// <param name="Since">Changes after this time may be lost.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountRollback")]
public sealed record AccountRollback([property: Id(0)] DateTimeOffset At, [property: Id(1)] DateTimeOffset Since)
{
    /// <summary>The period for which a rollback is reported, unless the subscriber dismisses it.</summary>
    public static readonly TimeSpan NoticePeriod = TimeSpan.FromDays(30);
}
