using System.Globalization;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints a rollout, its evidence, and the operator's next step.</summary>
internal static class RolloutTable
{
    public static void Print(Printer printer, RolloutReport report)
    {
        printer.Line(report.Describe());
        if (report.State == RolloutState.Running)
        {
            var listed = report.Subscribers.Count == 0 ? "" : $" Always in the cohort: {string.Join(", ", report.Subscribers)}.";
            printer.Line($"Steps: {string.Join(", ", report.Steps.Select(step => Text($"{step:0.####} %")))}.{listed}");
        }

        foreach (var (version, count) in report.Silos.OrderBy(silos => silos.Key, StringComparer.Ordinal))
            printer.Line($"Silos of version {version}: {count}.");
        if (report.Evidence is { } evidence)
            Print(printer, evidence);
        foreach (var problem in report.Problems)
            printer.Line($"PROBLEM: {problem}");
        PrintDamage(printer, report);
        if (NextStep(report) is { } step)
            printer.Hint(step);
    }

    public static void PrintAdvance(Printer printer, RolloutReport report)
    {
        Print(printer, report);
        if (report.State == RolloutState.None)
            printer.Hint("The rollout has ended. Next: stop the old silos one at a time. Then replace one gateway, and later the others.");
    }

    private static void Print(Printer printer, RolloutEvidence evidence)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumn("This step");
        foreach (var heading in (string[])["Calls", "Failed", "Over 1 s", "On hold"])
            table.AddColumn(new TableColumn(heading).RightAligned());
        foreach (var (name, calls) in ((string, RolloutCallFigures)[])[("cohort", evidence.Cohort), ("others", evidence.Others)])
            table.AddRow([name, .. new[] { calls.Calls, calls.Failed, calls.Slow, calls.Held }.Select(count => Text($"{count:N0}"))]);
        printer.Show(table);
        printer.Line(Text($"Changes of the cohort compared with their ledger entries: {evidence.Checked:N0}; not compared: {evidence.Unchecked:N0}."));
    }

    private static void PrintDamage(Printer printer, RolloutReport report)
    {
        if (report.RevertCommands.Count > 0)
        {
            printer.Line(Text($"Damaged subscribers: {report.Damaged.Count:N0}. To restore their items, run:"));
            foreach (var command in report.RevertCommands)
                printer.Line($"  {command}");
        }
        else if (report.Reason is not null)
        {
            printer.Line("No damaged entry was found, so there is nothing to revert.");
        }
    }

    private static string? NextStep(RolloutReport report) => report switch
    {
        { State: RolloutState.Running, Evidence: null, Problems.Count: 0 } => $"Next: start a silo of version {report.Version}.",
        { State: RolloutState.Running, Problems.Count: 0 } => "Next: when the evidence is enough, run pim rollout advance.",
        { State: RolloutState.Stopped } => "Next: stop the silos of the new version, and run pim rollout status a minute later for the final list. "
            + "Then revert, and run pim rollout abort to end the alert.",
        { State: RolloutState.Aborted } => $"Silos of version {report.Version} get no subscribers until the next pim rollout start.",
        _ => null,
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
