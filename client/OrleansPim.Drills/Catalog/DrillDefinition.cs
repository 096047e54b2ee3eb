namespace OrleansPim.Drills.Catalog;

/// <summary>The definition of a drill (chaos experiment), as in its file in <c>k8s/drills</c>.</summary>
/// <param name="Name">1 to 40 characters from <c>a-z 0-9 -</c>.</param>
/// <param name="Hypothesis">The behaviour that is expected despite the fault.</param>
/// <param name="SteadyState">The conditions that must hold before the injection.</param>
/// <param name="BlastRadius">A human-readable description of the affected and unaffected parts.</param>
/// <param name="Injection">The fault.</param>
/// <param name="Abort">The conditions under which the drill removes the fault and ends early.</param>
/// <param name="Criteria">The pass criteria.</param>
/// <param name="Alerts">The alerts that it must fire.</param>
/// <param name="PendingAlerts">The alerts whose delay is longer than the drill: they must be pending, or fire.</param>
/// <param name="SilentAlerts">The alerts that must not fire, because they would be false alarms.</param>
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
