namespace OrleansPim.Drills.Running;

/// <summary>A drill cannot start or continue, usually because a precondition failed before any fault was injected.</summary>
/// <param name="message">The cause and the next step.</param>
internal sealed class DrillRefusedException(string message) : Exception(message);
