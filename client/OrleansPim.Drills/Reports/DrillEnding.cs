using System.Text.Json.Serialization;

namespace OrleansPim.Drills.Reports;

/// <summary>How a drill ended. Every ending except <see cref="Finished"/> has the outcome <see cref="DrillOutcome.Inconclusive"/>.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<DrillEnding>))]
internal enum DrillEnding
{
    /// <summary>It reached a verdict by itself.</summary>
    Finished,

    /// <summary>It injected no fault, because it was refused, its target did not start, or the run ended before its turn.</summary>
    NotRun,

    /// <summary>The operator or the operating system stopped the run.</summary>
    Interrupted,

    /// <summary>It exceeded its time limit.</summary>
    TimedOut,

    /// <summary>The drill's own code threw an exception.</summary>
    Error,
}
