using System.Text.Json.Serialization;

namespace OrleansPim.Client.Administration;

/// <summary>The injected faults that are active.</summary>
/// <param name="Allowed">Whether this node allows fault injection.</param>
/// <param name="Faults">The active faults.</param>
public sealed record FaultsReport(bool Allowed, IReadOnlyList<FaultReport> Faults)
{
    /// <summary>Gets the skew of the node's clock in seconds, or 0 if it is not skewed.</summary>
    public double ClockOffsetSeconds { get; init; }

    /// <summary>Gets a value indicating whether a fault cuts the silo off from the other silos. JSON has it only then.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartitioned { get; init; }

    /// <summary>Gets the name of the running drill, or <see langword="null"/> if there is none.</summary>
    public string? Drill { get; init; }
}
