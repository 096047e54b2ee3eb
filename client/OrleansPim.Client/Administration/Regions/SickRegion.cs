namespace OrleansPim.Client.Administration;

/// <summary>An unhealthy region.</summary>
/// <param name="Name">The region name.</param>
/// <param name="Diagnosis">The diagnosis and the next step.</param>
public sealed record SickRegion(string Name, DiagnosisReport Diagnosis);
