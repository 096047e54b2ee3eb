namespace OrleansPim.Contracts.Subscribers;

/// <summary>Ends the suspension of the account, if there is one.</summary>
/// <param name="IsByProgram">Whether a program asks. For a person's suspension it gets <see cref="InvalidReason.NotAuthorized"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.ResumeAccount")]
public sealed record ResumeAccount([property: Id(0)] bool IsByProgram) : AccountChange
{
    /// <summary>Gets the start of a suspension in the gateways' list that ends too, even if it reaches the account only later.</summary>
    [Id(1)]
    public DateTimeOffset? Listed { get; init; }
}
