using System.Globalization;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running.Alerts;

/// <summary>Checks the alerts that fired against the drill's definition, and against what phones experienced.</summary>
/// <remarks>Pure.</remarks>
internal static class MonitoringJudge
{
    /// <summary>If Prometheus is silent for longer, an alert may have fired and resolved unseen.</summary>
    public const int MaximumGapSeconds = 30;

    private const string MustPage = "a fault that reaches phones pages";
    private const string MustNotPage = "an absorbed fault pages only as documented";
    private const string Held = "PimSubscribersHeld";

    private static readonly string[] DataAlerts = ["PimIntegrityViolation", Held, "PimSubscribersHeld/amnesia-guard-tripped"];

    /// <summary>Evaluates every criterion about alerts.</summary>
    /// <param name="drill">The drill.</param>
    /// <param name="alerts">What Prometheus listed; <see langword="null"/> if the drill ran without one.</param>
    /// <param name="outageSeconds">How long the average phone was not served.</param>
    public static MonitoringVerdict Judge(DrillDefinition drill, ObservedAlerts? alerts, double outageSeconds)
    {
        if (alerts is null)
            return new MonitoringVerdict(null, [.. Expected(drill).Select(alert => NotChecked(alert.Criterion, "the drill ran without Prometheus"))], null);
        var figures = new MonitoringFigures(
            outageSeconds, outageSeconds >= PhoneOutage.PageSeconds, alerts.Fired, Names(alerts.Earlier.Where(alert => alert.IsFiring)));
        var doubt = FindDoubt(alerts, figures);
        List<DrillCheck> presence = [.. Expected(drill).Select(alert => CheckAlert(alert, alerts))];
        if (figures.ReachedPhones)
            presence.Add(new DrillCheck(MustPage, figures.FirstPage is not null, $"{Outage(figures)}; {figures.FirstPage?.ToString() ?? "no page"}"));
        List<DrillCheck> absence = [CheckSilence(drill, alerts)];
        if (!figures.ReachedPhones)
            absence.Add(CheckAbsorbed(drill, figures));

        // If the observation is in doubt (see FindDoubt), a check that rests on not seeing an alert becomes "not checked".
        return new MonitoringVerdict(
            figures,
            [
                .. presence.Select(check => doubt is not null && check.Passed == false ? NotChecked(check.Criterion, doubt) : check)
                    .Select(check => check with { Kind = FailureKind.MissingAlert }),
                .. absence.Select(check => doubt is not null && check.Passed == true ? NotChecked(check.Criterion, doubt) : check)
                    .Select(check => check with { Kind = FailureKind.FalseAlert }),
            ],
            doubt);
    }

    private static string? FindDoubt(ObservedAlerts alerts, MonitoringFigures figures)
    {
        if (alerts.LongestGapSeconds > MaximumGapSeconds)
            return string.Create(CultureInfo.InvariantCulture, $"Prometheus did not respond for {alerts.LongestGapSeconds:0} s");
        var paging = Names(alerts.Earlier.Where(alert => alert is { IsFiring: true, Severity: FiredAlert.Page }));
        return figures is { ReachedPhones: true, FirstPage: null } && paging.Count > 0
            ? $"no new page fired, but {string.Join(", ", paging)} had paged before the drill began"
            : null;
    }

    private static IEnumerable<ExpectedAlert> Expected(DrillDefinition drill) =>
    [
        .. drill.Alerts.Select(alert => new ExpectedAlert(alert, MayBePending: false)),
        .. (drill.PendingAlerts ?? []).Select(alert => new ExpectedAlert(alert, MayBePending: true)),
    ];

    private static DrillCheck CheckAlert(ExpectedAlert expected, ObservedAlerts alerts)
    {
        if (alerts.Fired.Any(alert => alert.Name == expected.Name))
            return new DrillCheck(expected.Criterion, true, "firing");
        if (alerts.Pending.Contains(expected.Name, StringComparer.Ordinal))
            return new DrillCheck(expected.Criterion, expected.MayBePending, "pending");
        return alerts.Earlier.Any(alert => alert.Name == expected.Name)
            ? NotChecked(expected.Criterion, "already active before the drill started")
            : new DrillCheck(expected.Criterion, false, "did not fire");
    }

    private static DrillCheck CheckSilence(DrillDefinition drill, ObservedAlerts alerts)
    {
        // A silo that is ready before a sharded restore's first phase has ended holds the remaining subscribers, so that alert may fire or not.
        var allowed = drill.Injection.Shards is null ? drill.Alerts : [.. drill.Alerts, Held];
        var surprises = alerts.Fired.Select(alert => alert.Name).Intersect(DataAlerts.Concat(drill.SilentAlerts ?? []), StringComparer.Ordinal)
            .Except(allowed, StringComparer.Ordinal).ToList();
        return new DrillCheck("no unexpected data alert fires", surprises.Count == 0, surprises.Count == 0 ? "none fired" : string.Join(", ", surprises));
    }

    private static DrillCheck CheckAbsorbed(DrillDefinition drill, MonitoringFigures figures)
    {
        if (drill.Monitoring is not { } documented)
            return NotChecked(MustNotPage, "the drill's definition has no monitoring section");
        var pages = figures.Fired.Where(alert => alert.Severity == FiredAlert.Page).ToList();
        var needless = pages.Where(page => documented.Pages?.Contains(page.Name, StringComparer.Ordinal) != true).ToList();
        var found = needless.Count > 0 ? $"not documented: {string.Join(", ", needless)}"
            : pages.Count > 0 ? $"documented: {string.Join(", ", pages)}" : "no page";
        return new DrillCheck(MustNotPage, needless.Count == 0, $"{Outage(figures)}; {found}");
    }

    private static string Outage(MonitoringFigures figures) => string.Create(CultureInfo.InvariantCulture, $"outage of {figures.OutageSeconds:0.#} s");

    private static List<string> Names(IEnumerable<ActiveAlert> alerts) => [.. alerts.Select(alert => alert.Name).Distinct().Order(StringComparer.Ordinal)];

    private static DrillCheck NotChecked(string criterion, string reason) => new(criterion, null, $"not checked: {reason}");

    private sealed record ExpectedAlert(string Name, bool MayBePending)
    {
        public string Criterion => MayBePending ? $"alert {Name} is pending or fires" : $"alert {Name} fires";
    }
}

/// <summary>The result of <see cref="MonitoringJudge"/>.</summary>
/// <param name="Figures">The outage and the alerts; <see langword="null"/> if the drill ran without Prometheus.</param>
/// <param name="Checks">The criteria.</param>
/// <param name="Doubt">Why the monitoring could not be judged, which keeps the drill from passing; <see langword="null"/> if it could.</param>
internal sealed record MonitoringVerdict(MonitoringFigures? Figures, IReadOnlyList<DrillCheck> Checks, string? Doubt)
{
    /// <summary>The drill's outcome and its reason.</summary>
    /// <param name="others">The drill's criteria that are not about alerts.</param>
    public (DrillOutcome Outcome, string Reason) Conclude(IEnumerable<DrillCheck> others)
    {
        var failed = others.Concat(Checks).Where(check => check.Passed == false).ToList();
        if (failed.Count > 0)
            return (DrillOutcome.Failed, string.Join(" ", failed.Select(check => $"Not met: {check.Criterion} ({check.Measured}).")));
        return Doubt is null ? (DrillOutcome.Passed, "Every criterion was met.") : (DrillOutcome.Inconclusive, $"The alerts could not be checked: {Doubt}.");
    }
}
