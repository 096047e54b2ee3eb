namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes the suspension of an account.</summary>
/// <param name="Since">When it began.</param>
/// <param name="By">The name of the operator or program, in at most <see cref="MaximumNameLength"/> ASCII characters.</param>
/// <param name="IsByProgram">Whether a program ordered it. A program cannot end a person's suspension.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountSuspension")]
public sealed record AccountSuspension([property: Id(0)] DateTimeOffset Since, [property: Id(1)] string By, [property: Id(2)] bool IsByProgram)
{
    /// <summary>The maximum length of <see cref="By"/>.</summary>
    public const int MaximumNameLength = 64;

    /// <summary>Creates the exception for a call or a sign-in of a suspended account's device.</summary>
    public static InvalidException Refusal() =>
        new(InvalidReason.AccountSuspended, "This account is suspended. Your data is safe. Please contact support.");
}
