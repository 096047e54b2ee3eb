using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Prints health findings, and derives the exit code from them.</summary>
internal static class FindingText
{
    /// <summary>Returns a report's findings. A missing list must not pass for a healthy one.</summary>
    /// <exception cref="CliException">The report has no list.</exception>
    public static IReadOnlyList<HealthFinding> Require(IReadOnlyList<HealthFinding>? findings) => findings ?? throw new CliException(
        ExitCode.Failed, "The process reports no health findings, so it is older than 0.6.0. Upgrade it, or use the pim of its version.");

    /// <summary>Prints each finding with its next step and command.</summary>
    /// <param name="printer">The output.</param>
    /// <param name="findings">The findings.</param>
    /// <param name="running">The command that prints them, which is no useful next command.</param>
    public static void Print(Printer printer, IEnumerable<HealthFinding> findings, string running = "")
    {
        foreach (var finding in findings)
        {
            printer.Line($"{finding.Label.ToUpperInvariant()} ({finding.Kind}): {finding.Sentence}");
            printer.Line($"{(finding.Runbook.Length > 0 ? $"Runbook: {finding.Runbook}. " : "")}Next step: {finding.Step}");
            if (finding.Command is { } command && command != running)
                printer.Line($"  {command}");
        }
    }

    /// <summary>The verdict on a whole list, as a sentence.</summary>
    public static string Verdict(IReadOnlyList<HealthFinding> findings) => findings is [var first, ..] ? $"{first.Verdict}." : "Everything is healthy.";

    /// <summary>The exit code for a list.</summary>
    public static ExitCode Judge(IEnumerable<HealthFinding> findings) => findings.Any(finding => finding.IsUnhealthy) ? ExitCode.Failed : ExitCode.Ok;
}
