namespace OrleansPim.Drills.Catalog;

/// <summary>A drill as its file in <c>k8s/drills</c> says it.</summary>
/// <param name="Name">1 to 40 characters from <c>a-z 0-9 -</c>.</param>
/// <param name="Hypothesis">What should be true although something breaks.</param>
/// <param name="SteadyState">What must be true before anything is broken.</param>
/// <param name="BlastRadius">What is hit, and what is not, for people.</param>
/// <param name="Injection">What is broken.</param>
/// <param name="Abort">When the drill heals and gives up early.</param>
/// <param name="Criteria">When it has passed.</param>
/// <param name="Alerts">The alerts that it must fire.</param>
/// <param name="PendingAlerts">Those that wait for longer than the drill lasts: they must be pending, or fire.</param>
/// <param name="SilentAlerts">Those that would be false: they must not fire.</param>
/// <param name="Monitoring">Whether the fault should page; <see langword="null"/> if that is not documented.</param>
/// <param name="Fallback">The drill that runs under this name instead, on a target whose silos cannot be restarted.</param>
internal sealed record DrillDefinition(
    string Name,
    string Hypothesis,
    SteadyState SteadyState,
    string BlastRadius,
    DrillInjection Injection,
    AbortConditions Abort,
    DrillCriteria Criteria,
    IReadOnlyList<string> Alerts,
    IReadOnlyList<string>? PendingAlerts = null,
    IReadOnlyList<string>? SilentAlerts = null,
    DrillMonitoring? Monitoring = null,
    string? Fallback = null)
{
    /// <summary>The drill as it runs while alerts are checked: its fault lasts long enough for them to fire.</summary>
    public DrillDefinition HeldForAlerts() =>
        Monitoring?.HoldSeconds is { } seconds && seconds > Injection.Seconds ? this with { Injection = Injection with { Seconds = seconds } } : this;
}
