using System.Text.Json.Serialization;

namespace OrleansPim.Drills.Reports;

/// <summary>One criterion of a drill, and its result.</summary>
/// <param name="Criterion">The condition that must hold.</param>
/// <param name="Passed">Whether the condition held; <see langword="null"/> if it was not checked.</param>
/// <param name="Measured">A description of the measurement.</param>
/// <param name="Kind">The kind of failure if the criterion is not met. A report without it is refused, or it would hide a loss.</param>
internal sealed record DrillCheck(string Criterion, bool? Passed, string Measured, [property: JsonRequired] FailureKind Kind = FailureKind.Other);
