namespace OrleansPim.Drills.Running.Insiders;

/// <summary>One action that an insider attempted.</summary>
/// <param name="What">A description of the action.</param>
/// <param name="Expected">The expected outcome.</param>
/// <param name="Outcome">The actual outcome.</param>
internal sealed record Attempt(string What, AttemptOutcome Expected, AttemptOutcome Outcome);
