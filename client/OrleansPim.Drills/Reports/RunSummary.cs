namespace OrleansPim.Drills.Reports;

/// <summary>The verdicts of a run with their causes, as the console and the HTML report show them.</summary>
internal static class RunSummary
{
    private const string NotRun = "Not run";

    private static readonly string[] Verdicts = [nameof(DrillOutcome.Passed), nameof(DrillOutcome.Failed), nameof(DrillOutcome.Inconclusive), NotRun];

    /// <summary>The outcome in words, which set a drill that was not run apart from an inconclusive one.</summary>
    public static string Verdict(DrillReport report) => report.Ending == DrillEnding.NotRun ? NotRun : report.Outcome.ToString();

    /// <summary>Why a drill that was run did not pass, the most serious cause first; empty if only its reason can say.</summary>
    public static string Cause(DrillReport report) => report.Ending switch
    {
        DrillEnding.Interrupted => "interrupted",
        DrillEnding.TimedOut => "timed out",
        DrillEnding.Error => "error in the drill",
        _ => string.Join(", ", report.Failures.Select(Describe)),
    };

    /// <summary>The number of drills with each verdict.</summary>
    public static string Totals(IReadOnlyList<DrillReport> reports) => $"{reports.Count} {(reports.Count == 1 ? "drill" : "drills")}: "
        + string.Join(", ", Verdicts.Select(verdict => $"{reports.Count(report => Verdict(report) == verdict)} {verdict.ToLowerInvariant()}")) + ".";

    /// <summary>Whether data was lost. A drill that did not read everything back does not count as evidence that none was.</summary>
    public static string DataLoss(IReadOnlyList<DrillReport> reports)
    {
        var losers = reports.Where(report => report.Failures.Contains(FailureKind.LostData)).Select(report => report.Drill.Name).ToList();
        if (losers.Count > 0)
            return $"DATA WAS LOST in {string.Join(", ", losers)}.";
        var verified = reports.Count(report => report.Figures is not null && !report.Failures.Contains(FailureKind.UnreadableData));
        return verified == 0 ? "No drill read all its data back." : $"No data was lost in the {verified} of {reports.Count} that read all their data back.";
    }

    private static string Describe(FailureKind kind) => kind switch
    {
        FailureKind.LostData => "LOST DATA",
        FailureKind.InconsistentData => "INCONSISTENT DATA",
        FailureKind.UnreadableData => "unreadable data",
        FailureKind.MissedDeadline => "missed deadline",
        FailureKind.MissingAlert => "missing alert",
        FailureKind.FalseAlert => "false alert",
        _ => "other criterion",
    };
}
