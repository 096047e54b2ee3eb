namespace OrleansPim.Client.Administration;

/// <summary>What a silo knows about a backup vault that another process maintains.</summary>
/// <param name="Url">The URL of that process.</param>
/// <param name="CompleteAt">
/// The time before which all acknowledged changes are in the vault, or <see langword="null"/> if none was reported since the silo started.
/// </param>
/// <param name="SecondsBehind">The seconds since that time or, before the first response, the silo's uptime.</param>
/// <param name="SecondsOfInterval">The interval between two backup runs, in seconds.</param>
/// <param name="Silence">The reason why the last status request to the vault's process failed, or <see langword="null"/> if it succeeded.</param>
public sealed record VaultContactReport(string Url, DateTimeOffset? CompleteAt, double SecondsBehind, double SecondsOfInterval, string? Silence)
{
    /// <summary>Gets whether a recovery key locks the vault, or <see langword="null"/> if its process has not reported that.</summary>
    public bool? Locked { get; init; }

    /// <summary>Returns a description of when the vault was last complete, and why no newer state is known.</summary>
    public string Describe() =>
        (CompleteAt is { } at
            ? $"The vault was last up to date at {at.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."
            : "The vault has reported no complete backup since this silo started.")
        + (Silence is null ? "" : $" Its process at {Url} does not respond: {Silence.TrimEnd('.')}.");
}
