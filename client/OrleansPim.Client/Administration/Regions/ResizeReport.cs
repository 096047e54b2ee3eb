namespace OrleansPim.Client.Administration;

/// <summary>The progress of a change of the number of regions.</summary>
/// <param name="Target">The regions that vote at the end.</param>
/// <param name="Voters">The regions that vote now.</param>
/// <param name="Running">Whether this process is performing the change.</param>
public sealed record ResizeReport(IReadOnlyList<string> Target, IReadOnlyList<string> Voters, bool Running)
{
    /// <summary>Gets what this process is doing, such as <c>adding region delta</c>, or <see langword="null"/> if it is not performing the change.</summary>
    public string? Activity { get; init; }

    /// <summary>Gets the number of registers that the current step has moved.</summary>
    public long Moved { get; init; }

    /// <summary>Gets the reason for the last interruption, or <see langword="null"/> if there was none. A running change retries automatically.</summary>
    public string? Failure { get; init; }
}
