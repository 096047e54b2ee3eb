using System.Diagnostics;
using System.Diagnostics.Metrics;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Exports the health findings: one series for each kind, and two for the kinds of a later version's vault process.</summary>
internal static class FindingGauge
{
    /// <summary>The runbook for a kind that only the vault process of another version knows.</summary>
    private const string MixedVersions = "PimVersionsMixed";

    public static void Register(IMeterFactory meters, Func<StatusView> read) => meters.Create(SiloMeter.Name).CreateObservableGauge(
        "pim.health.findings", () => Measure(Adviser.Judge(read())), description: "The current health findings of each kind, as pim status prints them.");

    private static IEnumerable<Measurement<int>> Measure(IReadOnlyList<HealthFinding> findings)
    {
        var unknown = findings.Where(finding => !FindingKind.All.Any(kind => kind.Matches(finding))).ToList();
        return
        [
            .. FindingKind.All.Select(kind => Of(findings.Count(kind.Matches), kind.Name, kind.Urgency, kind.Runbook)),
            Of(unknown.Count(finding => finding.IsUnhealthy), "other", HealthFinding.Now, MixedVersions),
            Of(unknown.Count(finding => !finding.IsUnhealthy), "other", HealthFinding.Warning, MixedVersions),
        ];
    }

    private static Measurement<int> Of(int count, string kind, string urgency, string runbook) =>
        new(count, new TagList { { "kind", kind }, { "urgency", urgency }, { "runbook", runbook } });
}
