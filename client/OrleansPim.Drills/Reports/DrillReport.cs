using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Reports;

/// <summary>The definition, timeline and results of one drill run.</summary>
/// <param name="Drill">The drill.</param>
/// <param name="Regions">The regions or processes that the fault affected.</param>
/// <param name="StartedAt">When it began.</param>
/// <param name="Outcome">The verdict.</param>
/// <param name="Reason">The reason for the verdict, in one sentence.</param>
/// <param name="Figures">The statistics; <see langword="null"/> if the drill ended before there were any.</param>
/// <param name="Checks">The result of each criterion.</param>
/// <param name="Lost">The lost changes and their subscribers.</param>
/// <param name="Findings">Violations and other findings for the operator.</param>
/// <param name="Marks">The events on the timeline.</param>
/// <param name="Seconds">The workload second by second.</param>
/// <param name="Health">The health of the regions over time.</param>
/// <param name="History">The file with every request.</param>
internal sealed record DrillReport(
    DrillDefinition Drill,
    IReadOnlyList<string> Regions,
    DateTimeOffset StartedAt,
    DrillOutcome Outcome,
    string Reason,
    DrillFigures? Figures,
    IReadOnlyList<DrillCheck> Checks,
    IReadOnlyList<LostChange> Lost,
    IReadOnlyList<string> Findings,
    IReadOnlyList<DrillMark> Marks,
    IReadOnlyList<DrillSecond> Seconds,
    IReadOnlyList<RegionSpan> Health,
    string History)
{
    /// <summary>How it ended.</summary>
    public DrillEnding Ending { get; init; }

    /// <summary>The kinds of the criteria that were not met, the most serious first.</summary>
    public IReadOnlyList<FailureKind> Failures => [.. Checks.Where(check => check.Passed == false).Select(check => check.Kind).Distinct().OrderDescending()];

    /// <summary>The report of a drill that measured nothing.</summary>
    public static DrillReport Unfinished(DrillDefinition drill, DateTimeOffset at, DrillEnding ending, string reason) =>
        new(drill, [], at, DrillOutcome.Inconclusive, reason, null, [], [], [], [], [], [], string.Empty) { Ending = ending };

    /// <summary>The report of a drill that injected no fault.</summary>
    public static DrillReport NotRun(DrillDefinition drill, DateTimeOffset at, string reason) =>
        Unfinished(drill, at, DrillEnding.NotRun, $"Not started: {reason}");
}
