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

        if (report.AcceptedRoutes.Count > 0)
            printer.Line($"Not compared between the versions: {string.Join(", ", report.AcceptedRoutes)}.");
        foreach (var (version, count) in report.Silos.OrderBy(silos => silos.Key, StringComparer.Ordinal))
            printer.Line($"Silos of version {version}: {count}.");
        if (report.Evidence is { } evidence)
            Print(printer, evidence);
        foreach (var missing in report.MissingEvidence)
            printer.Line($"Not enough evidence yet: {missing}");
        foreach (var problem in report.Problems)
            printer.Line($"PROBLEM: {problem}");
        PrintDamage(printer, report);
        if (report.RevertCommands.Count > 0 || report.ResyncCommand is not null)
            printer.Line("These commands stay listed after they have run. To see who ran them: pim audit list");
        if (NextStep(report) is { } step)
            printer.Hint(step);
    }

    public static void PrintAdvance(Printer printer, RolloutReport report)
    {
        Print(printer, report);
        if (report.State == RolloutState.None)
            printer.Hint("The rollout has ended. Next: stop the old silos one at a time, and then the old gateways.");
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
        if (evidence.Reads is { } reads)
            printer.Line(Text($"Reads of the cohort compared with an old silo's answer: {reads:N0}."));
        if (evidence.Decisions is { } decisions)
            printer.Line(Text($"Changes that an old silo has decided again: {decisions:N0}."));
        if (evidence.GatewayRequests is { } requests)
            printer.Line(Text($"Requests of new gateways compared with those of old ones: {requests:N0}."));
    }

    private static void PrintDamage(Printer printer, RolloutReport report)
    {
        if (report.Affected.Count > 0)
        {
            var repair = report.Damaged.Count > 0 ? " Their changes are stored again as their devices sent them." : string.Empty;
            printer.Line($"Affected subscribers: {string.Join(", ", report.Affected)}.{repair}");
        }

        if (report.Unrepaired.Count > 0)
        {
            printer.Line($"WARNING: a change of these subscribers could NOT be stored again so far: {string.Join(", ", report.Unrepaired)}. "
                + "Their devices may have the only good copy, which the commands below can overwrite. Ask them to save their last edits first.");
        }

        if (report.RevertCommands.Count > 0)
        {
            printer.Line(Text($"Damaged subscribers: {report.Damaged.Count:N0}. To restore their items, run:"));
            foreach (var command in report.RevertCommands)
                printer.Line($"  {command}");
        }
        else if (report.Reason is not null)
        {
            printer.Line("The checks found no entry that pim release revert would repair.");
        }

        if (report.ResyncCommand is { } resync)
        {
            printer.Line("Devices may hold wrong copies. After any revert, make them fetch everything again:");
            printer.Line($"  {resync}");
        }
    }

    private static string? NextStep(RolloutReport report) => report switch
    {
        { State: RolloutState.Running, Evidence: null, Problems.Count: 0 } => $"Next: start a silo of version {report.Version}.",
        { State: RolloutState.Running, Problems.Count: 0 } => "Next: when the evidence is enough, run pim rollout advance.",
        { State: RolloutState.Stopped } => "Next: stop any remaining process of the new version. A minute after the last one, this list is final. "
            + "Then run its commands, and pim rollout abort to end the alert.",
        { State: RolloutState.Aborted } => $"Silos of version {report.Version} get no subscribers until the next pim rollout start.",
        _ => null,
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
