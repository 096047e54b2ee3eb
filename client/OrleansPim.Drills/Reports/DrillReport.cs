using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Reports;

/// <summary>What a drill was, did and found.</summary>
/// <param name="Drill">The drill.</param>
/// <param name="Regions">What it broke.</param>
/// <param name="StartedAt">When it began.</param>
/// <param name="Outcome">The verdict.</param>
/// <param name="Reason">Why, in a sentence.</param>
/// <param name="Figures">The figures; <see langword="null"/> if it ended before there were any.</param>
/// <param name="Checks">Each criterion.</param>
/// <param name="Lost">Which subscriber lost which change.</param>
/// <param name="Findings">Violations and other things that a person has to read.</param>
/// <param name="Marks">What happened when.</param>
/// <param name="Seconds">The workload second by second.</param>
/// <param name="Health">The regions.</param>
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
    /// <remarks>The figures count too, because the checks in a report of 0.4.0 have no kinds.</remarks>
    public IReadOnlyList<FailureKind> Failures =>
    [
        .. Checks.Where(check => check.Passed == false).Select(check => check.Kind)
            .Concat(Figures is { Lost: > 0 } or { Deleted: > 0 } ? [FailureKind.LostData] : []).Distinct().OrderDescending(),
    ];

    /// <summary>The report of a drill that measured nothing.</summary>
    public static DrillReport Unfinished(DrillDefinition drill, DateTimeOffset at, DrillEnding ending, string reason) =>
        new(drill, [], at, DrillOutcome.Inconclusive, reason, null, [], [], [], [], [], [], string.Empty) { Ending = ending };

    /// <summary>The report of a drill that injected no fault.</summary>
    public static DrillReport NotRun(DrillDefinition drill, DateTimeOffset at, string reason) =>
        Unfinished(drill, at, DrillEnding.NotRun, $"Not started: {reason}");
}
