using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Returns a report's findings. For a version before 0.6.0, which sends none, it translates the verdicts in that version's fields.</summary>
/// <remarks>Those versions do not change, so nothing is ever added here.</remarks>
internal static class OlderReports
{
    private const string Kind = "older-version";

    private static readonly HealthFinding Incomplete = new(
        Kind, HealthFinding.Warning, "This process is older than 0.6.0, and does not report every problem.", "Also run the production check.", "pim check", "");

    private static readonly string[] WarningAlerts = ["PimRoomShort", "PimRegionFillingUp", "PimCredentialEnds", "PimOrderUnapproved"];

    public static IReadOnlyList<HealthFinding> FindingsOf(RegionsReport report) => report.Findings ?? (report.SettingsFault is { } fault
        ? [Now("This process cannot use the regions because of its configuration.", fault)]
        : [.. Translate(report).Concat(report.Vault is { } vault ? FindingsOf(vault) : []).DistinctBy(one => one.Sentence).OrderBy(Rank), Incomplete]);

    public static IReadOnlyList<HealthFinding> FindingsOf(VaultReport report) => report.Findings
        ?? (report is { Healthy: true, Damaged.Count: 0, Unsealed.Count: 0 } ? [] : [Now("The backup vault has a problem.", "List it.", "pim vault status")]);

    private static IEnumerable<HealthFinding> Translate(RegionsReport report)
    {
        if (report.SilosConnected == 0)
            yield return Now("No silo is connected, so phones get 503.", "Check that silos are running and that this gateway can reach them.");
        if (!report.HasQuorum)
            yield return Now("There is no quorum, so all writes fail.", "If regions are permanently lost, see what remains.", "pim recover");
        if (report.Restoring is { } restoring)
            yield return Soon("The restore from the vault is not finished.", restoring.DescribeNextStep());
        if (report is { RecoveringSince: { } since, Restoring: null or { IsOnHold: true } })
            yield return Now($"A recovery from data loss has been in progress since {since:u}.", "Review what may be missing.", "pim recover");
        if (report.CommitsNothing)
            yield return Now("Every commit in the last minute failed.", "Check whether the regions are full or read-only.");
        if (report.Incomplete > 0)
            yield return Now("Some subscribers have data that is missing from all regions.", "List them.", "pim impact");
        if (report.MassDeletions > 0)
            yield return Now($"Devices deleted much of {report.MassDeletions} collections.", "Find the cause.", "pim subscriber mass-deletions");
        if (report.FailedChecks is { } failed)
            yield return Now(failed, "Roll the version back, and report the bug.", "pim debug bundle");
        if (report.Silos is { IsComplete: false } silos)
            yield return Soon(silos.Describe(), SilosReport.Step);
        if (report.Gateways is { IsComplete: false } gateways)
            yield return Soon(gateways.Describe(), GatewaysReport.Step);
        if (report.VaultElsewhere is { IsWell: false } elsewhere)
            yield return Soon(elsewhere.Describe(), elsewhere.Step);
        foreach (var region in report.Regions.Where(region => !DiagnosisText.IsWell(region.Diagnosis)))
            yield return Soon($"Region {region.Name} is {region.Diagnosis!.Kind}.", region.Diagnosis.Step);
        if (!report.Healthy)
            yield return Soon("Not all regions are complete yet.", "Take no region down.");
        if (report.OrdersUnapproved > 0 && report.Advice?.Alert != "PimOrderUnapproved")
            yield return Soon("Admin actions are waiting for two-person approval.", "Review them.", "pim approve") with { Urgency = HealthFinding.Warning };
        if (report.Advice is { } advice)
            yield return new(
                Kind, WarningAlerts.Contains(advice.Alert) ? HealthFinding.Warning : HealthFinding.Soon, advice.Finding, advice.Step, null, advice.Alert);
    }

    private static int Rank(HealthFinding finding) => finding.Urgency == HealthFinding.Now ? 0 : finding.IsUnhealthy ? 1 : 2;

    private static HealthFinding Now(string sentence, string step, string? command = null) => new(Kind, HealthFinding.Now, sentence, step, command, "");

    private static HealthFinding Soon(string sentence, string step, string? command = null) => new(Kind, HealthFinding.Soon, sentence, step, command, "");
}
