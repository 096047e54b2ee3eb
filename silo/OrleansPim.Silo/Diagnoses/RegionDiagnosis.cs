using OrleansPim.Replication.Regions;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>The condition of one region, and the recommended action.</summary>
/// <param name="Region">Which region.</param>
/// <param name="Kind">The condition.</param>
/// <param name="Since">When the condition began.</param>
/// <param name="Reason">The evidence, as a sentence; empty for a healthy region.</param>
/// <param name="Step">The safe next step, as a sentence; empty for a healthy region.</param>
internal sealed record RegionDiagnosis(RegionName Region, DiagnosisKind Kind, DateTimeOffset Since, string Reason, string Step);
