using System.Diagnostics;
using System.Diagnostics.Metrics;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Exports the health findings: one series for each kind and urgency, and two for the kinds of a later version's vault process.</summary>
internal static class FindingGauge
{
    /// <summary>The runbook for a kind that only the vault process of another version knows.</summary>
    private const string MixedVersions = "PimVersionsMixed";

    public static void Register(IMeterFactory meters, Func<StatusView> read) => meters.Create(SiloMeter.Name).CreateObservableGauge(
        "pim.health.findings", () => Measure(Adviser.Judge(read())), description: "The current health findings of each kind, as pim status prints them.");

    /// <summary>Returns the value of every series.</summary>
    public static IEnumerable<Measurement<int>> Measure(IReadOnlyList<HealthFinding> findings)
    {
        var unknown = findings.Where(finding => !FindingKind.All.Any(kind => kind.Matches(finding))).ToList();
        return
        [
            .. FindingKind.All.SelectMany(kind => MeasureKind(kind, findings)),
            Of(unknown.Count(finding => finding.IsUnhealthy), "other", HealthFinding.Now, MixedVersions),
            Of(unknown.Count(finding => !finding.IsUnhealthy), "other", HealthFinding.Warning, MixedVersions),
        ];
    }

    // Every series is always present, so none keeps its last value when the urgency changes.
    private static Measurement<int>[] MeasureKind(FindingKind kind, IReadOnlyList<HealthFinding> findings)
    {
        var count = findings.Count(kind.Matches);
        if (!kind.MayBeWarning)
            return [Of(count, kind.Name, kind.Urgency, kind.Runbook)];
        var warnings = findings.Where(kind.Matches).Count(finding => finding.Urgency == HealthFinding.Warning);
        return [Of(count - warnings, kind.Name, kind.Urgency, kind.Runbook), Of(warnings, kind.Name, HealthFinding.Warning, kind.Runbook)];
    }

    private static Measurement<int> Of(int count, string kind, string urgency, string runbook) =>
        new(count, new TagList { { "kind", kind }, { "urgency", urgency }, { "runbook", runbook } });
}
