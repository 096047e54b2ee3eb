using System.Text.Json.Serialization;

namespace OrleansPim.Client.Administration;

/// <summary>The state of a cluster's staged rollout.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RolloutState>))]
public enum RolloutState
{
    /// <summary>There is no rollout, or it has ended. Any silo may host any subscriber.</summary>
    None = 0,

    /// <summary>Silos of the new version host the cohort, and the other silos host everybody else.</summary>
    Running = 1,

    /// <summary>The automatic check has found a fault. Silos of the new version host nobody, and an alert pages.</summary>
    Stopped = 2,

    /// <summary>An operator has aborted the rollout. Silos of the new version host nobody.</summary>
    Aborted = 3,
}
