using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>A line of the production checklist.</summary>
/// <param name="Name">The stable name that scripts use.</param>
/// <param name="Requirement">What the line requires, in the words of docs/deploy/production-checklist.md.</param>
/// <param name="Step">What an operator does if the line fails or is unverified.</param>
internal abstract record ChecklistLine(string Name, string Requirement, string Step)
{
    /// <summary>Combines the findings of all processes that the line applies to. The worst result wins, and a missing finding is never a pass.</summary>
    public CheckLineReport Combine(IEnumerable<ProcessFindings> processes)
    {
        var found = processes.Select(process => (process.Process, Finding: process.Of(this))).Where(one => one.Finding is not null).ToList();
        if (found.Select(one => one.Finding!.Fingerprint).OfType<string>().Distinct().Count() > 1)
        {
            var groups = found.Where(one => one.Finding!.Fingerprint is not null).GroupBy(one => one.Finding!.Fingerprint, one => one.Process);
            return Report(CheckLineReport.Fail, $"These groups differ: {string.Join("; ", groups.Select(group => string.Join(", ", group)))}.");
        }

        var result = found.Exists(one => one.Finding!.Result == CheckLineReport.Fail) ? CheckLineReport.Fail
            : found.Count == 0 || !found.TrueForAll(one => NeedsNoStep(one.Finding!.Result)) ? CheckLineReport.Unverified
            : found.Exists(one => one.Finding!.Result == CheckLineReport.Pass) ? CheckLineReport.Pass
            : CheckLineReport.NotApplicable;
        var details = found.Where(one => one.Finding!.Result == result).GroupBy(one => one.Finding!.Detail, one => one.Process)
            .Select(same => same.First() is null ? same.Key : $"{string.Join(", ", same)}: {same.Key}");
        return Report(result, string.Join(' ', details), found.Find(one => one.Finding!.Result == result).Finding?.Step);
    }

    private static bool NeedsNoStep(string result) => result is CheckLineReport.Pass or CheckLineReport.NotApplicable;

    private CheckLineReport Report(string result, string detail, string? step = null) =>
        new(Name, Requirement, result, detail, NeedsNoStep(result) ? null : step ?? Step);
}

/// <summary>A line that no process can check, so an operator verifies it by hand.</summary>
internal sealed record ManualLine(string Name, string Requirement, string Step) : ChecklistLine(Name, Requirement, Step);

/// <summary>A line that the processes with <typeparamref name="TFacts"/> check. The check returns <see langword="null"/> where it does not apply.</summary>
internal sealed record ChecklistLine<TFacts>(string Name, string Requirement, string Step, Func<TFacts, CheckFinding?> Check)
    : ChecklistLine(Name, Requirement, Step);

/// <summary>One process's result for one line. Processes exchange it as JSON, without a token, so it must contain no secret and name no subscriber.</summary>
internal sealed record CheckFinding(string Result, string Detail)
{
    /// <summary>The hash of a value that must be the same in all processes. It is compared, but never reported.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>The next step, where the line's usual one does not fit the cause.</summary>
    public string? Step { get; init; }

    public static CheckFinding Pass(string detail) => new(CheckLineReport.Pass, detail);

    public static CheckFinding Fail(string detail) => new(CheckLineReport.Fail, detail);

    public static CheckFinding Unverified(string detail) => new(CheckLineReport.Unverified, detail);

    public static CheckFinding NotApplicable(string detail) => new(CheckLineReport.NotApplicable, detail);

    /// <summary>Fails with these health findings and the first one's step; <see langword="null"/> if there are none.</summary>
    public static CheckFinding? FailWith(IEnumerable<HealthFinding> findings) => findings.ToList() is [var first, ..] all
        ? Fail(string.Join(' ', all.Select(finding => finding.Sentence))) with { Step = $"{first.Step} See the runbook {first.Runbook}." }
        : null;

    /// <summary>Fails with the problems, or passes if there are none.</summary>
    public static CheckFinding FailOn(IEnumerable<string?> problems, string otherwise) =>
        string.Join(' ', problems.OfType<string>()) is { Length: > 0 } detail ? Fail(detail) : Pass(otherwise);
}

/// <summary>The findings of one process for the lines of one kind.</summary>
/// <param name="Process">The process's name in the report; <see langword="null"/> where only one process can be meant.</param>
/// <param name="Kind">The type of the lines that the process must check.</param>
/// <param name="Findings">The findings by line name.</param>
/// <param name="Absent">The finding for a line of that kind that the process did not report.</param>
internal sealed record ProcessFindings(string? Process, Type Kind, IReadOnlyDictionary<string, CheckFinding?>? Findings, CheckFinding Absent)
{
    public static ProcessFindings For<TFacts>(string? process, IReadOnlyDictionary<string, CheckFinding?>? findings, CheckFinding? absent = null) =>
        new(process, typeof(ChecklistLine<TFacts>), findings, absent ?? CheckFinding.Unverified("Its version does not check this line."));

    public CheckFinding? Of(ChecklistLine line) => line.GetType() != Kind ? null : Findings?.TryGetValue(line.Name, out var found) == true ? found : Absent;
}
