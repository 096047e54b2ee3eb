using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Running.Alerts;

namespace OrleansPim.Drills.Running;

/// <summary>How long a drill should and may take.</summary>
internal static class DrillDuration
{
    /// <summary>For starting the target, provisioning, restarts, restores and reading back, on a slow machine.</summary>
    private static readonly TimeSpan Allowance = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan AllowancePerSubscriber = TimeSpan.FromSeconds(5);

    /// <summary>The steady state, all pulses of the fault, and the repair.</summary>
    public static TimeSpan Planned(DrillDefinition drill) => TimeSpan.FromSeconds(
        (long)drill.SteadyState.Seconds + (drill.Injection.Pulses * (drill.Injection.Seconds + drill.Injection.PauseSeconds))
        + drill.Criteria.EqualWithinSeconds);

    /// <summary>The time after which a drill counts as hung. It includes every wait for alerts, and is at most a day.</summary>
    public static TimeSpan Limit(DrillDefinition drill)
    {
        var limit = Planned(drill.HeldForAlerts()) + AlertWatch.ScrapeLimit + DrillRun.PageLimit
            + Allowance + (AllowancePerSubscriber * Math.Max(0, drill.Injection.Subscribers ?? 0));
        return TimeSpan.FromMinutes(Math.Min(Math.Ceiling(limit.TotalMinutes), TimeSpan.MinutesPerDay));
    }
}
