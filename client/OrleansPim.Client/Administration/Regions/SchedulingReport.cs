namespace OrleansPim.Client.Administration;

/// <summary>Reports whether a silo delivers invitations and replies.</summary>
/// <param name="Enabled">Whether scheduling is on.</param>
/// <param name="Description">The state, its reason and the next step, in sentences.</param>
public sealed record SchedulingReport(bool Enabled, string Description);
