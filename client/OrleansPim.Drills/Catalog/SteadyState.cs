namespace OrleansPim.Drills.Catalog;

/// <summary>The conditions that must hold before a fault is injected. In addition, every region must be healthy.</summary>
/// <param name="Seconds">How long the conditions are measured.</param>
/// <param name="MinimumAcknowledgedPerSecond">The minimum average rate of acknowledged writes.</param>
internal sealed record SteadyState(int Seconds, double MinimumAcknowledgedPerSecond);
