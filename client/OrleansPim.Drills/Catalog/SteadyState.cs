namespace OrleansPim.Drills.Catalog;

/// <summary>The conditions that must hold before a fault is injected. In addition, every region must be healthy.</summary>
/// <param name="Seconds">How long the conditions are measured.</param>
/// <param name="MinimumAcknowledgedPerSecond">The minimum average rate of acknowledged writes.</param>
/// <param name="PauseMilliseconds">The pause between two operations of a device, throughout the drill. The default load saturates a small machine.</param>
internal sealed record SteadyState(int Seconds, double MinimumAcknowledgedPerSecond, int? PauseMilliseconds = null);
