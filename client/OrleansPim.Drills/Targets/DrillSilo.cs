using OrleansPim.Client.Administration;

namespace OrleansPim.Drills.Targets;

/// <summary>One silo of the cluster under test, or a single all-in-one node.</summary>
/// <param name="Name">The name, such as <c>silo-1</c>.</param>
/// <param name="Administration">An admin client whose timeout is long enough for a comparison of all replicas.</param>
/// <param name="Look">An admin client for health polls. A silo that does not respond within a few seconds counts as down.</param>
internal sealed record DrillSilo(string Name, AdministrationClient Administration, AdministrationClient Look);
