using System.Text.Json.Serialization;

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
    private const double MissedRuns = 3;

    /// <summary>Gets the problem that the vault's process reports, in one sentence, or <see langword="null"/> if there is none.</summary>
    public string? Trouble { get; init; }

    /// <summary>Gets the name of the alert for <see cref="Trouble"/>.</summary>
    public string? Alert { get; init; }

    /// <summary>Gets whether a recovery key locks the vault, or <see langword="null"/> if its process has not reported that.</summary>
    public bool? Locked { get; init; }

    /// <summary>Gets whether the vault's process responds and reports no problem, and the vault has missed at most three runs.</summary>
    [JsonIgnore]
    public bool IsWell => Silence is null && Trouble is null && SecondsBehind <= MissedRuns * SecondsOfInterval;

    /// <summary>Gets the next step for an unhealthy vault.</summary>
    [JsonIgnore]
    public string Step => Silence is null
        ? $"Run pim status --url {Url} for the cause and the next step."
        : "Check that the vault's process is running, and follow the advice at the end of its log.";

    /// <summary>Returns a description of when the vault was last complete, and why no newer state is known.</summary>
    public string Describe() =>
        (CompleteAt is { } at
            ? $"The vault was last up to date at {at.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."
            : "The vault has reported no complete backup since this silo started.")
        + $"{(Trouble is null ? "" : $" {Trouble}")}{(Silence is null ? "" : $" Its process at {Url} does not respond: {Silence.TrimEnd('.')}.")}";
}
