namespace OrleansPim.Client.Administration;

/// <summary>The state of record authentication (seals), which confines an attacker with write access to one region to that region.</summary>
/// <param name="Stage"><see cref="Unsealed"/>, <see cref="Sealing"/> or <see cref="Sealed"/>.</param>
/// <param name="Running">Whether this process is rewriting all records.</param>
/// <param name="Done">The number of records processed so far.</param>
public sealed record SealReport(string Stage, bool Running, long Done)
{
    /// <summary>No records are authenticated.</summary>
    public const string Unsealed = "unsealed";

    /// <summary>New records are authenticated, and older unauthenticated records are still accepted.</summary>
    public const string Sealing = "sealing";

    /// <summary>Only authenticated records are accepted.</summary>
    public const string Sealed = "sealed";

    /// <summary>Gets the reason for the last interruption, or <see langword="null"/> if there was none.</summary>
    public string? Failure { get; init; }
}
