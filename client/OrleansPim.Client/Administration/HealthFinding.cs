using System.Text.Json.Serialization;

namespace OrleansPim.Client.Administration;

/// <summary>One entry of a process's list of health findings, which the status page, the commands and the metrics all print.</summary>
/// <param name="Kind">The stable name of the problem, such as <c>vault-damaged</c>. Later versions may add values.</param>
/// <param name="Urgency"><see cref="Now"/>, <see cref="Soon"/>, <see cref="Wait"/> or <see cref="Warning"/>.</param>
/// <param name="Sentence">What is wrong. It names no subscriber.</param>
/// <param name="Step">What to do next.</param>
/// <param name="Command">The next command, or <see langword="null"/> if the step is not a command.</param>
/// <param name="Runbook">The name of the runbook, which is also the name of its alert.</param>
public sealed record HealthFinding(string Kind, string Urgency, string Sentence, string Step, string? Command, string Runbook)
{
    /// <summary>A guarantee is violated or about to be.</summary>
    public const string Now = "now";

    /// <summary>Something has failed, but the service continues, so the repair can wait for working hours.</summary>
    public const string Soon = "soon";

    /// <summary>Something has failed or is unfinished, and the service is repairing it.</summary>
    public const string Wait = "wait";

    /// <summary>Nothing has failed, but an operator has something to do.</summary>
    public const string Warning = "warning";

    /// <summary>Gets whether the finding concerns the backup, so that <c>pim vault status</c> prints it too.</summary>
    public bool IsAboutVault { get; init; }

    /// <summary>Gets whether the finding makes the commands exit with 1. Only a warning does not.</summary>
    [JsonIgnore]
    public bool IsUnhealthy => Urgency != Warning;

    /// <summary>Gets the urgency in words.</summary>
    [JsonIgnore]
    public string Label => Urgency switch
    {
        Soon => "check soon",
        Wait or Warning => Urgency,
        _ => "act now",
    };

    /// <summary>Gets the verdict on a list that begins with this finding. Lists are sorted by urgency.</summary>
    [JsonIgnore]
    public string Verdict => Urgency switch
    {
        Soon => "The service is running, but needs attention",
        Wait => "The service is repairing itself",
        Warning => "The service is running, with warnings",
        _ => "An operator must act now",
    };
}
